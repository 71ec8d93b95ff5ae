/** Checks that `grade` still finds the bugs that it has found, and still passes the correct clients. */

import { describe, expect, test, vi } from 'vitest'
import { leaveRowsToLong, sampleRows } from '../long-tests.ts'
import { BUGS, CLIENTS, CORRECT } from './clients/index.js'
import { gradeClient, hasFlag, type Grade } from './grade-client.ts'
import { IS_UPDATE, isTrial, readResults, storeResult, type CorpusClient } from './results.ts'

// A grade mostly waits for its client's retries.
vi.setConfig({ maxConcurrency: 12, testTimeout: 1_200_000 })

const MODES = hasFlag('--strict') ? (['grade', 'strict'] as const) : (['grade'] as const)
type Mode = (typeof MODES)[number]

const listFlags = (mode: Mode): readonly string[] => (mode === 'strict' ? ['--strict'] : [])

/** Runs all trials, unless a trial that has failed this client before fails it again. */
async function measure(mode: Mode, client: CorpusClient): Promise<Grade> {
  const trial = [readResults(mode)[client.name], readResults('grade')[client.name]].find(isTrial)
  if (trial !== undefined) {
    const grade = await gradeClient(client, [...listFlags(mode), '--only', trial])
    if (isTrial(grade.result)) return grade
  }
  return gradeClient(client, listFlags(mode))
}

describe.concurrent.each(MODES)('%s', (mode) => {
  const stored = readResults(mode)

  if (IS_UPDATE) {
    test.each(CLIENTS)('measures $name', async (client) => {
      const { result, reasons } = await measure(mode, client)
      expect(result, reasons).not.toBe('baseline')
      storeResult(mode, client.name, result)
    })
    return
  }

  const found = BUGS.filter(({ name }) => isTrial(stored[name]))
  test.each(sampleRows(20, found))('finds $name', async (bug) => {
    expect((await measure(mode, bug)).result).toSatisfy(isTrial)
  })

  // A correct client needs all trials, which take about a minute.
  test.each(leaveRowsToLong(CORRECT.filter(({ name }) => stored[name] === 'pass')))('passes $name', async (client) => {
    expect(await gradeClient(client, listFlags(mode))).toEqual({ result: 'pass', reasons: '' })
  })
})
