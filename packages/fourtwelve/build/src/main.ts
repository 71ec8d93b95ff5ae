/**
 * `npm run release` writes the npm package into the folder `release`, or into the one that it is given. The package has
 * the command line and the library. Its code is bundled, because one file loads faster than hundreds, but what is
 * native or large stays a dependency.
 */

import { collectLicenses } from '@fourtwelve/page/licenses'
import { readTemplate } from '@fourtwelve/page/templates'
import { chmodSync, cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { bundleAll } from './bundle.ts'
import { copyTypes, declareForRequire } from './declarations.ts'
import { compiled, PACKAGES, readManifest, ROOT, TO } from './paths.ts'

// Reading a page brings all pages up to date.
readTemplate('template')
const PAGE = join(PACKAGES, 'reporting/page')
const IN_PAGES = (JSON.parse(readFileSync(join(PAGE, 'dist/bundled-files.json'), 'utf8')) as readonly string[]).map(
  (file) => resolve(PAGE, file),
)

/** These keys of the root's manifest are for working on the repository. */
const ONLY_AT_ROOT = ['private', 'workspaces', 'files', 'scripts', 'devDependencies', 'overrides']

/** Returns the root's manifest as seen from the folder `release`, so that packing either gives the same package. */
function createManifest(): object {
  const root = readManifest(ROOT)
  const manifest = {
    ...Object.fromEntries(Object.entries(root).filter(([key]) => !ONLY_AT_ROOT.includes(key))),
    bin: { fourtwelve: 'bin/fourtwelve.js' },
    exports: { '.': root.exports['.'], './package.json': './package.json' },
  }
  return JSON.parse(JSON.stringify(manifest).replaceAll(/(?<="(?:\.\/)?)release\//g, '')) as object
}

/** Copies a document with the documents, pictures and code that it links to, so that the links work offline. */
function copyDocument(file: string, copied = new Set<string>()): void {
  if (copied.has(file)) return
  copied.add(file)
  cpSync(join(ROOT, file), join(TO, file), { recursive: true })
  if (!file.endsWith('.md')) return
  for (const [, link = ''] of readFileSync(join(ROOT, file), 'utf8').matchAll(/(?:\]\(|src(?:set)?=")([\w./-]+)[)#"]/g))
    if (/\.(md|png|svg|ts)$|examples/.test(link)) copyDocument(join(dirname(file), link), copied)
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
// An ES module that imports the package gets the CommonJS bundle, which also has a default export.
writeFileSync(
  join(TO, 'types/index.d.mts'),
  `export * from './fourtwelve/index.js'\nexport * as default from './fourtwelve/index.js'\n`,
)
writeFileSync(LICENSES, collectLicenses([...modules, ...IN_PAGES]))
writeFileSync(join(TO, 'package.json'), `${JSON.stringify(createManifest(), null, 2)}\n`)
for (const file of ['README.md', 'LICENSE']) copyDocument(file)
chmodSync(join(TO, 'bin/fourtwelve.js'), 0o755)
cpSync(join(ROOT, 'scenarios'), join(TO, 'scenarios'), {
  recursive: true,
  filter: (path) => basename(path) !== 'expected' && !path.endsWith('.txt'),
})
