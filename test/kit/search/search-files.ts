/** Finds the files in which `npm run search` looks for tests with random inputs. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../../packages/fourtwelve/clone/sources.js'
import { filterDependents } from '../setup/dependencies.ts'
import { findKind, TEST_FILES } from '../setup/kinds.ts'

export function listSearchFiles(): string[] {
  const files = TEST_FILES.filter((file) => findKind(file) !== 'long' && !file.startsWith('test/kit/'))
  const withRuns = new Set(filterDependents(files, 'test/kit/random-runs.ts'))
  return files.filter((file) => withRuns.has(file) || readFileSync(join(ROOT, file), 'utf8').includes("'fast-check'"))
}
