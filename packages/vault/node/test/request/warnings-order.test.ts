/** The warning about unknown body fields comes after all others, on any node (Vault 1.14.8, framework/backend.go). */

import { expect, test } from 'vitest'
import { NodeGroup } from '../node-group.ts'

test.each([
  [0, 'service'],
  [1, 'service'],
  [0, 'batch'],
  [1, 'batch'],
] as const)('on node %i, for a %s token', (ordinal, type) => {
  const group = new NodeGroup()
  const json = { type, ttl: '1h', policies: ['nowhere'], foo: 1 }
  const id = group.begin(ordinal, group.request('POST', 'auth/token/create', { json }))
  group.catchUp()
  expect(group.responseTo(id)?.reply.body?.['warnings']).toEqual([
    'Policy "nowhere" does not exist',
    'Endpoint ignored these unrecognized parameters: [foo]',
  ])
})
