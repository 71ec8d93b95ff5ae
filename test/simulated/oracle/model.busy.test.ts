/** Tests the model of a secret as a register (`porcupine/register.go`) on short histories. */

import { beforeAll, describe, expect, test } from 'vitest'
import { oracleFor, whyNot } from './oracle.ts'
import { shouldSkip } from '../../kit/skip.ts'

const { build, check } = oracleFor('model')
const isSkipped = shouldSkip(await whyNot())

/**
 * `w1 10-20` writes version 1, with a call at 10 and a reply at 20. `r0` finds no secret, `w?` has an unknown version,
 * and `10-` has no reply.
 */
function exported(operations: readonly string[]): string {
  const lines = operations.map((text) => {
    const [, kind, value, call, ended] = /^([wr])(\d+|\?) (\d+)-(\d*)$/.exec(text) ?? []
    return {
      kind: kind === 'w' ? 'write' : 'read',
      key: 'secret/data/a',
      value: value === '?' ? null : Number(value),
      call: Number(call),
      return: ended === '' ? null : Number(ended),
    }
  })
  const run = { kind: 'run', format: 'fourtwelve-registers', version: 1, scenario: 'by hand', seed: 1 }
  const end = { kind: 'end', operations: lines.length }
  return [run, ...lines, end].map((line) => `${JSON.stringify(line)}\n`).join('')
}

describe.skipIf(isSkipped)('a register', () => {
  beforeAll(build)

  test.each<readonly [string, 'Ok' | 'Illegal', readonly string[]]>([
    ['returns the last write', 'Ok', ['w1 1-2', 'r1 3-4', 'w2 5-6', 'r2 7-8']],
    ['returns no older version', 'Illegal', ['w1 1-2', 'w2 3-4', 'r1 5-6']],
    ['returns the version before or after a pending write', 'Ok', ['w1 1-2', 'w2 3-9', 'r1 4-5', 'r2 6-7']],
    ['does not go back between two readers', 'Illegal', ['w1 1-2', 'w2 3-9', 'r2 4-5', 'r1 6-7']],
    ['returns no version before its write', 'Illegal', ['w1 1-2', 'r2 3-4', 'w2 5-6']],
    ['loses no acknowledged write', 'Illegal', ['w1 1-2', 'w2 3-4', 'w2 5-6']],
    ['may start with any version', 'Ok', ['r7 1-2', 'w8 3-4', 'r8 5-6']],
    ['may return a write without a reply', 'Ok', ['w1 1-2', 'w2 3-', 'r1 4-5', 'r2 6-7']],
    ['and must then keep it', 'Illegal', ['w1 1-2', 'w2 3-', 'r2 4-5', 'r1 6-7']],
    ['may return a write of unknown version', 'Ok', ['w1 1-2', 'w? 3-', 'r2 4-5', 'w3 6-7']],
    ['or never', 'Ok', ['w1 1-2', 'w? 3-', 'r1 4-5', 'w2 6-7', 'r2 8-9']],
    ['or return it late, after other writes', 'Ok', ['w1 1-2', 'w? 3-', 'w2 4-5', 'r3 6-7', 'w4 8-9']],
    ['but only once', 'Illegal', ['w1 1-2', 'w? 3-', 'r2 4-5', 'w4 6-7']],
    ['and not before it was called', 'Illegal', ['w1 1-2', 'r2 3-4', 'w? 5-']],
    ['nor for a read that ends before', 'Illegal', ['w1 1-2', 'w2 3-8', 'r3 4-9', 'r3 4-5', 'w? 6-']],
    ['applies such writes in the order of their calls', 'Ok', ['w1 1-2', 'w? 3-', 'w? 6-', 'r2 4-5', 'r3 7-8']],
    ['accepts a reply without a version', 'Ok', ['w1 1-2', 'w? 3-4', 'r2 5-6']],
    ['which then has happened', 'Illegal', ['w1 1-2', 'w? 3-4', 'r1 5-6']],
    ['restarts after a deletion', 'Ok', ['w1 1-2', 'w2 3-4', 'w0 5-6', 'r0 7-8', 'w1 9-10', 'r1 11-12']],
    ['and loses the old versions', 'Illegal', ['w1 1-2', 'w0 3-4', 'r1 5-6']],
  ])('%s: %s', (_, verdict, operations) => {
    const result = check(exported(operations))
    expect(result.verdicts.map((one) => one.verdict)).toEqual([verdict])
    expect(result.code).toBe(verdict === 'Ok' ? 0 : 1)
  })

  test('the exit code is 2 without registers, and 4 for an invalid file', () => {
    expect(check(exported([]))).toEqual({ code: 2, verdicts: [], error: '' })
    expect(check('').code).toBe(2)
    expect(check('{"kind":"call","t":1}\n').code).toBe(4)
    expect(check(exported(['w1 1-2']).replace('"version":1', '"version":2')).code).toBe(4)
    expect(check(exported(['r? 1-2'])).code).toBe(4)
  })
})
