/** A job reads what another job has written, and also what it has written itself. */

import { applyMitigation, listDefaultMitigations, parseMitigation, SNIPPETS, writeCode } from '@fourtwelve/comparison'
import { describe, expect, test } from 'vitest'
import { compare, load, run } from './run-comparison.ts'

const write = (name: string, rest: object = {}) => ({ put: `secret/data/${name}`, body: { data: { a: 'b' } }, ...rest })
const read = (name: string, rest: object = {}) => ({ get: `secret/data/${name}`, ...rest })
const HANDED = read('db', { after: 'db' })

const createFile = (dialect: string, flow: readonly object[], rest: object = {}) => ({
  dialect,
  topology: { standbys: 1 },
  lag: '300ms',
  duration: '5s',
  client: 'hvac',
  given: { secrets: { 'secret/data/db': { a: 'a' }, 'secret/data/status': { a: 'a' } } },
  clients: [
    { name: 'rotate', arrival: { rate: '1/s' }, routing: 'random', flow: [write('db', { hand_over: 'db' })] },
    { name: 'deploy', arrival: { per_hand_over: 1 }, routing: 'random', flow },
  ],
  ...rest,
})

describe.each([
  ['vault', 'index-per-client', SNIPPETS.hvacReadYourWrites],
  ['openbao', 'index-forward', SNIPPETS.baoHvacForward],
])('on %s', (dialect, own, snippet) => {
  const both = `${own}+writers-index`
  const file = createFile(dialect, [HANDED, write('status'), read('status')])
  const listNames = (source) => listDefaultMitigations(load(source)).map(({ name }) => name)

  test('only both indexes together are safe', async () => {
    const { best, verdict, rows, workload } = await compare(file, { only: `${own},writers-index,${both}` })
    expect([best, verdict]).toEqual([both, 'safe'])
    expect(rows[own].totals.missedHandOver).toBeGreaterThan(0)
    expect(rows['writers-index'].totals.oldValue > 0 || rows['writers-index'].limit === 0).toBe(true)
    expect(writeCode(rows[both].mitigation, workload)).toEqual([snippet, SNIPPETS.hvacPassIndex])
  })

  test("an older index of the writer does not replace that of the reader's own write", async () => {
    const flow = [write('status', { node: 'n0', pause: '500ms' }), read('status', { node: 'n1', after: 'db' })]
    const workload = load(createFile(dialect, flow))
    const totals = await run(applyMitigation(parseMitigation(both), workload))
    expect(totals).toMatchObject({ jobs: 100, failed: 0, oldValue: 0 })
    expect((await run(applyMitigation(parseMitigation('writers-index'), workload))).oldValue).toBeGreaterThan(0)
  })

  test('the combination is compared by default only if a job needs it', () => {
    expect(listNames(file)).toContain(both)
    expect(listNames(createFile(dialect, [HANDED]))).not.toContain(both)
  })

  test('a Go program gets instructions in place of the code for hvac', () => {
    const [mitigation, workload] = [parseMitigation(both), load({ ...file, client: 'go' })]
    expect(writeCode(mitigation, workload)).not.toContain(SNIPPETS.hvacPassIndex)
    expect(mitigation.changes.at(-1).instructions(workload)).toContain('the newer of that index and its own')
  })
})
