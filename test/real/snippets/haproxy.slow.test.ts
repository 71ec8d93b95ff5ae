import { SNIPPETS } from '@fourtwelve/comparison'
import type { TestCluster } from 'fourtwelve'
import { Agent } from 'node:http'
import { Agent as TlsAgent, type RequestOptions } from 'node:https'
import { describe, expect, onTestFinished, test } from 'vitest'
import { eventually } from '../../kit/waiting.ts'
import { lacks } from '../../kit/skip.ts'
import { holdStandby, logIn, SECRET, startSnippetCluster } from './cluster.ts'
import { followComment, startHaproxy, type Setup } from './haproxy.ts'

const NODES = ['n0', 'n1', 'n2']
const SETUPS: readonly Setup[] = [
  { mode: 'http', tls: 'none' },
  { mode: 'tcp', tls: 'none' },
  { mode: 'http', tls: 'again' },
  { mode: 'tcp', tls: 'passthrough' },
]

async function balance(cluster: TestCluster, setup: Setup, lines: string, token = cluster.token) {
  const addresses = NODES.map((node) => cluster.address(node))
  const haproxy = await startHaproxy(addresses, cluster.ca ?? null, setup, lines)
  const read = async (options: RequestOptions = {}) => {
    const { status, headers } = await haproxy.read(SECRET, { headers: { 'X-Vault-Token': token }, ...options })
    return `${String(headers['x-fourtwelve-node'])} ${status}`
  }
  const readOften = async (options: RequestOptions = {}) => {
    const results = new Set<string>()
    for (let count = 0; count < 2 * NODES.length; count++) results.add(await read(options))
    return [...results]
  }
  return { read, readOften, listDown: haproxy.listDown }
}

const hasNoHaproxy = lacks('haproxy', '-v')

test.skipIf(hasNoHaproxy)('the lines for the active node end the 412 that a new token gets', async () => {
  await using cluster = await startSnippetCluster({ standbys: 2 })
  await holdStandby(cluster)
  const token = await logIn(cluster.url)
  expect(await (await balance(cluster, SETUPS[0], '', token)).readOften()).toContain('n1 412')
  const { readOften } = await balance(cluster, SETUPS[0], SNIPPETS.activeOnly.text, token)
  await eventually(async () => expect(await readOften()).toEqual(['n0 200']))
})

describe.skipIf(hasNoHaproxy).each(SETUPS)('HAProxy in mode $mode, with TLS: $tls', (setup) => {
  const tls = setup.tls !== 'none'

  test('uses only the active node, and moves an open connection after a step-down', async () => {
    await using cluster = await startSnippetCluster({ standbys: 2, tls })
    await cluster.waitUntilApplied('all')
    const readers = []
    for (const lines of [SNIPPETS.activeOnly, SNIPPETS.activeOnlyPassthrough]) {
      const { read, readOften, listDown } = await balance(cluster, setup, followComment(lines, setup))
      await eventually(() => expect(listDown()).toEqual(['n1', 'n2']))
      expect(await readOften()).toEqual(['n0 200'])
      const agent = new (setup.tls === 'passthrough' ? TlsAgent : Agent)({ keepAlive: true, maxSockets: 1 })
      onTestFinished(() => agent.destroy())
      expect(await read({ agent })).toBe('n0 200')
      readers.push(() => read({ agent }))
    }
    await cluster.stepDown()
    for (const read of readers) await eventually(async () => expect(await read()).toMatch(/^n[12] 200$/))
  })

  test('keeps each address on one node, and still uses the standbys that run', async () => {
    await using cluster = await startSnippetCluster({ standbys: 2, tls })
    await cluster.waitUntilApplied('all')
    await cluster.kill('n2')
    for (const lines of [SNIPPETS.sticky, SNIPPETS.stickyPassthrough]) {
      const { readOften, listDown } = await balance(cluster, setup, followComment(lines, setup))
      // The last server is checked last, so the others have passed by then.
      await eventually(() => expect(listDown()).toEqual(['n2']))
      const results = new Set<string>()
      for (let host = 1; host <= 10; host++) results.add((await readOften({ localAddress: `127.0.0.${host}` })).join())
      expect([...results].toSorted()).toEqual(['n0 200', 'n1 200'])
    }
  })
})

test.skipIf(hasNoHaproxy)('HAProxy passes TLS through to only the active node of OpenBao', async () => {
  const setup = { mode: 'tcp', tls: 'passthrough' } as const
  await using cluster = await startSnippetCluster({ standbys: 2, tls: true, dialect: 'openbao' })
  await cluster.waitUntilApplied('all')
  for (const lines of [SNIPPETS.baoActiveOnly, SNIPPETS.baoActiveOnlyPassthrough]) {
    const { readOften, listDown } = await balance(cluster, setup, followComment(lines, setup))
    await eventually(() => expect(listDown()).toEqual(['n1', 'n2']))
    expect(await readOften()).toEqual(['n0 200'])
  }
})
