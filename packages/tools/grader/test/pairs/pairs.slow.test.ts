/**
 * Checks `grade` against a referee on generated programs. `grade` must fail each program that lag harms, and must pass
 * the same program once it sends X-Vault-Index.
 */

import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { createSharedFolder } from '../../../../../test/kit/folders.ts'
import { searchRows } from '../../../../../test/kit/search-rows.ts'
import { describeGrade } from '../verdicts/driver/describe-grade.ts'
import { gradeCase } from '../verdicts/driver/grade-case.ts'
import { PAIRS, PREPARATION } from './pairs.ts'
import { startReferee } from './referee.ts'

const tokenLog = join(createSharedFolder('fourtwelve-pairs-'), 'tokens')

describe.each(['vault', 'openbao'] as const)('%s', (dialect) => {
  let referee: Awaited<ReturnType<typeof startReferee>>
  beforeAll(async () => void (referee = await startReferee(dialect)))
  afterAll(() => referee.stop())

  async function grade(code: string) {
    const flags = ['--dialect', dialect, '--only', 'own-write', '--requests', JSON.stringify(PREPARATION)]
    const graded = await gradeCase(flags, code, { tokenLog })
    // A program whose requests cannot depend on each other gets no fault, and so no pass.
    const codes = graded.report.findings.flatMap(({ code, severity }) =>
      /^(warning|note)$/.test(severity) ? [] : code,
    )
    return {
      result: graded.report.result,
      codes,
      cause: graded.report.trials[1]?.fix?.cause,
      text: describeGrade(graded),
    }
  }

  test.each(searchRows(23, PAIRS))('$name', async (pair) => {
    const { expected, isHarmed } = await referee.judge(pair, false)
    const ofPlain = await grade(pair.write({ sendsIndex: false, expected }))
    const ofIndex = await grade(pair.write({ sendsIndex: true, expected }))
    if (isHarmed)
      expect(`${ofPlain.result} ${ofPlain.cause}`, ofPlain.text).toMatch(/^fail (no-index|missed-revocation)$/)
    // Vault returns no index for a revocation, so lag can harm a program although it sends every index that it gets.
    if (ofIndex.cause === 'missed-revocation')
      expect([ofIndex.result, (await referee.judge(pair, true)).isHarmed]).toEqual(['fail', true])
    else
      expect(
        ofIndex.codes.filter((code) => code !== 'no-fault'),
        ofIndex.text,
      ).toEqual([])
  })
})
