/** Helps tests to download and build the programs that they need. */

import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inject } from 'vitest'
import { until } from './waiting.ts'

/** npm may need these variables to reach its registry. The global setup hides them from all other programs. */
export const DOWNLOAD_ENVIRONMENT: NodeJS.ProcessEnv = inject('downloadEnvironment')

/** Does some work once in a run of vitest. Other callers with that name, in any test file, wait for its outcome. */
export async function installOnce(name: string, install: () => Promise<unknown>): Promise<void> {
  const folder = join(inject('runFolder'), createHash('sha256').update(name).digest('hex'))
  const outcome = join(folder, 'outcome')
  const isFirst = mkdirSync(folder, { recursive: true }) !== undefined
  if (isFirst) {
    writeFileSync(`${outcome}.part`, await install().then(() => '', String))
    renameSync(`${outcome}.part`, outcome)
  }
  await until(() => existsSync(outcome), { interval: 100 })
  const failure = readFileSync(outcome, 'utf8')
  if (failure !== '') throw new Error(failure)
}
