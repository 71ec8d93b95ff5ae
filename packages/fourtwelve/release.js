/**
 * `npm run release` writes the npm package into the folder `release`, or into the one that it is given: the command
 * line and `startCluster`, with all packages of this repository in it.
 *
 * What is native or large stays a dependency. The rest is bundled, because one file loads faster than hundreds.
 */

import { ALL_MUTANTS } from '@fourtwelve/mutants'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { rolldown } from 'rolldown'

const ROOT = fileURLToPath(new URL('../../', import.meta.url))
const PACKAGES = join(ROOT, 'packages')
const TO = resolve(process.argv[2] ?? join(ROOT, 'release'))

const readJson = (path) => JSON.parse(readFileSync(path, 'utf8'))
/** The root package is installed with the same bundle, so its dependencies are what the bundle leaves out. */
const { description, dependencies } = readJson(join(ROOT, 'package.json'))
/** Paths have backslashes on Windows. */
const withSlashes = (path) => path.replaceAll(sep, '/')
const compiled = (path) => join(PACKAGES, 'fourtwelve/dist', path)

/**
 * All files of the bundle are in one folder, so what a module finds next to itself gets a name there: the entries of
 * threads and processes, and the files of the page. `onEntry` receives each entry.
 */
const nameFiles = (onEntry) => ({
  name: 'name-files',
  transform: {
    filter: { code: 'import.meta' },
    handler(code, id) {
      return code
        .replaceAll(/new URL\('(\.[^']+\.js)', import\.meta\.url\)/g, (_, path) => {
          const file = resolve(dirname(id), path)
          const fileName = `${basename(dirname(file))}-${basename(file)}`
          onEntry(this, file, fileName)
          return `new URL('./${fileName}', import.meta.url)`
        })
        .replaceAll(
          /import\.meta\.resolve\('@fourtwelve\/page\/(\w+)'\)/g,
          (_, name) => `new URL('./${basename(PAGE_FILES[`./${name}`])}', import.meta.url).href`,
        )
        .replaceAll(/(?<=new URL\(')[./]+\/(scenarios\/|package\.json)'/g, "../$1'")
    },
  },
})
const PAGE_FILES = readJson(join(PACKAGES, 'page/package.json')).exports

/**
 * A mutant replaces a function in the text of its file. The bundle has other files, and renames functions, so it gets a
 * table of them: a statement with their names goes through the bundler, and into the table.
 */
const MUTANTS_MARK = 'globalThis["fourtwelve.mutants"]'
const listMutants = {
  name: 'list-mutants',
  transform(code, path) {
    const id = withSlashes(path)
    if (id.endsWith('/mutants/dist/find-target.js')) return FIND_TARGET
    const names = ALL_MUTANTS.filter(({ package: name, file }) => id.endsWith(`/packages/${name}/dist/${file}.js`)).map(
      ({ name, replaces, needs }) => `{ name: "${name}", replaces: ${replaces}, needs: { ${needs.join(', ')} } }`,
    )
    return names.length === 0 ? null : `${code}\n${MUTANTS_MARK} = [${names.join(', ')}];`
  },
  generateBundle(_, files) {
    const table = {}
    for (const file of Object.values(files)) {
      if (file.type !== 'chunk') continue
      file.code = file.code.replaceAll(MUTANTS_STATEMENT, (_match, names) => {
        for (const [, name, replaces, needs] of names.matchAll(MUTANT_NAMES))
          table[name] = { url: file.fileName, replaces, needs: needs.split(',').flatMap((each) => each.trim() || []) }
        return ''
      })
    }
    const missing = ALL_MUTANTS.filter(({ name }) => table[name] === undefined)
    if (missing.length > 0) throw new Error(`not in the bundle: ${missing.map(({ name }) => name).join(', ')}`)
    this.emitFile({ type: 'asset', fileName: 'mutants.json', source: JSON.stringify(table) })
  },
}
const MUTANTS_STATEMENT = /^globalThis\["fourtwelve\.mutants"\] = \[([^]*?)\];\n/gm
const MUTANT_NAMES = /name: "([^"]+)",\s+replaces: ([\w$]+),\s+needs: \{([^}]*)\}/g
const FIND_TARGET = `
import { readFileSync } from 'node:fs'
export function findTarget({ name }) {
  const target = JSON.parse(readFileSync(new URL('./mutants.json', import.meta.url), 'utf8'))[name]
  return { ...target, url: new URL(target.url, import.meta.url).href }
}`

async function bundle(input, output, plugins) {
  const build = await rolldown({
    input,
    platform: 'node',
    external: new RegExp(`^(${Object.keys(dependencies).join('|')})(/|$)`),
    plugins,
    checks: { circularDependency: false },
  })
  const written = await build.write({ dir: join(TO, 'dist'), comments: { legal: true, jsdoc: false }, ...output })
  return written.output.flatMap(({ moduleIds = [] }) => moduleIds)
}

async function bundleAll() {
  const modules = await bundle(
    { main: compiled('main.js'), index: compiled('index.js') },
    { format: 'esm', chunkFileNames: '[name]-[hash].js' },
    [listMutants, nameFiles((context, id, fileName) => context.emitFile({ type: 'chunk', id, fileName }))],
  )
  // For `require`, also in jest, which cannot load ES modules. Its threads are those of the ES module.
  await bundle(
    { index: compiled('index.js') },
    { format: 'cjs', entryFileNames: '[name].cjs', chunkFileNames: '[name]-[hash].cjs' },
    [nameFiles(() => undefined)],
  )
  return modules
}

/** Copies the declarations that `index.d.ts` needs, with imports that resolve in the package. */
function copyTypes(file, copied = new Set()) {
  if (copied.has(file)) return
  copied.add(file)
  const target = (path) => join(TO, 'types', withSlashes(relative(PACKAGES, path)).replace('/dist/', '/'))
  const text = readFileSync(file, 'utf8')
    // A part of a package, such as `scenario/legacy-objects`, is copied without the rest.
    .replaceAll(/(?<=from ')@fourtwelve\/([\w-]+)\/([\w-]+)/g, (_, name, part) =>
      relative(dirname(file), join(PACKAGES, name, 'dist', `${part}.ts`)),
    )
    .replace(/\n?\/\/# sourceMappingURL=.*\n?$/, '\n')
    .replaceAll(/from '(?:@fourtwelve\/([\w-]+)|(\.[^']+)\.ts)'/g, (_, name, path) => {
      const from = name === undefined ? resolve(dirname(file), `${path}.d.ts`) : join(PACKAGES, name, 'dist/index.d.ts')
      copyTypes(from, copied)
      const to = withSlashes(relative(dirname(target(file)), target(from))).replace(/\.d\.ts$/, '.js')
      return `from '${to.startsWith('.') ? to : `./${to}`}'`
    })
  mkdirSync(dirname(target(file)), { recursive: true })
  writeFileSync(target(file), text)
}

/** The same types for `require`, which TypeScript keeps apart. */
async function declareForRequire() {
  const from = `from './fourtwelve/index.js' with { 'resolution-mode': 'import' }`
  const values = Object.keys(await import(pathToFileURL(compiled('index.js')).href))
  return [
    `import type * as module ${from}`,
    `export type * ${from}`,
    ...values.map((name) => `export declare const ${name}: typeof module.${name}`),
    '',
  ].join('\n')
}

/** In the page. */
const FONTS = ['inter', 'jetbrains-mono'].map((name) =>
  join(ROOT, 'node_modules/@fontsource-variable', name, 'LICENSE'),
)

/** The licenses of everything that is bundled. */
function licensesOf(modules) {
  const folders = modules.map((id) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/.exec(withSlashes(id))?.[0])
  return [...new Set(folders)]
    .filter((folder) => folder !== undefined)
    .toSorted((a, b) => a.localeCompare(b))
    .map((folder) => {
      const { name, version, license } = readJson(join(folder, 'package.json'))
      const file = readdirSync(folder).find((each) => /^licen[cs]e/i.test(each))
      return `${name} ${version}, ${license}\n\n${file === undefined ? '' : readFileSync(join(folder, file), 'utf8').trim()}\n`
    })
    .join(`\n${'-'.repeat(80)}\n\n`)
}

function manifest() {
  const { name, version, license, engines, keywords } = readJson(join(PACKAGES, 'fourtwelve/package.json'))
  const types = './types/fourtwelve/index.d.ts'
  return {
    name,
    version,
    description,
    keywords,
    license,
    type: 'module',
    bin: { fourtwelve: 'bin/fourtwelve.js' },
    exports: {
      '.': {
        import: { types, default: './dist/index.js' },
        require: { types: './types/index.d.cts', default: './dist/index.cjs' },
      },
      './package.json': './package.json',
    },
    dependencies,
    engines,
  }
}
const writeJson = (path, value) => writeFileSync(path, `${JSON.stringify(value, null, 2)}\n`)

/** Copies a document with the documents, pictures and examples that it links to, so that the links work offline. */
function copyDocument(file, copied = new Set()) {
  if (copied.has(file)) return
  copied.add(file)
  cpSync(join(ROOT, file), join(TO, file), { recursive: true })
  if (!file.endsWith('.md')) return
  for (const [, link] of readFileSync(join(ROOT, file), 'utf8').matchAll(/(?:\]\(|src(?:set)?=")([\w./-]+)[)#"]/g))
    if (/\.(md|png)$|examples/.test(link)) copyDocument(join(dirname(file), link), copied)
}

/** Marks a folder as a release. It is written first, so that a release that failed can be replaced. */
const LICENSES = join(TO, 'dist/LICENSES.txt')

if (existsSync(TO) && readdirSync(TO).length > 0 && !existsSync(LICENSES))
  throw new Error(`${TO} is not empty, and not an earlier release: name another folder`)
rmSync(TO, { recursive: true, force: true })
mkdirSync(dirname(LICENSES), { recursive: true })
writeFileSync(LICENSES, '')
const modules = await bundleAll()
copyTypes(compiled('index.d.ts'))
writeFileSync(join(TO, 'types/index.d.cts'), await declareForRequire())
writeFileSync(LICENSES, licensesOf([...modules, ...FONTS]))
writeJson(join(TO, 'package.json'), manifest())
for (const file of Object.values(PAGE_FILES).filter((each) => typeof each === 'string'))
  cpSync(join(PACKAGES, 'page', file), join(TO, 'dist', basename(file)))
for (const file of ['README.md', 'LICENSE']) copyDocument(file)
cpSync(join(PACKAGES, 'fourtwelve/bin'), join(TO, 'bin'), { recursive: true })
cpSync(join(ROOT, 'scenarios'), join(TO, 'scenarios'), {
  recursive: true,
  filter: (path) => basename(path) !== 'expected' && !path.endsWith('.txt'),
})
