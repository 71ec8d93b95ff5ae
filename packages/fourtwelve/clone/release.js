/**
 * `npm run release [FOLDER]` runs this file to build the npm package. The default folder is `release`, and
 * `npx fourtwelve` in this clone then starts from the bundle in that folder.
 */

import { spawnSync } from 'node:child_process'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { compileOrExit, isCompiled } from './compile.js'
import { withLock } from './lock.js'
import { BUNDLED_SOURCES, formatBundled, readSources, ROOT } from './sources.js'

const folders = process.argv.slice(2)
// The checksums of the sources are taken before the build, so that an edit during the build marks the bundle as out of
// date.
const sources = readSources(ROOT)
await compileOrExit(sources)
await withLock(ROOT, () => {
  // Mark the bundle as out of date, so that a command that starts during the build does not run a half-written bundle.
  if (folders.length === 0) rmSync(join(ROOT, BUNDLED_SOURCES), { force: true })
  const bundler = join(ROOT, 'packages/fourtwelve/build/dist/main.js')
  const { status } = spawnSync(process.execPath, [bundler, ...folders], { stdio: 'inherit' })
  // Check again that `dist` matches the checksums taken above. If a source was edited in the meantime, this process or
  // another one may have compiled the edited version.
  const isCurrent = status === 0 && isCompiled(ROOT, sources)
  if (isCurrent && folders.length === 0) writeFileSync(join(ROOT, BUNDLED_SOURCES), formatBundled(sources))
  process.exitCode = status ?? 1
})
