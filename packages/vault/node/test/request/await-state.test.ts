/** Tests when an OpenBao standby stops waiting for the index that a request requires (docs/openbao.md#await-state). */

import {
  DEFAULT_SERVER_CONFIGS,
  isBehind,
  micros,
  milliseconds,
  seconds,
  type Method,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { expect, test, vi } from 'vitest'
import { AWAITING_MAX } from '../../dist/state/awaiting.js'
import { dataIn, errorsIn, NodeGroup, post, tokenIn, withConfig } from '../node-group.ts'

const WAIT = seconds(2)
const { switches, listener } = DEFAULT_SERVER_CONFIGS.openbao

function start(given: readonly VaultRequest[] = [], more = {}) {
  const rest = { dialect: 'openbao', listener: { ...listener, consistency_max_index_wait: WAIT } } as const
  const group = new NodeGroup({
    standbys: 2,
    given,
    config: withConfig({ ...switches, failover: 'quick', ...more }, {}, rest),
  })
  const write = (value: number): string =>
    group.ask(0, 'PUT', 'secret/data/a', { json: { data: { value } } }).reply.index
  const wait = (index: string, method: Method = 'GET', path = 'secret/data/a'): number =>
    group.begin(1, group.request(method, path, { index: [index], inconsistent: 'await-state', json: { data: {} } }))
  return { group, write, wait }
}

test('a wait ends when its own index is applied, whatever waits before it', () => {
  const { group, write, wait } = start()
  const first = write(1)
  const applied = group.node(0).localIndex
  const [late, early] = [wait(write(2)), wait(first)]
  group.settle()
  expect([group.responseTo(late), group.responseTo(early)]).toEqual([null, null])
  group.apply(1, applied)
  group.settle()
  expect(group.responseTo(early)?.served).toMatchObject({ servedBy: 'n1', applied })
  expect(group.responseTo(late)).toBeNull()
  group.catchUp()
  expect(dataIn(group.responseTo(late))['data']).toEqual({ value: 2 })
})

test('a wait ends at its deadline, and not before, even if the clock is set', () => {
  const { group, write, wait } = start()
  const id = wait(write(1))
  group.setClock(1, seconds(3_600))
  group.pass(micros(WAIT - milliseconds(1)))
  // The node looks for ended waits only when something happens.
  group.begin(1, group.request('GET', 'sys/health'))
  group.settle()
  expect(group.responseTo(id)).toBeNull()
  group.pass(milliseconds(1))
  group.settle()
  expect(isBehind(group.responseTo(id).reply)).toBe(true)
})

test('a request that has waited finds a mount that is new since it arrived', () => {
  const { group, wait } = start()
  const id = wait(group.ask(0, 'POST', 'sys/mounts/new', { json: { type: 'kv' } }).reply.index, 'PUT', 'new/key')
  group.catchUp()
  expect(group.responseTo(id)?.reply.status).toBe(204)
})

test('a wait ends when the node is sealed', () => {
  const { group, write, wait } = start()
  const id = wait(write(1))
  group.happen(1, { kind: 'condition', condition: 'sealed' })
  group.settle()
  expect(errorsIn(group.responseTo(id))).toEqual(['Vault is sealed'])
})

test('with consistency_missing_header_forward, a sealed node answers for itself only with a header', () => {
  const config = withConfig(
    {},
    {},
    { dialect: 'openbao', listener: { ...listener, consistency_missing_header_forward: true } },
  )
  const group = new NodeGroup({ config })
  group.happen(1, { kind: 'condition', condition: 'sealed' })
  expect(
    ['', 'fail'].map((inconsistent) => group.ask(1, 'GET', 'sys/seal-status', { inconsistent }).reply.status),
  ).toEqual([503, 200])
})

test('a standby that becomes active serves all that wait, also for an index that never comes', () => {
  const { group, write, wait } = start()
  const future = btoa(atob(write(1)).replace(/"\d+"/, '"999999"'))
  const ids = [wait(future, 'PUT'), wait(future, 'PUT')]
  group.cut(0, 2)
  group.happen(0, { kind: 'step-down' })
  group.catchUp()
  expect(group.activeOrdinal).toBe(1)
  expect(ids.map((id) => dataIn(group.responseTo(id))['version'])).toEqual([2, 3])
})

test('a request that waits counts once for a rate limit, and keeps its headers', () => {
  const { group, write, wait } = start([
    post('sys/quotas/config', { enable_rate_limit_response_headers: true }),
    post('sys/quotas/rate-limit/one', { rate: 1, interval: '1h', path: 'secret/' }),
  ])
  const index = write(1)
  const id = wait(index)
  group.catchUp()
  expect(group.responseTo(id)?.reply).toMatchObject({ status: 200, headers: { 'X-Ratelimit-Remaining': '0' } })
  const { reply } = group.responseTo(wait(index))
  expect([reply.status, isBehind(reply)]).toEqual([429, false])
})

test('beyond the limit, a request gets a 503', () => {
  const { group, write, wait } = start()
  const index = write(1)
  for (let count = 0; count < AWAITING_MAX; count++) wait(index)
  expect(errorsIn(group.responseTo(wait(index)))).toEqual(['too many requests wait for an index'])
  expect(group.node(1).waiting.states.length).toBe(AWAITING_MAX)
})

test('neither a 429 nor the 403 for a new token is audited', () => {
  const device = post('sys/audit/file', { type: 'file', options: { file_path: 'discard' } })
  const { group, write } = start([device], { consistent_tokens: 'on' })
  const token = tokenIn(group.ask(0, 'POST', 'auth/token/create', { json: { policies: ['default'] } }))
  const countLines = (given: Partial<VaultRequest>): number => {
    const happen = vi.spyOn(group, 'happen')
    group.ask(1, 'GET', 'secret/data/a', given)
    const lines = happen.mock.results.flatMap(({ value }) => value).filter(({ kind }) => kind === 'audit')
    happen.mockRestore()
    return lines.length
  }
  expect([countLines({ index: [write(1)] }), countLines({ token }), countLines({})]).toEqual([0, 0, 2])
})
