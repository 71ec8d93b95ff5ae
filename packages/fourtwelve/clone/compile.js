/** Brings the `dist` folders of a clone up to date, without checking types. */

import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { withLock } from './lock.js'
import { listFiles, readIfBuilt, readSources, ROOT } from './sources.js'

const TSC = join(ROOT, 'node_modules/typescript/bin/tsc')
/** The exit code for a failed compilation. It is the same code that `fourtwelve` uses for invalid input. */
const EXIT_BAD_INPUT = 4
const COMPILED_ENDING = /\.(js|d\.ts)(\.map)?$/

/** @type {(folder: string) => string} */
const locateBuildInfo = (folder) => join(folder, 'dist/.tsbuildinfo')
/** @type {(folder: string) => string} */
const locateStamp = (folder) => join(folder, 'dist/.sources')

/**
 * Returns the content of the stamp file, which records the sources that a project was compiled from. Besides their
 * checksum, the stamp has the modification time of `.tsbuildinfo`, so that it becomes invalid if somebody runs `tsc`
 * directly on other sources.
 * @type {(folder: string, checksum: number) => string}
 */
const formatStamp = (folder, checksum) =>
  `${checksum} ${statSync(locateBuildInfo(folder), { throwIfNoEntry: false })?.mtime.getTime()}`

/** @type {(root: string, sources: import('./sources.js').Sources) => { folder: string, checksum: number }[]} */
const listChanged = (root, sources) =>
  Object.entries(sources)
    .map(([project, checksum]) => ({ folder: join(root, project), checksum }))
    .filter(({ folder, checksum }) => readIfBuilt(locateStamp(folder)) !== formatStamp(folder, checksum))

/** @type {(root: string, sources: import('./sources.js').Sources) => boolean} */
export const isCompiled = (root, sources) => listChanged(root, sources).length === 0

/**
 * Compiles the projects whose sources have changed. Throws an error with the compiler's output if that fails.
 * @type {(root: string, sources: import('./sources.js').Sources) => Promise<void>}
 */
export async function compile(root, sources) {
  if (isCompiled(root, sources)) return
  if (!existsSync(TSC)) throw new Error(`the build tools are missing: first run npm install in ${ROOT}`)
  await withLock(root, () => {
    const changed = listChanged(root, sources)
    if (changed.length === 0) return
    for (const { folder } of changed) prepare(folder)
    const { status, stdout, stderr } = spawnSync(process.execPath, [TSC, '-b', '--noCheck'], {
      cwd: root,
      encoding: 'utf8',
    })
    if (status !== 0) throw new Error(`the source does not compile:\n${stdout}${stderr}`.trimEnd())
    // A project that was edited during the build may have been compiled from its old or its new sources. Its stamp is
    // removed, so that the next command compiles it again.
    const current = readSources(root)
    for (const [project, checksum] of Object.entries(sources)) {
      const folder = join(root, project)
      if (current[project] === checksum) writeFileSync(locateStamp(folder), formatStamp(folder, checksum))
      else rmSync(locateStamp(folder), { force: true })
    }
  })
}

/**
 * Compiles this clone of the repository. If that fails, it prints the error and exits, because the code in `dist` would
 * be out of date.
 * @type {(sources: import('./sources.js').Sources) => Promise<void>}
 */
export async function compileOrExit(sources) {
  try {
    await compile(ROOT, sources)
  } catch (error) {
    console.error(`fourtwelve: ${error instanceof Error ? error.message : String(error)}`)
    process.exit(EXIT_BAD_INPUT)
  }
}

/** @type {(folder: string) => void} */
function prepare(folder) {
  const [source, output] = [join(folder, 'src'), join(folder, 'dist')]
  mkdirSync(output, { recursive: true })
  // Backdate `.tsbuildinfo`, so that TypeScript checks every source. It would otherwise skip sources that are older
  // than that file, such as a file that was moved into place.
  if (existsSync(locateBuildInfo(folder))) utimesSync(locateBuildInfo(folder), 1, 1)
  // Remove the output of deleted sources. TypeScript leaves it in place, where other files could still import it.
  const names = new Set(listFiles(source).map((file) => file.replace(/\.tsx?$/, '')))
  for (const file of listFiles(output))
    if (COMPILED_ENDING.test(file) && !names.has(file.replace(COMPILED_ENDING, ''))) rmSync(join(output, file))
}
