import fc from 'fast-check'
import { EXIT, type ExitCode } from 'fourtwelve/commands'
import { describe, expect, it } from 'vitest'
import { worstExitCode } from '../../dist/terminal/exit-codes.js'

describe('the exit code of several files', () => {
  it('is the worst, in the order of the help', () => {
    const order: readonly ExitCode[] = [130, 5, 4, 6, 1, 3, 2, 0]
    fc.assert(
      fc.property(fc.array(fc.constantFrom(...order), { minLength: 1 }), (codes) => {
        expect(order.indexOf(worstExitCode(codes))).toBe(Math.min(...codes.map((code) => order.indexOf(code))))
      }),
    )
    expect(new Set(order)).toEqual(new Set(Object.values(EXIT)))
  })
})
