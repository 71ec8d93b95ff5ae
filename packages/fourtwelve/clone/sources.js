/**
 * Checks whether the build output in a clone of the repository matches its current sources. The files of this folder
 * are JavaScript, because they run before anything is compiled.
 *
 * Sources are compared by name and content, because modification times would not reveal a file that was deleted or
 * moved into place.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { crc32 } from 'node:zlib'

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url))

/** The files that are part of the checksum of every TypeScript project. The last file lists the installed libraries. */
const SHARED_FILES = ['package.json', 'tsconfig.json', 'node_modules/.package-lock.json']
/** The files outside a project's `src` folder that are part of its checksum, because they also affect the bundle. */
const PROJECT_FILES = ['package.json', 'tsconfig.json', 'playground.json', 'bin/check-node.cjs']
/** The file with the checksums of the sources that the bundle was built from. `npm run release` writes it last. */
export const BUNDLED_SOURCES = 'release/.sources.json'

/** @typedef {Record<string, number>} Sources The checksum of each TypeScript project, by its folder. */

/**
 * Returns the paths of all files below a folder, relative to it. Hidden files, such as an editor's, are left out.
 * @type {(folder: string) => string[]}
 */
export const listFiles = (folder) =>
  readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !name.startsWith('.'))
    .flatMap((entry) =>
      entry.isDirectory() ? listFiles(`${folder}/${entry.name}`).map((path) => `${entry.name}/${path}`) : entry.name,
    )

/** @type {(folder: string, files: readonly string[], start: number) => number} */
const addChecksums = (folder, files, start) =>
  files.reduce((checksum, file) => crc32(readFileSync(`${folder}/${file}`), crc32(file, checksum)), start)

/** @type {(root: string) => Sources} */
export function readSources(root) {
  /** @type {{ references: { path: string }[] }} */
  const { references } = JSON.parse(readFileSync(join(root, 'tsconfig.json'), 'utf8'))
  const sharedFiles = SHARED_FILES.filter((file) => existsSync(join(root, file)))
  const shared = addChecksums(root, sharedFiles, 0)
  return Object.fromEntries(
    references.map(({ path }) => {
      const folder = join(root, path)
      const files = PROJECT_FILES.filter((file) => existsSync(join(folder, file)))
      const source = join(folder, 'src')
      return [path, addChecksums(source, listFiles(source).toSorted(), addChecksums(folder, files, shared))]
    }),
  )
}

/**
 * Returns the text of a file that a build has written, or null if there is none.
 * @type {(path: string) => string | null}
 */
export function readIfBuilt(path) {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return null
  }
}

/**
 * Returns the checksums of the projects under `packages/` as JSON. The project `bench` is left out, as it is not in
 * the bundle.
 * @type {(sources: Sources) => string}
 */
export const formatBundled = (sources) =>
  JSON.stringify(Object.entries(sources).filter(([project]) => project.startsWith('packages/')))

/** @type {(root: string, sources: Sources) => boolean} */
export const isBundled = (root, sources) => readIfBuilt(join(root, BUNDLED_SOURCES)) === formatBundled(sources)
