import { INVARIANTS } from '@fourtwelve/checker'
import { HISTORY_VERSION, type HistoryRecord } from '@fourtwelve/protocol'
import { describe, expect, it } from 'vitest'
import { main } from 'fourtwelve/commands'
import { command, memoryIo } from '../../memory-io.ts'

const SCENARIO = `question: q
seed: 7
topology: { standbys: 1 }
lag: 400ms
steps:
  - { post: auth/token/create, node: n0, body: { policies: [default], ttl: 1h }, save: { tok: auth.client_token }, expect: 200 }
  - { get: auth/token/lookup-self, node: n1, token: tok, expect: 412 }
  - { get: auth/token/lookup-self, node: n0, token: tok, expect: 200 }
`
/** The history file of the scenario. */
async function written(name: string): Promise<string> {
  const { code, files, err } = await command(['run', 'a.yaml', '--history', name], { files: { 'a.yaml': SCENARIO } })
  if (code !== 0) throw new Error(`the scenario of this test does not pass: ${err}`)
  return files.get(name) ?? ''
}
const check = (text: string, name = 'h.ndjson', ...flags: string[]): ReturnType<typeof command> =>
  command(['check', name, ...flags], { files: { [name]: text } })
const recordsOf = (text: string): HistoryRecord[] =>
  text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as HistoryRecord)
const linesOf = (records: readonly HistoryRecord[]): string =>
  records.map((record) => `${JSON.stringify(record)}\n`).join('')

describe('fourtwelve check', () => {
  it.each(['h.ndjson', 'h.msgpack'])('evaluates %s with the same result as the run', async (name) => {
    const { code, out } = await check(await written(name), name, '--json')
    const result = JSON.parse(out)
    expect(code).toBe(0)
    expect(result).toMatchObject({
      history: name,
      scenario: 'a',
      seed: 7,
      verdict: 'pass',
      outcomes: { ok: 2, failed: 1 },
    })
    const run = JSON.parse((await command(['run', 'a.yaml', '--json'], { files: { 'a.yaml': SCENARIO } })).out)
    expect(result.invariants).toEqual(run.invariants)
  })

  it('reads the same records from both formats', async () => {
    const [lines, frames] = [
      await check(await written('h.ndjson'), 'h.ndjson', '--json'),
      await check(await written('h.msgpack'), 'h.msgpack', '--json'),
    ]
    expect(JSON.parse(frames.out)).toEqual({ ...JSON.parse(lines.out), history: 'h.msgpack' })
  })

  it('explains a violation, and exits with 1', async () => {
    const records = recordsOf(await written('h.ndjson')).map((record) =>
      record.kind === 'reply' && record.status === 412 ? { ...record, status: 200, errors: [] } : record,
    )
    const { code, out } = await check(linesOf(records))
    expect(code).toBe(1)
    expect(out).toContain('✗ token-index-applied violated once\n')
    expect(out.replaceAll(/\s+/g, ' ')).toContain('Expected 412 or forwarding.')
    expect(out).toMatch(/FAIL {2}\d of \d+ exercised invariants (was|were) violated\n$/)
    expect(out).not.toContain('hvs.')
  })

  it('counts the skipped cases, and with --verbose or --json by reason', async () => {
    const lost = recordsOf(await written('h.ndjson')).map((record) =>
      record.kind === 'reply' && record.status === 412 ? { ...record, status: 0, errors: [] } : record,
    )
    const text = linesOf(lost)
    const { skipped } = JSON.parse((await check(text, 'h.ndjson', '--json')).out)
    expect(skipped).toContainEqual({ invariant: 'token-index-applied', reason: 'no-response', cases: 1 })
    const sum = (rows: readonly { cases: number }[]): number => rows.reduce((all, { cases }) => all + cases, 0)
    expect((await check(text)).out).toContain(`${sum(skipped)} cases could not be judged\n\nPASS`)
    const { out } = await check(text, 'h.ndjson', '--verbose')
    const unanswered = sum(skipped.filter(({ reason }: { reason: string }) => reason === 'no-response'))
    expect(out.replaceAll(/\s+/g, ' ')).toContain(
      ` ${unanswered} no-response The request got no response. token-index-applied (1), `,
    )
    expect(out).toMatch(/PASS {2}all invariants held; the history exercised \d+ of \d+\n$/)
  })

  it('is inconclusive if no invariant was exercised', async () => {
    const [first] = recordsOf(await written('h.ndjson'))
    if (first === undefined) throw new Error('a history begins with its run')
    const { code, out } = await check(linesOf([first]))
    expect(code).toBe(2)
    expect(out).toContain('no invariant was exercised')
  })

  it('evaluates each run of a file separately', async () => {
    const text = await written('h.ndjson')
    const { code, out } = await check(text + text, 'h.ndjson', '--json')
    expect(code).toBe(0)
    const [one, two] = out.trimEnd().split('\n')
    expect(one).toBe(two)
  })

  it('reads a last line without a newline', async () => {
    const text = await written('h.ndjson')
    expect((await check(text.trimEnd(), 'h.ndjson', '--json')).out).toBe((await check(text, 'h.ndjson', '--json')).out)
  })

  it('keeps the exact value of an index above 2^53', async () => {
    const huge = { ...recordsOf(await written('h.ndjson'))[0] }
    const call = {
      kind: 'call',
      t: 1,
      id: 1,
      op: 1,
      attempt: 1,
      session: 's',
      node: 'n1',
      method: 'GET',
      path: 'secret/data/a',
      index: [],
      forward: '',
      token: { type: 'service', id: 'x', index: '9223372036854775808', epoch: 0 },
    }
    const reply = {
      kind: 'reply',
      t: 2,
      id: 1,
      status: 200,
      errors: [],
      index: null,
      token: null,
      node: 'n1',
      servedBy: 'n1',
      applied: 5,
      nodeApplied: 5,
      epoch: 0,
      forwarded: null,
      lastWritten: 0,
    }
    const { out } = await check([huge, call, reply].map((record) => JSON.stringify(record)).join('\n'))
    expect(out).toContain('9223372036854775808')
  })

  it.each<readonly [string, (text: string) => string, string]>([
    ['invalid JSON', (text) => text.replace('\n', '\nnonsense\n'), 'h.ndjson:2: invalid JSON'],
    ['an unknown kind', (text) => `${text}{"kind":"party","t":1}\n`, 'unknown kind of record: "party"'],
    [
      'a missing field',
      (text) => text.replace('"status":200', '"status":"good"'),
      '`reply` record: `status` must be 0, or an integer from 100 to 999',
    ],
    [
      'a missing `run` record',
      (text) => text.slice(text.indexOf('\n') + 1),
      'h.ndjson:1: a history must start with a `run` record',
    ],
    ['a broken last line', (text) => text.slice(0, -20), 'the file ends in the middle of this line'],
    ['an empty file', () => '', 'h.ndjson is not a history: it is empty'],
    [
      'another version',
      (text) => text.replace(`"version":${HISTORY_VERSION}`, '"version":1'),
      `h.ndjson:1: this history has format version 1, but a version from 2 to ${HISTORY_VERSION} is required`,
    ],
  ])('rejects a file with %s, and prints the place', async (_, spoil, words) => {
    const { code, err } = await check(spoil(await written('h.ndjson')))
    expect(code).toBe(4)
    expect(err).toContain(words)
  })

  it('rejects incomplete frames and missing files', async () => {
    const text = await written('h.msgpack')
    const { code, err } = await check(text.slice(0, -3), 'h.msgpack')
    expect(code).toBe(4)
    expect(err).toMatch(/h\.msgpack: record \d+: the file ends in the middle of this record/)
    expect(await command(['check', 'none.ndjson'])).toMatchObject({ code: 4 })
  })

  it('lists every invariant with its statement, without a file', async () => {
    const { code, out } = await command(['check', '--list'])
    expect(code).toBe(0)
    const { invariants } = JSON.parse((await command(['check', '--list', '--json'])).out)
    expect(invariants.length).toBeGreaterThan(20)
    expect(invariants).toEqual(INVARIANTS.map(({ name, statement }) => ({ name, statement })))
    for (const { name, statement } of INVARIANTS) {
      expect(out).toContain(`${name}\n  `)
      expect(out.replaceAll(/\s+/g, ' ')).toContain(statement)
    }
    expect(await command(['check'])).toMatchObject({ code: 4, out: '' })
  })

  it('lists each invariant as held or not exercised', async () => {
    const { out } = await check(await written('h.ndjson'))
    const words = out.replaceAll(/\s+/g, ' ')
    const [held = '', silent = ''] = [/ held: ([^:]*) not exercised/, / not exercised: (.*) skipped/].map(
      (form) => form.exec(words)?.[1] ?? '',
    )
    expect(held.split(', ')).toContain('412-justified')
    expect(silent.split(', ')).toContain('convergence')
    expect([...held.split(', '), ...silent.split(', ')].toSorted()).toEqual(
      INVARIANTS.flatMap(({ name, dialect }) => (dialect === undefined ? name : [])).toSorted(),
    )
  })

  it('separates several runs with an empty line, and prints a summary', async () => {
    const text = await written('h.ndjson')
    const first = text.slice(0, text.indexOf('\n') + 1)
    const files = { 'a.ndjson': text + text, 'b.ndjson': first, 'c.ndjson': 'x' }
    const { code, out } = await command(['check', ...Object.keys(files)], { files })
    expect(code).toBe(4)
    expect(out).toContain('1 record in 0.000s')
    expect(out.match(/^a {2}\S+$/gm)).toEqual(['a  a.ndjson', 'a  a.ndjson', 'a  b.ndjson'])
    expect(out.match(/(?<=(PASS|UNKNOWN) {2}.*\n)\n(?=\S)/g)?.length).toBe(3)
    expect(out).toMatch(/\n\nFAIL {2}2 passed, 1 inconclusive, 1 invalid\n$/)
    expect((await check(text)).out).not.toContain('h.ndjson')
  })

  it('prints the file that caused an internal error', async () => {
    const io = memoryIo({ files: { 'good.ndjson': await written('h.ndjson') } })
    const code = await main(['check', 'odd name.ndjson', 'good.ndjson'], {
      ...io,
      readChunks: (path) => {
        if (path.startsWith('odd')) throw new Error('unexpected')
        return io.readChunks(path)
      },
    })
    expect(code).toBe(5)
    expect(io.err()).toContain('internal error: unexpected')
    expect(io.err()).toMatch(/\nnpx fourtwelve check 'odd name.ndjson'\n$/)
    expect(io.out()).toContain('all invariants held')
  })

  it('has help with an example', async () => {
    const { code, out } = await command(['check', '--help'])
    expect(code).toBe(0)
    expect(out).toContain('$ fourtwelve check run.ndjson')
  })
})
