import { describe, expect, it } from 'vitest'
import { startProgressLine } from '../../dist/terminal/output.js'
import { command, memoryIo } from '../memory-io.ts'

describe('the progress line', () => {
  it.each([
    ['run', 'running'],
    ['check', 'checking'],
    ['export', 'exporting'],
  ])('of %s appears at once on a terminal, and is cleared before other output', async (name, verb) => {
    const files = { 'a.yaml': 'steps:\n  - wait: 1s\n' }
    const { err } = await command([name, 'a.yaml'], { files, isTerminal: true })
    expect(err.split('\r\u001B[K').slice(0, -1)).toEqual(['', `${verb} a.yaml`])
    expect((await command([name, 'a.yaml'], { files })).err).not.toContain(verb)
  })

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
