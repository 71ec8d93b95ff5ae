/**
 * The warning about unknown body fields (Vault 1.14.8, framework/backend.go) is in every successful response with a
 * body.
 */

import { vaultRequest, type VaultRequest } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { givenUser, NodeGroup, post } from '../node-group.ts'

const IGNORED = 'Endpoint ignored these unrecognized parameters: [also foo]'
const EXTRA = { foo: 1, also: [2] }

const rows: readonly (readonly [string, VaultRequest])[] = [
  ['a read by POST', post('auth/token/lookup', EXTRA)],
  ['a child token', post('auth/token/create', { policies: ['default'], ttl: '1h', ...EXTRA })],
  ['a batch child', post('auth/token/create', { policies: ['default'], type: 'batch', ttl: '1h', ...EXTRA })],
  ['a login', post('auth/userpass/login/ann', { password: 'pw', ...EXTRA })],
  ['a login for a batch token', post('auth/userpass/login/bob', { password: 'pw', ...EXTRA })],
]

describe.each([0, 1])('on node %i', (ordinal) => {
  const given = [...givenUser(), post('auth/userpass/users/bob', { password: 'pw', token_type: 'batch' })]

  test.each(rows)('%s', (_, request) => {
    const group = new NodeGroup({ given })
    const id = group.begin(ordinal, { ...request, token: group.rootToken })
    group.catchUp()
    const response = group.responseTo(id)
    expect(response?.reply.status).toBe(200)
    expect(response?.reply.body?.['warnings']).toEqual([IGNORED])
  })

  test('a list has it too, even if it is empty, and a field in the path is replaced', () => {
    const group = new NodeGroup({ given })
    const { rootToken: token } = group
    const send = (path: string, query: Record<string, string>) =>
      group.send(ordinal, vaultRequest('LIST', path, { token, query })).reply
    expect(send('secret/metadata/none', { foo: '1', also: '2' })).toMatchObject({
      status: 200,
      body: { data: {}, warnings: [IGNORED] },
    })
    const replaced =
      "Endpoint replaced the value of these parameters with the values captured from the endpoint's path: [path]"
    expect(send('secret/metadata/none', { path: 'x' }).body).toMatchObject({ warnings: [replaced] })
    expect(send('secret/metadata/none', {}).status).toBe(404)
  })

  test('a response without a body, and an error, have no warning', () => {
    const group = new NodeGroup({ given })
    const none = group.begin(ordinal, group.request('POST', 'cubbyhole/a', { json: EXTRA }))
    const wrong = group.begin(ordinal, post('auth/userpass/login/ann', { password: 'no', ...EXTRA }))
    group.catchUp()
    expect(group.responseTo(none)?.reply).toMatchObject({ status: 204, body: null })
    expect(group.responseTo(wrong)?.reply).toMatchObject({
      status: 400,
      body: { errors: ['invalid username or password'] },
    })
  })
})
