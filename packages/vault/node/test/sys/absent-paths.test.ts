/** The statuses are those of OpenBao 2.7.2 and Vault 1.19.0. */

import { DEFAULT_SERVER_CONFIGS } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { oneNode } from '../one-node.ts'

test.each([
  ['PUT', 'sys/revoke/a/b', 204, 404],
  ['PUT', 'sys/renew', 400, 404],
  ['PUT', 'sys/revoke-prefix/a', 204, 404],
  ['PUT', 'sys/revoke-force/a', 204, 404],
  ['PUT', 'sys/leases/revoke/a/b', 204, 204],
  ['GET', 'sys/experiments', 200, 404],
  ['GET', 'sys/replication/status', 200, 404],
  ['GET', 'auth/approle/role/a/bind-secret-id', 200, 404],
  ['GET', 'auth/approle/role/a/token-ttl', 200, 200],
] as const)('%s %s returns %d on Vault, and %d on OpenBao', (method, path, ...statuses) => {
  const replies = [DEFAULT_SERVER_CONFIGS.vault, DEFAULT_SERVER_CONFIGS.openbao].map((config) => {
    const node = oneNode(config)
    node.ask('POST', 'sys/auth/approle', { type: 'approle' })
    node.ask('POST', 'auth/approle/role/a', {})
    return node.ask(method, path)
  })
  expect(replies.map(({ status }) => status)).toEqual(statuses)
  expect(JSON.stringify(replies)).not.toContain('not simulated')
})
