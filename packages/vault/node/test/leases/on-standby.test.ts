/** A leased secret through a performance standby (docs/vault/secrets.md#lease-owners). */

import { expect, test } from 'vitest'
import { errorsIn, NodeGroup, post, tokenIn, withConfig } from '../node-group.ts'
import { SETUP } from '../../../plugins/test/secrets/database/database-mount.ts'

const given = [
  ...SETUP.map(([path, body]) => post(path, body)),
  post('sys/policies/acl/db', { policy: 'path "database/*" { capabilities = ["read"] }' }),
]

test('the standby creates the user, the active node stores its lease, and the response waits for that', () => {
  const group = new NodeGroup({ given })
  const id = group.begin(1, group.request('GET', 'database/creds/app'))
  group.settle()
  expect(group.responseTo(id)).toBeNull()
  group.catchUp()
  expect(group.responseTo(id)).toMatchObject({
    reply: { status: 200, body: { lease_duration: 3600 } },
    served: { servedBy: 'n1', forwarded: 'rpc', lastWritten: group.active.raft.log.lastIndex },
  })
})

test('a standby that still accepts a revoked token gets it no secret', () => {
  const group = new NodeGroup({ given })
  const token = tokenIn(group.ask(0, 'POST', 'auth/token/create', { json: { policies: ['db'] } }))
  group.catchUp()
  group.ask(0, 'POST', 'auth/token/revoke', { json: { token } })
  const response = group.ask(1, 'GET', 'database/creds/app', { token })
  expect([response.reply.status, errorsIn(response)]).toEqual(INVALID_TOKEN)
})

const INVALID_TOKEN = [403, ['2 errors occurred:\n\t* permission denied\n\t* invalid token\n\n']]

test('nor does a token whose revocation is in progress', () => {
  const group = new NodeGroup({ given })
  const token = tokenIn(group.ask(0, 'POST', 'auth/token/create', { json: { policies: ['db', 'default'] } }))
  // More than one turn deletes.
  for (let at = 0; at < 200; at++) group.ask(0, 'PUT', `cubbyhole/${at}`, { token, json: { at } })
  group.catchUp()
  group.begin(0, group.request('POST', 'auth/token/revoke', { json: { token } }))
  const id = group.begin(1, group.request('GET', 'database/creds/app', { token }))
  group.deliver(1, 0)
  expect(group.active.revocations).toHaveLength(1)
  group.settle()
  const response = group.responseTo(id)
  expect([response?.reply.status, response?.reply.body?.['errors']]).toEqual(INVALID_TOKEN)
})

// The rule is docs/vault/replication.md#index-on-responses.
test.each([
  ['renew', 'off', true],
  ['revoke', 'off', false],
  ['revoke', 'on', true],
] as const)('sys/leases/%s with index_on_revoke: %s returns an index: %s', (action, index_on_revoke, hasIndex) => {
  const group = new NodeGroup({ given, config: withConfig({ index_on_revoke }) })
  const json = { lease_id: group.ask(0, 'GET', 'database/creds/app').reply.body.lease_id }
  group.catchUp()
  const id = group.begin(1, group.request('PUT', `sys/leases/${action}`, { json }))
  group.catchUp()
  const { reply, served } = group.responseTo(id)
  expect([served.lastWritten, reply.index !== null]).toEqual([group.active.raft.log.lastIndex, hasIndex])
})
