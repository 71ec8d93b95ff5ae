import { describe, expect, it } from 'vitest'
import { startProgressLine } from '../../dist/terminal/output.js'
import { memoryIo } from '../memory-io.ts'

describe('the progress line', () => {
  it('follows a first line that is printed at once, is updated at intervals, and cleared at the end', () => {
    let now = 0
    const io = { ...memoryIo({ isTerminal: true }), now: () => now }
    const line = startProgressLine(io, '3 runs')
    expect(io.err()).toBe('3 runs\n')
    line.update(() => 'one')
    line.update(() => 'too soon')
    now = 1_000
    line.update(() => 'two '.repeat(100))
    line.end()
    const [, one, two, end] = io.err().split('\r\u001B[K')
    expect([one, end]).toEqual(['one', ''])
    expect(two?.length).toBeLessThan(80)
  })

  it.each([
    ['a pipe', { isTerminal: false }],
    ['CI', { isTerminal: true, env: { CI: 'true' } }],
    ['a terminal that cannot clear lines', { isTerminal: true, env: { TERM: 'dumb' } }],
  ])('is not shown in %s, but how it begins is', (_, options) => {
    const io = memoryIo(options)
    const line = startProgressLine(io, '3 runs')
    line.update(() => 'one')
    line.end()
    expect(io.err()).toBe('3 runs\n')
  })
})
