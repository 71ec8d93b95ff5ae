import { expect, it } from 'vitest'
import { listNodeHeaders } from '../dist/server/vault-server.js'

it.each([
  [true, 'raft', ['X-Vault-Raft-Node-ID']],
  [false, 'raft', []],
  [true, 'consul', []],
])('sends the Raft node ID only with its setting and Raft storage: %s, %s', (isEnabled, storage, headers) => {
  expect(listNodeHeaders({ enable_response_header_raft_node_id: isEnabled, switches: { storage } })).toEqual(headers)
})
