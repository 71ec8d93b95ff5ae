/** What a secondary does with requests that wait for its primary, and how operators change the two clusters. */

import { micros, milliseconds, seconds, type JsonObject, type NodeId } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { KEYS_PER_ENTRY } from '../../dist/replication/follow-primary.js'
import { givenUser, post, withConfig } from '../node-group.ts'
import { part } from '../reply-parts.ts'
import { listed, summarize } from '../tables.ts'
import { SECOND, TwoClusters } from './two-clusters.ts'

const SECRET = 'secret/data/app'
const PERFORMANCE = 'sys/replication/performance'
const WRITE = { body: { data: { value: 'new' } } }
const LOGIN = { token: null, body: { password: 'pw' } }
const UNREACHABLE = [500, listed('internal error')]
const PRIMARY = 'east/n0' as NodeId

function start(config = withConfig({})) {
  const mounts = ['a', 'b'].map((name) => post(`sys/mounts/${name}`, { type: 'kv' }))
  const clusters = new TwoClusters([...givenUser(), ...mounts], config)
  clusters.wait(SECOND)
  const outcomeOf = (request: number) => {
    const served = clusters.reply(request)
    return served === null ? null : summarize(served.reply)
  }
  const readStatus = (node: string) => part(clusters.ask(node, 'GET', `${PERFORMANCE}/status`).reply, 'data')
  return { clusters, outcomeOf, readStatus }
}

describe.each([
  ['a write', 'west/n0', SECRET, WRITE],
  ['a write on a standby', 'west/n1', SECRET, WRITE],
  ['a first login', 'west/n0', 'auth/userpass/login/ann', LOGIN],
  ['a first login on a standby', 'west/n1', 'auth/userpass/login/ann', LOGIN],
])('%s that needs the primary', (_, node, path, ask) => {
  test("fails at once when the connection to the primary's active node breaks, and so does the next", () => {
    const { clusters, outcomeOf } = start()
    clusters.cut()
    const request = clusters.send(node, 'POST', path, ask)
    clusters.happen('west/n0', { kind: 'disconnected', peer: 'east/n1' as NodeId })
    expect(outcomeOf(request)).toBeNull()
    clusters.happen('west/n0', { kind: 'disconnected', peer: PRIMARY })
    expect(outcomeOf(request)).toEqual(UNREACHABLE)
    expect(outcomeOf(clusters.send(node, 'POST', path, ask))).toEqual(UNREACHABLE)
  })

  test('fails when the primary has been silent for more than 4 s', () => {
    const { clusters, outcomeOf } = start()
    clusters.cut()
    const request = clusters.send(node, 'POST', path, ask)
    clusters.wait(seconds(4))
    expect(outcomeOf(request)).toBeNull()
    clusters.wait(SECOND)
    expect(outcomeOf(request)).toEqual(UNREACHABLE)
  })

  test('fails when the primary is sealed', () => {
    const { clusters, outcomeOf } = start()
    clusters.happen(PRIMARY, { kind: 'condition', condition: 'sealed' })
    expect(outcomeOf(clusters.send(node, 'POST', path, ask))).toEqual(UNREACHABLE)
  })

  test('gets the error of an overloaded primary', () => {
    const { clusters, outcomeOf } = start()
    clusters.happen(PRIMARY, { kind: 'condition', condition: 'overloaded' })
    expect(outcomeOf(clusters.send(node, 'POST', path, ask))).toEqual([503, listed('overloaded, try again later')])
  })

  test('ends at the maximum duration of a request', () => {
    const { clusters, outcomeOf } = start(withConfig({}, {}, { max_request_duration: milliseconds(1500) }))
    clusters.cut()
    const request = clusters.send(node, 'POST', path, ask)
    clusters.wait(milliseconds(1499))
    expect(outcomeOf(request)).toBeNull()
    clusters.wait(milliseconds(1))
    expect(outcomeOf(request)).toEqual([500, 'context deadline exceeded'])
  })

  test('succeeds as soon as its copy has arrived', () => {
    const { clusters, outcomeOf } = start()
    clusters.hold()
    const request = clusters.send(node, 'POST', path, ask)
    expect(outcomeOf(request)).toBeNull()
    clusters.release()
    expect(clusters.reply(request)).toMatchObject({ reply: { status: 200, body: { warnings: null } } })
  })
})

test('a secondary reports a lost primary, and asks for its log as soon as the connection is back', () => {
  const { clusters, readStatus } = start()
  clusters.happen('west/n0', { kind: 'disconnected', peer: PRIMARY })
  const lost = { connection_state: 'transient_failure', primaries: [], primary_cluster_addr: '' }
  clusters.happen('west/n0', { kind: 'connected', peer: 'west/n1' as NodeId })
  clusters.wait(micros(1))
  expect(readStatus('west/n0')).toMatchObject(lost)
  clusters.happen('west/n0', { kind: 'connected', peer: PRIMARY })
  clusters.wait(micros(1))
  expect(readStatus('west/n0')).toMatchObject({
    connection_state: 'ready',
    primaries: [{ api_address: 'http://n0.east:8200', connection_status: 'connected' }],
    primary_cluster_addr: 'https://n0.east:8201',
    known_primary_cluster_addrs: ['https://n0.east:8201', 'https://n1.east:8201'],
  })
})

test('a primary reports a secondary that has been silent for more than 5 s', () => {
  const { clusters, readStatus } = start()
  clusters.cut()
  clusters.wait(seconds(5))
  expect(readStatus(PRIMARY)).toMatchObject({ secondaries: [{ node_id: 'west', connection_status: 'connected' }] })
  clusters.wait(SECOND)
  expect(readStatus(PRIMARY)).toMatchObject({ secondaries: [{ connection_status: 'disconnected' }] })
})

test('a promotion ends the waits for copies: a write succeeds with a warning, and a login fails', () => {
  const { clusters, outcomeOf } = start()
  clusters.hold()
  const write = clusters.send('west/n0', 'POST', SECRET, WRITE)
  const login = clusters.send('west/n0', 'POST', 'auth/userpass/login/ann', LOGIN)
  clusters.cut()
  const unanswered = clusters.send('west/n0', 'POST', SECRET, WRITE)
  clusters.ask('west/n0', 'POST', `${PERFORMANCE}/secondary/promote`)
  expect([write, login, unanswered].map(outcomeOf)).toEqual([[200], UNREACHABLE, UNREACHABLE])
  expect(clusters.reply(write)?.served.waitTimedOut).toBe(true)
})

test('a write does not wait for its copy if the wait is switched off', () => {
  const { clusters } = start(withConfig({}, { best_effort_wal_wait_duration: micros(0) }))
  clusters.hold()
  const { reply } = clusters.ask('west/n0', 'POST', SECRET, WRITE)
  expect(part(reply, 'warnings')).toEqual([expect.stringMatching(/^Timeout hit while waiting/)])
})

test('a demoted primary is idle, and takes no write from its former secondary', () => {
  const { clusters, outcomeOf, readStatus } = start()
  clusters.ask(PRIMARY, 'POST', `${PERFORMANCE}/primary/demote`)
  expect(readStatus(PRIMARY)).toMatchObject({ mode: 'secondary', state: 'idle', known_primary_cluster_addrs: [] })
  expect(outcomeOf(clusters.send('west/n0', 'POST', SECRET, WRITE))).toEqual(UNREACHABLE)
})

// prettier-ignore
test.each<[string, string, JsonObject, string]>([
  ['west/n0', 'secondary/update-primary', { token: 'x' }, 'activation tokens are not simulated: give update_primary_addrs'],
  ['west/n0', 'secondary/update-primary', { primary_api_addr: 'x' }, 'no cluster has x: update_primary_addrs can be https://n0.east:8201, https://n1.east:8201'],
  ['west/n0', 'primary/paths-filter/east', { mode: 'deny' }, 'this cluster is not a performance primary'],
  [PRIMARY, 'secondary/update-primary', {}, 'this cluster is not a performance secondary'],
  [PRIMARY, 'primary/paths-filter/north', { mode: 'deny' }, 'there is no secondary north: there is west'],
  [PRIMARY, 'primary/paths-filter/west', { mode: 'x' }, 'mode must be "allow" or "deny"'],
])('%s refuses %s %j', (node, path, body, error) => {
  expect(summarize(start().clusters.ask(node, 'POST', `${PERFORMANCE}/${path}`, { body }).reply)).toEqual([400, error])
})

test.each([
  ['allow', ['a/', 'cubbyhole/', 'identity/', 'sys/'], 200],
  ['deny', ['b/', 'cubbyhole/', 'identity/', 'secret/', 'sys/'], 404],
])('a filter in the mode %s decides which mounts and namespaces the secondary has', (mode, mounts, namespace) => {
  const { clusters } = start()
  const filter = `${PERFORMANCE}/primary/paths-filter/west`
  const read = (node: string, path: string) => clusters.ask(node, 'GET', path).reply
  expect(read(PRIMARY, filter).status).toBe(404)
  clusters.ask(PRIMARY, 'POST', 'sys/namespaces/team')
  clusters.ask(PRIMARY, 'POST', filter, { body: { mode, paths: ['a', 'team'] } })
  clusters.wait(seconds(2))
  expect(part(read(PRIMARY, filter), 'data')).toEqual({ mode, paths: ['a/', 'team/'] })
  expect(Object.keys(part(read('west/n0', 'sys/mounts'), 'data') ?? {}).toSorted()).toEqual(mounts)
  expect(read('west/n0', 'sys/namespaces/team').status).toBe(namespace)
})

test('a secondary catches up with a new log of its primary that has more keys than fit one entry', () => {
  const { clusters } = start()
  clusters.ask(PRIMARY, 'POST', 'a/deleted', { body: { a: 1 } })
  clusters.cut()
  clusters.ask(PRIMARY, 'DELETE', 'a/deleted')
  for (let at = 0; at <= KEYS_PER_ENTRY; at++) clusters.ask(PRIMARY, 'POST', `a/${at}`, { body: { at } })
  clusters.renumber('east')
  clusters.heal()
  clusters.hold()
  clusters.wait(seconds(3))
  const { lastIndex } = clusters.node('west/n0').raft.log
  expect(part(clusters.ask('west/n0', 'GET', `${PERFORMANCE}/status`).reply, 'data.state')).toBe('merkle-sync')
  clusters.release()
  expect(clusters.node('west/n0').raft.log.lastIndex).toBe(lastIndex + 2)
  const list = (node: string) => part(clusters.ask(node, 'LIST', 'a/').reply, 'data.keys')
  expect(list('west/n1')).toHaveLength(KEYS_PER_ENTRY + 1)
  expect(list('west/n1')).toEqual(list(PRIMARY))
})

test('a secondary wraps a response itself, without its primary', () => {
  const { clusters } = start()
  clusters.cut()
  const { reply } = clusters.ask('west/n1', 'GET', 'sys/mounts', { wrapTtl: '1m' })
  expect(part(reply, 'wrap_info.creation_path')).toBe('sys/mounts')
})
