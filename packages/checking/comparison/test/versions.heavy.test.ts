/** The advice fits the version and the edition of the servers. */

import { findRequirement, parseMitigation, tryMitigation } from '@fourtwelve/comparison'
import { expect, test } from 'vitest'
import { compare, load } from './run-comparison.ts'

const bao = (version?: string) => ({ dialect: 'openbao', ...(version && { 'server.version': `"${version}"` }) })
const vault = (version: string) => ({ 'server.version': `"${version}"` })
const COMMUNITY = { 'server.switches.edition': 'community' }

test.each([
  ['index-forward', bao('2.6.2'), 'it needs OpenBao 2.7 or later, not OpenBao 2.6.2'],
  ['go-strong+longer-wait', bao('v2.6'), 'it needs OpenBao 2.7 or later, not OpenBao v2.6'],
  ['missing-header-forward', bao('2.5.0'), 'it needs OpenBao 2.7 or later, not OpenBao 2.5.0'],
  ['disable-standby-reads', bao('2.4.4'), 'it needs OpenBao 2.5 or later, not OpenBao 2.4.4'],
  ['new-token-forwarding', vault('1.9.4+ent'), 'it needs Vault Enterprise 1.10 or later, not Vault 1.9.4+ent'],
  ['go', vault('1.9.4+ent'), 'it needs Vault Enterprise 1.10 or later, not Vault 1.9.4+ent'],
  ['agent-retry', vault('1.6.7+ent'), 'it needs Vault Enterprise 1.7 or later, not Vault 1.6.7+ent'],
  ['new-token-forwarding', COMMUNITY, 'it needs Vault Enterprise, not Vault Community'],
  ['index-forward', vault('1.6.7+ent'), 'it is for OpenBao: add --dialect openbao'],
  ['index-forward', bao('2.7.0-beta1'), undefined],
  ['index-forward', bao('2.10.0'), undefined],
  ['disable-standby-reads', bao('2.6.2'), undefined],
  ['read-your-writes', vault('1.9.4+ent'), undefined],
  ['new-token-forwarding', vault('2.0.1+ent'), undefined],
])('%s with %j is refused because %s', (name, flags, reason) => {
  expect(tryMitigation(parseMitigation(name), load('write-and-read', flags)).reason).toBe(reason)
})

test.each([
  ['index-forward', bao(), 'OpenBao 2.7 or later'],
  ['index-forward', bao('1.18.5'), 'OpenBao 2.7 or later'],
  ['index-forward', bao('2.0.1+ent'), 'OpenBao 2.7 or later'],
  ['index-forward', bao('2.7.2'), null],
  ['batch+read-your-writes', {}, 'Vault Enterprise 1.7 or later'],
  ['go+new-token-forwarding', {}, 'Vault Enterprise 1.10 or later'],
  ['active-only', {}, null],
])('%s with %j states that it needs %s', (name, flags, requirement) => {
  expect(findRequirement(parseMitigation(name), load('write-and-read', flags))).toBe(requirement)
})

test("Terraform's index protects it only where OpenBao returns one, and old standbys serve no reads", async () => {
  const judge = async (version: string) => {
    const flags = { ...bao(version), client: 'terraform', lag: '100ms', duration: '2s', only: 'none' }
    return (await compare('write-and-read', flags)).verdict
  }
  expect([await judge('2.7.2'), await judge('2.6.2'), await judge('2.4.4')]).toEqual(['safe', 'not-enough', 'safe'])
})

test.each([
  ['1.9.4+ent', { consistent_tokens: 'off', consul_index_check: 'off' }],
  ['1.10.4+ent', { consistent_tokens: 'on', consul_index_check: 'on' }],
  ['1.10.5+ent', { consistent_tokens: 'on', consul_index_check: 'off' }],
])('Vault %s is simulated with %j', (version, switches) => {
  expect(load('job', vault(version)).server.switches).toMatchObject(switches)
})

test('disable_standby_reads comes with a warning for the versions that lose it among several files', () => {
  const [{ cost }] = parseMitigation('disable-standby-reads').changes
  const costs = [bao(), bao('2.6.2'), bao('2.7.0')].map((flags) => cost(load('job', flags)))
  expect(costs.map((text) => text.includes('more than one configuration file'))).toEqual([true, true, false])
})

test('HCP does not run OpenBao', () => {
  expect(() => load('job', { dialect: 'openbao', platform: 'hcp' })).toThrow('HCP runs Vault, not OpenBao')
})

test("the Secrets Operator gets the writer's index only from the events of Vault Enterprise 1.20", () => {
  const mitigation = parseMitigation('writers-index')
  const operator = (flags = {}) => load('hand-over', { client: 'operator', ...flags })
  expect(findRequirement(mitigation, load('hand-over'))).toBe('Vault Enterprise 1.7 or later')
  expect(findRequirement(mitigation, operator())).toBe('Vault Enterprise 1.20 or later')
  expect(tryMitigation(mitigation, operator(vault('1.19.5+ent'))).reason).toBe(
    'it needs Vault Enterprise 1.20 or later, not Vault 1.19.5+ent',
  )
  expect(tryMitigation(mitigation, operator(vault('1.20.0+ent'))).reason).toBeUndefined()
  expect(tryMitigation(mitigation, operator(bao())).reason).toMatch(/needs the events of Vault Enterprise/)
})

test.each([
  ['none', 'write-and-read', { dialect: 'openbao', client: 'terraform' }, 'OpenBao 2.7 or later'],
  ['none', 'write-and-read', { dialect: 'openbao', client: 'terraform', 'server.version': '2.7.2' }, null],
  ['none', 'job', { client: 'terraform' }, 'Vault Enterprise 1.7 or later'],
  ['none', 'jwt', { client: 'go' }, 'Vault Enterprise 1.10 or later'],
  ['none', 'jwt', { 'server.replication.allow_forwarding_via_token': 'new_token' }, 'Vault Enterprise 1.10 or later'],
  ['none', 'jwt', { client: 'hvac' }, null],
  ['batch', 'jwt', { client: 'go' }, null],
  ['active-only', 'job', { client: 'terraform' }, null],
])('names the version that the present setup relies on: %s, %s, %j', (name, flow, flags, requirement) => {
  expect(findRequirement(parseMitigation(name), load(flow, flags))).toBe(requirement)
})
