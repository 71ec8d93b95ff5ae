/** The active node decides whether lag caused the 403 of a standby. */

import { micros, seconds, type JsonObject, type VaultRequest } from '@fourtwelve/protocol'
import { judgeDenial, type DenialCause } from '@fourtwelve/vault-node'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import { NodeGroup, tokenIn, withConfig } from './node-group.ts'

const PREFLIGHT = 'sys/internal/ui/mounts/secret/app'
const ALLOWING = 'path "secret/*" { capabilities = ["create", "read", "update"] }'
const CREATING = `${ALLOWING}\npath "auth/token/create" { capabilities = ["update"] }`
const OTHER = 'path "other/*" { capabilities = ["read"] }'

const writePolicy = (group: NodeGroup, policy: string) =>
  group.ask(0, 'PUT', 'sys/policies/acl/app', { json: { policy } })

const createToken = (group: NodeGroup, json: JsonObject = {}, token = group.rootToken): string =>
  tokenIn(group.ask(0, 'POST', 'auth/token/create', { token, json: { policies: ['app'], ...json } }))

/** Sends the request to the standby. Returns the cause of its 403, or null for any other response. */
function judge(group: NodeGroup, request: VaultRequest, judgingNode = 0): DenialCause | null {
  const id = group.begin(1, request)
  const response = group.responseTo(id)
  if (response?.reply.status !== 403) return null
  const denial = { request, applied: response.served.applied, at: group.now, clockSkew: group.node(1).clockSkew }
  const readState = () => [group.active.raft.log.lastIndex, [...group.active.store.entries()], group.auditLines.length]
  const before = readState()
  const cause = judgeDenial(group.node(judgingNode), denial, group.crypto)
  expect(readState()).toEqual(before)
  return cause
}

const readSecret = (group: NodeGroup, token: string): VaultRequest => group.request('GET', 'secret/data/app', { token })

test.each([
  [ALLOWING, 'lag'],
  [OTHER, 'other'],
])('the standby lacks the policy %s: %s', (policy, cause) => {
  const group = new NodeGroup()
  const token = createToken(group)
  group.catchUp()
  writePolicy(group, policy)
  expect(judge(group, readSecret(group, token))).toBe(cause)
  expect(judge(group, readSecret(group, token), 1)).toBe('unknown')
})

test('a batch token with a new parent is denied for lag, until the parent is revoked', () => {
  const group = new NodeGroup()
  writePolicy(group, CREATING)
  group.catchUp()
  const parent = createToken(group)
  const token = createToken(group, { type: 'batch' }, parent)
  expect(judge(group, readSecret(group, token))).toBe('lag')
  group.ask(0, 'POST', 'auth/token/revoke-self', { token: parent })
  expect(judge(group, readSecret(group, token))).toBe('other')
})

test("a token that has expired by the standby's clock is not denied for lag", () => {
  const group = new NodeGroup()
  writePolicy(group, ALLOWING)
  const token = createToken(group, { ttl: '1m' })
  group.catchUp()
  createToken(group)
  group.setClock(1, micros(seconds(120)))
  expect(judge(group, readSecret(group, token))).toBe('other')
})

test('the permission to create an RSA key is judged without generating the key', () => {
  const group = new NodeGroup()
  group.ask(0, 'POST', 'sys/mounts/transit', { json: { type: 'transit' } })
  const token = createToken(group)
  group.catchUp()
  const request = group.request('POST', 'transit/keys/a', { token, json: { type: 'rsa-4096' } })
  writePolicy(group, OTHER)
  expect(judge(group, request)).toBe('other')
  writePolicy(group, 'path "transit/*" { capabilities = ["create", "update"] }')
  expect(judge(group, request)).toBe('lag')
})

const anyStep = fc.oneof(
  fc.record({ policy: fc.constantFrom(ALLOWING, OTHER) }),
  fc.record({ create: fc.constantFrom({}, { type: 'batch' }, { num_uses: 1 }, { policies: ['root'] }) }),
  fc.constantFrom({ revokes: true }, { catchesUp: true }),
)

test.each(['vault', 'openbao'] as const)(
  'on %s, lag is the cause unless the active node returns 403 too',
  (dialect) => {
    const causes = new Set<DenialCause>()
    const property = fc.property(fc.array(anyStep, { minLength: 2, maxLength: 6 }), (steps) => {
      const group = new NodeGroup({ config: withConfig({}, {}, { dialect }) })
      let token = createToken(group)
      for (const step of steps) {
        if ('policy' in step) writePolicy(group, step.policy)
        else if ('create' in step) token = createToken(group, step.create)
        else if ('revokes' in step) group.ask(0, 'POST', 'auth/token/revoke', { json: { token } })
        else group.catchUp()
      }
      for (const request of [
        group.request('GET', PREFLIGHT, { token }),
        readSecret(group, token),
        group.request('POST', 'secret/data/app', { token, json: { data: {} } }),
      ]) {
        const cause = judge(group, request)
        if (cause === null) continue
        causes.add(cause)
        expect(cause).toBe(group.send(0, request).reply.status === 403 ? 'other' : 'lag')
      }
    })
    fc.assert(property, { numRuns: leaveRunsToCi(60), examples: [[[{ policy: ALLOWING }]], [[{ policy: OTHER }]]] })
    expect([...causes].toSorted()).toEqual(['lag', 'other'])
  },
)
