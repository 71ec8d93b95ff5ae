/** The console at the control address: the page, and the events that it draws. */

import { startCluster, type TestCluster } from 'fourtwelve'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { send } from '../../../../test/kit/requests.ts'
import { createToken, tokenStatus } from '../vault-calls.ts'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startCluster({ standbys: 1, lag: '0s', config: { election_timeout: '5s' } })
})
afterAll(() => cluster.stop())

interface ServerEvent {
  readonly event: string
  readonly id: string
  readonly lines: readonly string[]
}

/** Reads events until `isLast`, and disconnects. */
async function readEvents(
  isLast: (event: ServerEvent) => boolean,
  headers: Readonly<Record<string, string>> = {},
): Promise<readonly ServerEvent[]> {
  const leave = new AbortController()
  const response = await fetch(`${cluster.controlAddress}/events`, { headers, signal: leave.signal })
  const events: ServerEvent[] = []
  let text = ''
  for await (const chunk of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += chunk
    const parts = text.split('\n\n')
    text = parts.pop() ?? ''
    events.push(...parts.map(parseEvent))
    if (events.some(isLast)) break
  }
  leave.abort()
  return events
}

function parseEvent(text: string): ServerEvent {
  const fields = text.split('\n').map((line) => /^(\w+): (.*)$/.exec(line) ?? [])
  const valuesOf = (name: string): readonly string[] =>
    fields.flatMap(([, key, value = '']) => (key === name ? [value] : []))
  return { event: valuesOf('event')[0] ?? 'message', id: valuesOf('id')[0] ?? '', lines: valuesOf('data') }
}

const has = (word: string) => (event: ServerEvent) => event.lines.some((line) => line.includes(word))
const linesOf = (events: readonly ServerEvent[]): string =>
  events.flatMap(({ event, lines }) => (event === 'message' ? lines : [])).join('\n')

describe('the console', () => {
  test('is a page for browsers only', async () => {
    const page = await send(cluster.controlAddress, '/', { headers: { Accept: 'text/html,*/*' } })
    expect(page.status).toBe(200)
    expect(page.headers.get('x-frame-options')).toBe('DENY')
    const html = page.text
    expect(html).toContain('No request has arrived yet.')
    expect(html).not.toContain(cluster.token)
    const program = await send(cluster.controlAddress, '/')
    expect([program.status, program.text]).toEqual([404, expect.stringContaining('unknown path /: use /status')])
  })

  test('injects faults from its own page', async () => {
    const hold = (origin: string) =>
      send(cluster.controlAddress, '/hold', { body: '{"link": "n1"}', headers: { Origin: origin } })
    expect((await hold('http://127.0.0.1:1')).status).toBe(403)
    const held = await hold(cluster.controlAddress)
    expect(held.body).toMatchObject({ links: [{ held: true }] })
    await cluster.release('n1')
  })

  test('gets the state, then the newest records, then those that follow, without tokens', async () => {
    const token = await createToken(cluster.addresses[0] ?? '', cluster.token)
    const first = await readEvents(has('auth/token/create'))
    expect(first[0]).toMatchObject({ event: 'status', lines: [expect.stringContaining('"now":')] })
    expect(linesOf(first)).toMatch(/^\{"kind":"run"/)
    expect(linesOf(first)).not.toContain(token)

    expect(await tokenStatus(cluster.addresses[0] ?? '', token)).toBe(200)
    const last = first.findLast(({ id }) => id !== '')?.id ?? ''
    const next = linesOf(await readEvents(has('auth/token/lookup-self'), { 'Last-Event-ID': last }))
    expect(next).not.toContain('"kind":"run"')
    expect(next).not.toContain('auth/token/create')

    await cluster.reset()
    const afterReset = linesOf(await readEvents(has('"kind":"run"'), { 'Last-Event-ID': last }))
    expect(afterReset).not.toContain('auth/token/lookup-self')
  })
})
