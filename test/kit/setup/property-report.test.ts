/** What a failed property prints, and that its command repeats it. */

import { fileURLToPath } from 'node:url'
import * as fc from 'fast-check'
import { describe, expect, test, vi } from 'vitest'
import { repeatCommand, repeatParameters, reportProperties } from './property-report.ts'

/** Fails from 1000 on, so that shrinking has a way to go. */
const small = fc.property(fc.nat(), (n) => {
  expect(n).toBeLessThan(1000)
})

function failureOf(check: () => void): string {
  try {
    check()
  } catch (error) {
    return error instanceof Error ? error.message : String(error)
  }
  throw new Error('the property held')
}

describe('a failed property (of any kind)', () => {
  test("prints its seed, its path and the command; 'quoted' names too", () => {
    const message = failureOf(() => fc.assert(small, { seed: 12 }))
    const [command = '', heading] = message.split('\n').toReversed()
    expect(message).toContain('seed: 12, path: "')
    expect(message).toContain('Counterexample: [1000]')
    expect(heading).toBe('To repeat it:')
    expect(command).toMatch(
      /^FOURTWELVE_PROPERTY=12\/[\d:]+ (?:\w+=\S+ )*npx vitest run test\/kit\/setup\/property-report\.test\.ts -t /,
    )
    expect(command).toContain(
      String.raw`-t '^a failed property \(of any kind\) prints its seed, its path and the command; '\''quoted'\'' names too$'`,
    )
    // What the command says plays the same counterexample, at once.
    const [, said] = /^FOURTWELVE_PROPERTY=(\S+) /.exec(command) ?? []
    const repeated = fc.check(small, repeatParameters(said))
    expect([repeated.counterexample, repeated.numRuns, repeated.numShrinks]).toEqual([[1000], 1, 0])
  })

  test('prints them of asynchronous ones too', async () => {
    const failed = fc.assert(
      fc.asyncProperty(fc.nat(), async (n) => n < 1000),
      { seed: 12 },
    )
    await expect(failed).rejects.toThrow(/Counterexample: \[1000\][^]*\nTo repeat it:\nFOURTWELVE_PROPERTY=12\//)
  })
})

test('the command sets the variables from which a test takes its own seed and its runs', () => {
  const environment = { FOURTWELVE_SEED: '7', FOURTWELVE_LONG: '1', FOURTWELVE_RESUME: '1', HOME: '/' }
  expect(repeatCommand({ file: 'a.test.ts', name: 'a' }, 7, '3:0', environment)).toContain(
    'FOURTWELVE_PROPERTY=7/3:0 FOURTWELVE_SEED=7 FOURTWELVE_LONG=1 npx ',
  )
})

test('a property that holds prints nothing', () => {
  fc.assert(fc.property(fc.nat(), (n) => n >= 0))
})

test('one that was interrupted says after how many of its runs', () => {
  const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  try {
    const configureGlobal = vi.fn<typeof fc.configureGlobal>()
    reportProperties({ ...fc, configureGlobal }, {}, () => ({ file: 'a.test.ts', name: 'a property' }))
    const details = { ...fc.check(small, { seed: 12, numRuns: 0 }), interrupted: true, numRuns: 7 }
    const runConfiguration = { numRuns: 40, interruptAfterTimeLimit: 1_000 }
    configureGlobal.mock.calls[0]?.[0].reporter?.({ ...details, runConfiguration } as fc.RunDetails<unknown>)
    expect(written.mock.calls.flat()).toEqual(['a property: 7 of 40 runs, cut short after 1000 ms\n'])
  } finally {
    written.mockRestore()
  }
})

test('without a word nothing is repeated, and a word that was not copied whole is refused', () => {
  expect([repeatParameters(undefined), repeatParameters('')]).toEqual([{}, {}])
  expect(repeatParameters('-7/3:0')).toEqual({ seed: -7, path: '3:0', endOnFailure: true })
  expect(() => repeatParameters('-7')).toThrow('is not <seed>/<path>')
})

test('the file in the command is found from the root', () => {
  const file = fileURLToPath(new URL('../../../packages/checking/client/test/a.test.ts', import.meta.url))
  expect(repeatCommand({ file, name: 'x' }, 1, '0')).toBe(
    "FOURTWELVE_PROPERTY=1/0 npx vitest run packages/checking/client/test/a.test.ts -t '^x$'",
  )
})

test.each([
  [{}, 412],
  [{ FOURTWELVE_RUNS: '10' }, 412],
  [{ FOURTWELVE_LONG: '1' }, 412],
  [{ FOURTWELVE_SEED: '9' }, 9],
  [{ FOURTWELVE_PROPERTY: '7/0:1' }, 7],
])('the seed of all properties with %j is %s', (environment, seed) => {
  const configureGlobal = vi.fn<typeof fc.configureGlobal>()
  reportProperties({ ...fc, configureGlobal }, environment, () => ({ file: 'a.test.ts', name: 'a property' }))
  expect(configureGlobal.mock.calls.map(([parameters]) => parameters.seed)).toEqual([seed])
})
