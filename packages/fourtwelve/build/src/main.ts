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

/**
 * Copies the manual, the scenarios and the examples, as `files` in the root's manifest lists them. An entry is a path, a
 * pattern such as `scenarios/*.yaml`, or a path to leave out after a `!`.
 */
function copyListedFiles(): void {
  const { files = [] } = readManifest(ROOT)
  const leftOut = files.filter((entry) => entry.startsWith('!')).map((entry) => join(ROOT, entry.slice(1)))
  const isCopied = (source: string): boolean => !leftOut.includes(source) && !basename(source).startsWith('.')
  const listed = files.filter((entry) => !/^(?:!|release\/)/.test(entry))
  for (const path of ['README.md', 'LICENSE', ...listed.flatMap(expandPattern)])
    cpSync(join(ROOT, path), join(TO, path), { recursive: true, filter: isCopied })
}

function expandPattern(entry: string): readonly string[] {
  const [folder = '', ending] = entry.split('/*')
  if (ending === undefined) return [entry]
  return readdirSync(join(ROOT, folder)).flatMap((name) => (name.endsWith(ending) ? [join(folder, name)] : []))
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
copyListedFiles()
chmodSync(join(TO, 'bin/fourtwelve.js'), 0o755)
