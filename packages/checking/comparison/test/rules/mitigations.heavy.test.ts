/** Tests what a mitigation changes in a workload, and what its advice says about that workload. */

import { ROOT_WRITE } from '@fourtwelve/scenario'
import { describe, expect, it } from 'vitest'
import { listMitigations, parseMitigation } from '../../dist/mitigations/all-mitigations.js'
import { CHANGES } from '../../dist/mitigations/changes.js'
import { chooseBatchTtl } from '../../dist/mitigations/login-changes.js'
import { listNeeds, tryMitigation } from '../../dist/mitigations/mitigation.js'
import { routeToActive } from '../../dist/mitigations/platforms.js'
import { findRequirement } from '../../dist/mitigations/requirement.js'
import { hasStandbyReads } from '../../dist/mitigations/standby-reads.js'
import { clientResults } from '../../dist/recommending/known-clients.js'
import { writeBatchRoleSnippet } from '../../dist/snippets/batch-tokens.js'
import { SNIPPETS } from '../../dist/snippets/index.js'
import { describeCure, strandsClients } from '../../dist/workloads/kept-connections.js'
import { explainForwarding } from '../../dist/workloads/versions.js'
import {
  ACTIVE_ONLY,
  client,
  HANDING_WRITE,
  listPauses,
  LOGIN,
  logInAs,
  ofClients,
  ofJob,
  ON_N2,
  OPENBAO,
  READ,
  reader,
  RENEW,
  row,
  S,
  STICKY,
  WAITING_READ,
  withServer,
  withSituation,
  withStandbys,
  workload,
  writer,
} from './small-inputs.ts'

const apply = (name, scenario) => tryMitigation(parseMitigation(name), scenario)
const using = (program, rest) => ofJob([READ], { program }, rest)

it.each([
  ['by default', true, workload()],
  ['without standbys', false, workload(withStandbys(0))],
  ['on Vault Community', false, workload(withServer({ switches: { edition: 'community' } }))],
  ['with active-only', false, ofJob([READ], ACTIVE_ONLY)],
  ['with disable_performance_standby', false, apply('disable-performance-standby', workload())],
  ['if every request asks for forwarding', false, apply('unconditional-forward', workload())],
  ['if they forward requests without an index', false, apply('missing-header-forward', workload(OPENBAO))],
  ['if the client sends that index', true, apply('missing-header-forward+index-forward', workload(OPENBAO))],
])('standbys serve reads %s: %s', (_, expected, scenario) => {
  expect(hasStandbyReads(scenario)).toBe(expected)
})

it.each([
  ['kubernetes', null, { program: 'hvac' }, true],
  ['kubernetes', null, { program: 'other' }, true],
  ['kubernetes', null, { program: 'cli' }, false],
  ['kubernetes', null, { program: 'cli', mitigation: 'agent-retry' }, true],
  ['kubernetes', null, STICKY, false],
  ['aws', 'connection', {}, true],
  ['aws', 'request', {}, false],
  ['haproxy', null, {}, false],
])(
  'a step-down on %s with balancing %s strands an active-only client with %j: %s',
  (platform, balancing, rest, expected) => {
    expect(strandsClients(ofJob([READ], { ...ACTIVE_ONLY, ...rest }, withSituation({ platform, balancing })))).toBe(
      expected,
    )
  },
)

it('the cure for stranded clients names the load balancer and the setting of the dialect', () => {
  const [aws, kubernetes] = ['aws', 'kubernetes'].map((platform) => withSituation({ platform }))
  expect(describeCure(workload(aws))).toMatch(/NLB.*disable_performance_standby/)
  expect(describeCure(workload({ ...kubernetes, ...OPENBAO }))).toMatch(/Service.*set disable_standby_reads/)
  expect([workload(), using('cli', aws)].map(describeCure)).toEqual(['', ''])
})

it('a change of routing leaves named nodes alone', () => {
  expect(apply('sticky', ofClients(client([READ], ON_N2), writer())).clients).toMatchObject([ON_N2, STICKY])
  expect(apply('sticky', ofJob([READ], ON_N2)).reason).toContain('pass no load balancer')
})

it.each([
  ['proxy-retry', 'connection', STICKY, 'random'],
  ['proxy-retry', 'connection', ACTIVE_ONLY, 'active-only'],
  ['proxy-retry', null, STICKY, 'sticky'],
  ['agent-retry', 'connection', STICKY, 'sticky'],
])('%s with balancing %s turns %j into %s', (name, balancing, routing, kind) => {
  expect(apply(name, ofJob([READ], routing, withSituation({ balancing }))).clients[0].routing).toEqual({ kind })
})

it('a job sleeps only after its login, and not again after it has waited for a hand-over', () => {
  const scenario = ofClients(writer([LOGIN, { ...READ, pause: S }, HANDING_WRITE]), reader([LOGIN, WAITING_READ]))
  expect(apply('sleep', scenario).clients.map(listPauses)).toEqual([
    [0, 6 * S, 0],
    [0, 0],
  ])
})

it.each([
  ['is 10 minutes for a short job', [LOGIN], '10m'],
  ['covers a long job twice', [LOGIN, { ...READ, pause: 301 * S }], '20m'],
  ["never exceeds the role's", [logInAs('brief')], '30s'],
])('the TTL of a batch token %s', (_, flow, ttl) => {
  expect(chooseBatchTtl(ofJob(flow))).toBe(ttl)
})

it.each([
  [{ policies: 'a,b' }, { policies: ['a', 'b', 'create-child-tokens'] }],
  [
    { policies: 'a', token_policies: ['b'] },
    { policies: 'a', token_policies: ['b', 'create-child-tokens'] },
  ],
  [{}, { token_policies: ['create-child-tokens'] }],
])('child-batch adds its policy to the field of %j that Vault reads', (before, after) => {
  const given = { ...workload().given, users: [{ name: 'ci', fields: { password: 'pw', ...before } }] }
  expect(apply('child-batch', ofJob([LOGIN], {}, { given })).given.users[0].fields).toEqual({
    password: 'pw',
    ...after,
  })
})

it.each(['ci', 'CI'])("child-batch keeps a user's policies if `given` later updates another field of %s", (name) => {
  const update = {
    ...ROOT_WRITE,
    place: 'given.requests[0]',
    path: `auth/userpass/users/${name}`,
    body: { token_ttl: '1h' },
  }
  const { given } = workload()
  const changed = apply(
    'child-batch',
    ofJob([LOGIN, READ], {}, { given: { ...given, requests: [...given.requests, update] } }),
  )
  expect(changed.given.requests.at(-1)).toEqual(update)
})

it.each([
  ['child-batch', ['ci', 'create-child-tokens']],
  ['batch', ['ci']],
])('%s applies if `given` replaces the policies of a user by their own path', (name, policies) => {
  const update = {
    ...ROOT_WRITE,
    place: 'given.requests[0]',
    path: 'auth/userpass/users/ci/policies',
    body: { token_policies: ['ci'] },
  }
  const { given } = workload()
  const changed = apply(name, ofJob([LOGIN, READ], {}, { given: { ...given, requests: [...given.requests, update] } }))
  expect(changed.given.requests.at(-1).body).toEqual({ token_policies: policies })
})

describe("the writer's index", () => {
  const handOver = (program, rest) =>
    workload({ clients: [writer(), reader([READ, WAITING_READ])].map((one) => ({ ...one, program })), ...rest })

  it('is sent from the wait on, with retries on Vault and with forwarding on OpenBao', () => {
    expect(apply('writers-index', handOver('hvac')).clients).toMatchObject([
      { flow: [{ save: [{ name: 'index of done' }], index: [] }] },
      { mitigation: 'hvac-retry-5', flow: [{ index: [] }, { index: ['index of done'] }] },
    ])
    expect(apply('writers-index', handOver('hvac', OPENBAO)).clients[1]).toMatchObject({
      mitigation: 'none',
      flow: [{}, { inconsistent: ['forward-active-node'] }],
    })
  })

  it('comes from events for the Secrets Operator, and so only on Vault', () => {
    const { instructions, apply: change } = CHANGES['writers-index']
    expect(instructions(handOver('operator'))).toContain('instantUpdates')
    expect(instructions(handOver('go'))).toContain('retry a 412')
    expect(change(handOver('operator', OPENBAO)).reason).toContain('events')
  })
})

it('a change for each client names the programs that it cannot change', () => {
  const { cost } = CHANGES['retry-per-client']
  expect(cost(using('gitlab'))).toContain('GitLab')
  expect(cost(using('hvac'))).toBe('')
})

it.each([
  ['batch+hvac-read-your-writes', using('hvac'), using('go')],
  ['retry-per-client', using('spring'), using('go')],
  ['longer-wait', ofJob([READ], { mitigation: 'bao-await' }, OPENBAO), workload(OPENBAO)],
])('%s is compared only for clients that it suits', (name, ...scenarios) => {
  expect(scenarios.map((scenario) => listMitigations(scenario).some((one) => one.name === name))).toEqual([true, false])
})

describe('the oldest version for a result', () => {
  const RETRIES = { mitigation: 'go' }
  const HANDED_TOKEN = { ...reader([{ ...WAITING_READ, token: RENEW.token }]), ...RETRIES }

  it.each([
    ['retries with a new token', '1.10', ofJob([LOGIN], RETRIES)],
    ['retries with a handed token', '1.10', ofClients(writer([{ ...LOGIN, handOver: 'done' }]), HANDED_TOKEN)],
    ['forwarding of new tokens', '1.10', apply('new-token-forwarding', ofJob([LOGIN]))],
    ['an index', '1.7', ofJob([READ], { mitigation: 'read-your-writes' })],
    ['a header that asks for forwarding', '1.7', ofJob([{ ...READ, forward: true }])],
    ['a new token without retries', null, ofJob([LOGIN])],
    ['retries with a batch token', null, ofJob([logInAs('batch'), { ...READ, token: RENEW.token }], RETRIES)],
    ['retries with an old token', null, ofClients(writer(), { ...reader(), ...RETRIES })],
    ['the active node', null, ofJob([LOGIN], { ...RETRIES, ...ACTIVE_ONLY })],
  ])('that relies on %s is %s', (_, version, scenario) => {
    expect(findRequirement(parseMitigation('none'), scenario)).toBe(version && `Vault Enterprise ${version} or later`)
  })

  it.each([
    ['go', 'token-index'],
    ['retry-per-client', 'token-index'],
    ['read-your-writes', 'index'],
    ['unconditional-forward', 'index'],
  ])('of %s has the feature %s', (name, feature) => {
    expect(listNeeds(parseMitigation(name), workload())).toEqual([feature])
  })
})

it('standbys forward every request on Vault Community, but not on Vault Enterprise', () => {
  expect(explainForwarding(workload(withServer({ switches: { edition: 'community' } })))).toContain(
    'before you move to Vault Enterprise',
  )
  expect(explainForwarding(workload())).toBeNull()
})

it.each(['jwt', 'oidc'])('the snippet for batch tokens writes back a whole %s role, in its namespace', (type) => {
  const { text, where, tested } = writeBatchRoleSnippet({ type, mount: 'ci', role: 'app', namespace: 'team' }, '10m')
  expect(text).toContain('vault write -ns="$ns" "$role" -')
  expect(where).toContain('change the role')
  expect(tested).toContain('the namespace on fourtwelve serve only')
})

it('the route to the active node fits TLS passthrough, and a Service that exists', () => {
  const listCode = (situation) => routeToActive(workload(withSituation(situation))).code
  expect(listCode({ balancing: 'connection' })).toEqual([SNIPPETS.activeOnlyPassthrough])
  expect(listCode({ platform: 'kubernetes' })).toContain(SNIPPETS.helmActiveService)
  expect(listCode({ platform: 'kubernetes', activeAddress: 'https://vault' })).not.toContain(SNIPPETS.helmActiveService)
})

it('on OpenBao, a built-in login without a request for the KV version says nothing about the CLI', () => {
  const hasCli = (flow, rest) =>
    clientResults([row('none'), row('go-retry-5')], ofJob(flow, {}, rest)).some((one) => /CLI/.test(one.client))
  expect(hasCli([LOGIN], { ...OPENBAO, isBuiltIn: true })).toBe(false)
  expect(hasCli([READ], { ...OPENBAO, isBuiltIn: true })).toBe(true)
  expect(hasCli([LOGIN], OPENBAO)).toBe(true)
  expect(hasCli([LOGIN], { isBuiltIn: true })).toBe(true)
})
