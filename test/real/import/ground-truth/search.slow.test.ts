/**
 * Checks the verdicts of `import` and `compare` against what happened to workloads on a real OpenBao. See
 * test/real/import/ground-truth/README.md.
 */

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { BAO } from '../../../kit/real-servers.ts'
import { IS_SEARCH, listSeeds } from '../../../kit/random-runs.ts'
import { lacks } from '../../../kit/skip.ts'
import { extendTimeout } from '../../../kit/timeouts.ts'
import { judgeRecording, mergeLogs, type Judged } from './judge.ts'
import { recordWorkloads } from './record.ts'
import { describeWorkload, generateWorkload, type Workload } from './workloads.ts'

const FOLDER = fileURLToPath(new URL('../../../../tmp/import-recordings', import.meta.url))
const FALSE_ALARM_SHARE_MAX = IS_SEARCH ? 0.1 : 0
/** Fewer generated workloads than this say too little about the share of false alarms. */
const WORKLOADS_FOR_SHARE = 60
/** A stall can make a retry fail later than the worst probed lag, so `import` need not count every error. */
const FOUND_SHARE_MIN = 0.75
const TIMEOUT_MS = 3_600_000

const USUAL = { client: 'same', token: 'old', connection: 'kept', retries: 0, secret: 'same', workers: 3, rest: 100 }
const FIXED: readonly Workload[] = [
  { change: 'erase', next: 'cas', pause: 'short' },
  { change: 'metadata', next: 'read', pause: 'short', client: 'other', rest: 900 },
  { change: 'grant', next: 'read', pause: 'short', client: 'other', secret: 'existing', retries: 2 },
  { change: 'cas', next: 'patch', pause: 'long', token: 'new', connection: 'new', secret: 'new' },
  { change: 'delete', next: 'read', pause: 'long', secret: 'existing' },
  { change: 'write', next: 'read', pause: 'long', token: 'child', client: 'other', active: 'pausing' },
  { change: 'token-role', next: 'read', pause: 'short', retries: 2, active: 'pausing' },
].map((choices, at) => ({ ...USUAL, active: 'steady', ...choices, seed: at + 1 }))

const WORKLOADS = IS_SEARCH ? listSeeds(15).map(generateWorkload) : FIXED

const describeResult = ({ folder, workload, wrong, lagErrors, verdict }: Judged): string =>
  `${folder}: ${describeWorkload(workload)} had ${JSON.stringify(wrong)}, and got ${lagErrors} lag errors and ${verdict}`

/** After a standby has lost a change, the active node rightly refuses the next request, which is no lag error. */
const hasLostErrors = ({ wrong, lagErrors, activeRefusals }: Judged): boolean =>
  wrong.errors > 0 && lagErrors < Math.max(1, Math.floor(FOUND_SHARE_MIN * (wrong.errors - activeRefusals)))

test.skipIf(lacks(BAO, 'version'))(
  'no harmed workload is called safe, and healthy workloads need no change',
  { timeout: extendTimeout(TIMEOUT_MS) },
  async () => {
    const byFolder = new Map(WORKLOADS.map((workload) => [join(FOLDER, `seed-${workload.seed}`), workload]))
    rmSync(FOLDER, { recursive: true, force: true })
    await recordWorkloads(byFolder)
    const results: Judged[] = []
    for (const folder of byFolder.keys()) results.push(await judgeRecording(folder))
    const list = (isWanted: (result: Judged) => boolean) => results.filter(isWanted).map(describeResult)
    const [harmed, falselySafe] = [list((one) => one.isHarmed), list((one) => one.isFalselySafe)]
    const [healthy, falseAlarms] = [list((one) => one.isHealthy), list((one) => one.isFalseAlarm)]
    process.stderr.write(
      `${results.length} workloads: ${harmed.length} harmed, ${falselySafe.length} falsely safe, ` +
        `${healthy.length} healthy, ${falseAlarms.length} false alarms\n`,
    )
    for (const alarm of falseAlarms) process.stderr.write(`false alarm: ${alarm}\n`)
    // Lag cannot harm a job with long pauses, so a wrong result there is a mistake in the model of the programs.
    expect.soft(list(({ isHarmed, workload }) => isHarmed && workload.pause === 'long')).toEqual([])
    expect.soft(falselySafe).toEqual([])
    expect.soft(list(hasLostErrors)).toEqual([])
    if (IS_SEARCH) {
      for (const { folder } of results.filter((one) => one.isHarmed)) {
        const merged = await judgeRecording(folder, mergeLogs)
        expect.soft(merged.isFalselySafe, `in one file, ${describeResult(merged)}`).toBe(false)
      }
    } else {
      expect.soft(list(({ isHarmed, workload }) => !isHarmed && workload.pause === 'short')).toEqual([])
      expect.soft(list(({ wrong, workload }) => wrong.errors === 0 && workload.next === 'cas')).toEqual([])
    }
    if (!IS_SEARCH || WORKLOADS.length >= WORKLOADS_FOR_SHARE)
      expect(falseAlarms.length).toBeLessThanOrEqual(FALSE_ALARM_SHARE_MAX * healthy.length)
  },
)
