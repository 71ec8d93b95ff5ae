/** Creates a small project of vitest, for tests of this kit. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { ROOT } from '../../packages/fourtwelve/clone/sources.js'

export const VITEST = join(ROOT, 'node_modules/vitest/vitest.mjs')

/** Returns the folder of the project. It is in `tmp`, so that its files reach the kit as `../../test/kit`. */
export function createSmallProject(files: Readonly<Record<string, string>>): string {
  mkdirSync(join(ROOT, 'tmp'), { recursive: true })
  const folder = mkdtempSync(join(ROOT, 'tmp', 'project-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [name, text] of Object.entries({ 'vitest.config.js': 'export default {}', ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return folder
}
