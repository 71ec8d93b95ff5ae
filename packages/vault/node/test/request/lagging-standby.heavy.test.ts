/** Rare answers of a standby that has applied only a part of the log. */

import { walIndex, type JsonObject } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { LEASE_MISSING } from '../../dist/tokens/find-token.js'
import { NodeGroup, tokenIn, withConfig } from '../node-group.ts'
import { part, textAt } from '../reply-parts.ts'
import { summarize } from '../tables.ts'

const refuse = (group: NodeGroup, path: string, json: JsonObject) =>
  summarize(group.ask(1, 'POST', path, { json }).reply)

test('a token whose lease is not applied yet is neither looked up nor accepted as a wrapping token', () => {
  const group = new NodeGroup({ config: withConfig({ consistent_tokens: 'off' }) })
  const token = tokenIn(group.ask(0, 'POST', 'auth/token/create', { json: { policies: ['default'] } }))
  group.apply(1, walIndex(group.active.localIndex - 1))
  expect(refuse(group, 'auth/token/lookup', { token })).toEqual([400, LEASE_MISSING])
  const wrapping = `error validating wrapping token: ${LEASE_MISSING}`
  expect(refuse(group, 'sys/wrapping/lookup', { token })).toEqual([403, wrapping])
})

test('a standby wraps a token that the active node has created for it', () => {
  const group = new NodeGroup()
  const request = group.begin(1, group.request('POST', 'auth/token/create', { wrapTtl: '1m' }))
  group.catchUp()
  const reply = group.responseTo(request)?.reply
  const token = reply && textAt(reply, 'wrap_info.token')
  const unwrapped = group.ask(0, 'POST', 'sys/wrapping/unwrap', { token })
  expect(part(unwrapped.reply, 'auth.accessor')).toBe(reply && textAt(reply, 'wrap_info.wrapped_accessor'))
})

test('only the leader of an uninitialized cluster can initialize it', () => {
  const group = new NodeGroup({ config: withConfig({}, {}, { starts_uninitialized: true }) })
  const refusal = refuse(group, 'sys/init', { secret_shares: 1, secret_threshold: 1, pgp_keys: null })
  expect(refusal).toEqual([400, expect.stringMatching(/is not the Raft leader/)])
})
