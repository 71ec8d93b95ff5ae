/** Checks that `grade` still finds the bugs that it has found, and still passes the correct clients. */

import { describe, expect, test, vi } from 'vitest'
import { leaveRowsToLong, sampleRows } from '../../kit/long-tests.ts'
import { searchLongRows } from '../../kit/search-rows.ts'
import { BUGS, CLIENTS, CORRECT } from './clients/index.js'
import { gradeClient, type Grade } from './grade-client.ts'
import { IS_UPDATE, isTrial, needsUpdate, readResults, storeResult, type CorpusClient } from './results.ts'

// A grade mostly waits for its client's retries, but under load it can miss a client that hammers.
vi.setConfig({ maxConcurrency: 4 })

const UNTIMED_TRIALS = ['new-token', 'step-down', 'crash', 'lost-response', 'redirect']
/** These bugs show only if the client's waits, or the trial's, have the right length. */
const TIMED_BUGS = ['spins-on-5xx', 'full-jitter', 'quick-failover-only', 'never-resets-retries', 'restarts-after-412']
const isUntimed = ({ name, output }: CorpusClient): boolean => output !== 'daemon' && !TIMED_BUGS.includes(name)

/** Runs all trials, unless a trial that has failed this client before fails it again. */
async function measure(client: CorpusClient): Promise<Grade> {
  const trial = readResults('grade')[client.name]
  if (isTrial(trial)) {
    const grade = await gradeClient(client, ['--only', trial])
    if (isTrial(grade.result)) return grade
  }
  return gradeClient(client, [])
}

describe.concurrent('grade', () => {
  const stored = readResults('grade')

  if (IS_UPDATE) {
    test.each(CLIENTS)('measures $name', async (client) => {
      if (!needsUpdate('grade', client)) return
      const { result, reasons } = await measure(client)
      // Every client passes without faults, so only an overloaded machine gives an inconclusive result.
      expect(result, reasons).not.toBeOneOf(['baseline', 'inconclusive'])
      storeResult('grade', client.name, result)
    })
    return
  }

  // Load changes a client's waits, so CI samples only the bugs that a single error reveals.
  const found = BUGS.filter(({ name }) => isTrial(stored[name]))
  const untimed = found.filter((bug) => UNTIMED_TRIALS.includes(stored[bug.name] ?? '') && isUntimed(bug))
  const timed = found.filter((bug) => !untimed.includes(bug))
  test.each([...sampleRows(30, untimed), ...leaveRowsToLong(timed)])('finds $name', async (bug) => {
    expect((await measure(bug)).result).toSatisfy(isTrial)
  })

  // A correct client needs all trials, which take minutes.
  test.each(searchLongRows(6, CORRECT))('passes $name', async (client) => {
    expect(await gradeClient(client, [])).toEqual({ result: 'pass', reasons: '' })
  })
})

// Most correct clients retry for longer than `long-outage` waits, so this test makes them give up at each request.
test.concurrent.each(searchLongRows(6, CORRECT))(
  '$name does no harm if it gives up after one retry',
  async (client) => {
    const flags = ['--only', 'long-outage', '--positions', '100']
    // The grade is inconclusive if the client keeps running or exits with 0, so only a failure counts.
    expect((await gradeClient(client, flags, 1)).reasons).toBe('')
  },
)
