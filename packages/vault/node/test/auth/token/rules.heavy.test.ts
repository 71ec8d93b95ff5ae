/** What the token store, the cubbyhole and response wrapping refuse, and what token roles store. */

import { vaultRequest, type JsonObject } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { oneNode } from '../../one-node.ts'
import { makeToken, part, textAt } from '../../reply-parts.ts'
import { fetchText, listed, send, succeed, summarize, testRefusals } from '../../tables.ts'

const ROLE = 'auth/token/roles/app'
const BATCH_ROLE = { token_type: 'batch', orphan: true, renewable: false }

describe('refusals of a token role', () => {
  const node = oneNode()
  succeed(node, 'auth/token/roles/batch', BATCH_ROLE)
  const cannotBatch = "'token_type' cannot be 'batch' when role is set to generate"
  const orDefault = "error parsing role fields: 'token_type' cannot be 'batch' or 'default_batch' when set to generate"
  // prettier-ignore
  testRefusals(node, [
    [ROLE, { path_suffix: 'a' }, 400, String.raw`given role path suffix contains invalid characters; must match \w[\w-.]+\w`],
    [ROLE, { path_suffix: 'a..b' }, 400, 'error registering path suffix: path cannot contain parent references'],
    [ROLE, { token_type: null }, 400, "Invalid 'token_type' value: null"],
    [ROLE, { token_type: 'other' }, 400, `invalid 'token_type' value "other"`],
    [ROLE, { token_num_uses: -1 }, 400, "error parsing role fields: 'token_num_uses' cannot be negative"],
    [ROLE, { ...BATCH_ROLE, orphan: false }, 400, `${cannotBatch} non-orphan tokens`],
    [ROLE, { ...BATCH_ROLE, period: 60 }, 400, `${cannotBatch} periodic tokens`],
    [ROLE, { ...BATCH_ROLE, renewable: true }, 400, `${cannotBatch} renewable tokens`],
    [ROLE, { ...BATCH_ROLE, token_explicit_max_ttl: 60 }, 400, `${cannotBatch} tokens with an explicit max TTL`],
    ['auth/token/roles/batch', { token_period: 60 }, 400, `${orDefault} periodic tokens`],
    ['auth/token/roles/batch', { token_num_uses: 1 }, 400, `${orDefault} tokens with limited use count`],
    ['auth/token/create/none', {}, 400, 'unknown role none'],
  ])

  test.each([
    ['token_bound_cidrs', /^error parsing role fields: /],
    ['bound_cidrs', /^error parsing bound_cidrs: /],
  ])('%s must be addresses', (field, error) => {
    expect(summarize(send(node, ROLE, { [field]: ['a b'] }))).toEqual([400, expect.stringMatching(error)])
  })
})

describe('a token role', () => {
  test('keeps what an update leaves out', () => {
    const node = oneNode()
    const role = {
      allowed_entity_aliases: ['x'],
      allowed_policies: ['a'],
      allowed_policies_glob: ['a*'],
      disallowed_policies: ['b'],
      disallowed_policies_glob: ['b*'],
      orphan: true,
      path_suffix: 'v1.0',
      renewable: false,
      token_bound_cidrs: ['10.0.0.0/8'],
      token_explicit_max_ttl: 120,
      token_no_default_policy: true,
      token_num_uses: 3,
      token_period: 60,
      token_type: 'service',
    }
    for (const body of [{ ...role, disallowed_policies: ['B', 'b'] }, {}]) succeed(node, ROLE, body)
    expect(succeed(node, `GET ${ROLE}`)).toEqual({ ...role, name: 'app', period: 0, explicit_max_ttl: 0 })
  })

  test.each([
    ['period', 60, 120, 0],
    ['explicit_max_ttl', 60, 120, 0],
    ['bound_cidrs', ['10.0.0.0/8'], ['11.0.0.0/8'], undefined],
  ])('shows %s under both names, until the newer name replaces it', (name, older, newer, unset) => {
    const node = oneNode()
    const read = () => [name, `token_${name}`].map((field) => succeed(node, `GET ${ROLE}`)[field])
    for (const body of [{ [name]: older }, {}]) expect(send(node, ROLE, body).status).toBe(204)
    expect(read()).toEqual([older, older])
    expect(part(send(node, ROLE, { [name]: older, [`token_${name}`]: newer }), 'warnings')).toEqual([
      `Both 'token_${name}' and deprecated '${name}' value supplied, ignoring the deprecated value`,
    ])
    expect(read()).toEqual([unset, newer])
  })

  test('warns of an explicit maximum above that of the mount', () => {
    const node = oneNode()
    const warn = (ttl: number) => part(send(node, ROLE, { token_explicit_max_ttl: ttl }), 'warnings')
    expect(warn(2_764_800)).toBeUndefined()
    expect(warn(2_764_801)).toEqual([
      expect.stringMatching(/^Given explicit max TTL of 2764801 is greater .* 2764800 /),
    ])
    expect(succeed(node, `GET ${ROLE}`)).not.toHaveProperty('token_num_uses')
  })

  test('creates no token for the alias of a disabled entity', () => {
    const node = oneNode()
    succeed(node, ROLE, { allowed_entity_aliases: ['ann'], allowed_policies: ['a'] })
    const entity = fetchText(node, 'entity_id', 'auth/token/create/app', { entity_alias: 'ann' })
    succeed(node, `identity/entity/id/${entity}`, { disabled: true })
    const reply = send(node, 'auth/token/create/app', { entity_alias: 'ann' })
    expect(summarize(reply)).toEqual([403, 'entity from given entity alias is disabled'])
  })
})

describe('refusals of lookups, renewals and revocations', () => {
  const node = oneNode()
  const batch = makeToken(node, { type: 'batch', policies: ['default'] })
  const fixed = succeed(node, 'auth/token/create', { renewable: false, policies: ['default'] })
  const [token, accessor] = [fixed['client_token'] as string, fixed['accessor'] as string]
  testRefusals(node, [
    ['auth/token/lookup', { token: 'none' }, 403, 'bad token'],
    ['auth/token/lookup-accessor', {}, 400, listed('missing accessor')],
    ['auth/token/lookup-accessor', { accessor: 'none' }, 400, listed('invalid accessor')],
    ['auth/token/renew', {}, 400, 'missing token ID'],
    ['auth/token/renew', { token: 'none' }, 400, 'token not found'],
    ['auth/token/renew', { token: batch }, 400, 'batch tokens cannot be renewed'],
    ['auth/token/renew', { token }, 400, 'lease is not renewable'],
    ['auth/token/renew-accessor', { accessor }, 400, listed('invalid request')],
    ['auth/token/revoke', {}, 400, 'missing token ID'],
    ['auth/token/revoke', { token: batch }, 400, 'batch tokens cannot be revoked'],
    ['auth/token/revoke-orphan', { token: 'none' }, 400, 'token to revoke not found'],
    ['sys/capabilities', { paths: ['a'] }, 500, listed('no token found')],
    ['sys/capabilities', { token }, 400, 'paths must be supplied'],
    ['sys/capabilities', { token: 'none', paths: ['a'] }, 400, listed('invalid token')],
    ['sys/capabilities', { token: 'none', paths: [''] }, 400, listed('missing path')],
    ['sys/capabilities', { token, paths: ['a', ''] }, 400, listed('missing path')],
    ['sys/capabilities-accessor', { paths: ['a'] }, 400, 'missing accessor'],
    ['sys/capabilities-accessor', { accessor: 'none', paths: ['a'] }, 400, listed('invalid accessor')],
    ['GET cubbyhole/', {}, 500, listed('missing path')],
    ['cubbyhole', { a: 1 }, 500, listed('missing path')],
    ['cubbyhole/a', {}, 500, listed('missing data fields')],
    ['sys/wrapping/wrap', { a: 1 }, 400, 'endpoint requires response wrapping to be used'],
    [
      'sys/wrapping/lookup',
      { token: 1 },
      403,
      'error validating wrapping token: could not decode token in request body',
    ],
    ['sys/wrapping/unwrap', { token: '' }, 403, 'error validating wrapping token: empty token in request body'],
    ['sys/wrapping/unwrap', { token }, 400, 'wrapping token is not valid or does not exist'],
  ])
  testRefusals(node, [['sys/wrapping/lookup', {}, 403, 'error validating wrapping token: token is empty']], null)
})

test('a wrapped response can also be read from the cubbyhole, once and with a warning', () => {
  const node = oneNode()
  const body = { kind: 'json', value: { a: '1' } } as const
  const wrapped = node.send(vaultRequest('POST', 'sys/wrapping/wrap', { token: node.rootToken, wrapTtl: '1m', body }))
  const read = () => send(node, 'GET cubbyhole/response', undefined, textAt(wrapped, 'wrap_info.token'))
  const first = read()
  expect((JSON.parse(textAt(first, 'data.response')) as JsonObject)['data']).toEqual({ a: '1' })
  expect(part(first, 'warnings')).toEqual([expect.stringMatching(/^Reading from 'cubbyhole\/response' is deprecated/)])
  expect(read().status).toBe(403)
})
