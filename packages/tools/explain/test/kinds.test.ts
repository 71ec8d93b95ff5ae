/** Leases, seals, the tasks of a server, and the outputs of commands. */

import { expect, it } from 'vitest'
import { explain, formatExplanation, isEmpty } from '../dist/index.js'

const words = (text: string): string => formatExplanation(explain(text), (title) => title)
const cli = (status: number, message: string): string =>
  `URL: PUT https://v/v1/auth/token/renew-self\nCode: ${status}. Errors:\n\n* ${message}\n`
const absent = (resource: string, provider: string): string =>
  `When applying changes to ${resource}, provider "${provider}" produced an\nunexpected new value: it was present, but now absent.`

it.each([
  [cli(400, 'lease expired'), 'lease-expired'],
  ['VaultException: Cannot renew lease: Status 400 Bad Request lease expired', 'lease-expired'],
  [cli(400, 'vault request paths must be canonical and not relative'), 'path-not-canonical'],
  ['Error: Precondition Failed', 'index-not-present'],
  ['Error: Precondition Failed\n    at read (/app/client.js:1:2)', 'index-not-present'],
  ['Error: Precondition Failed Vault', 'index-not-present'],
  ['Error: Precondition Failed https://vault.example.com:8200/v1/secret/data/app', 'index-not-present'],
  ['Error: Precondition failed: the list is empty', ''],
  ['etcdserver: lease expired', '?other'],
  [cli(400, 'invalid lease ID'), 'no-lease-to-renew'],
  [cli(400, 'lease not found or lease is not renewable'), 'no-lease-to-renew'],
  [cli(400, 'lease is not renewable'), 'not-renewable'],
  [cli(500, 'past the max TTL, cannot renew'), 'past-max-ttl'],
  [cli(400, "policies on role 'a' have changed, cannot renew"), 'policies-changed'],
  ['Unable to connect to the server: i/o timeout\nvault', '?other'],
  ['vault failed with my_agent.hcl\nstatus 412', 'index-not-present'],
  ['[WARN]  storage migration check error: error="dial tcp 10.0.0.1:8500: connection refused"', 'server-call-failed'],
  ['[INFO]  storage.raft: election won: tally=2', 'election-won'],
  [cli(400, 'token not found'), 'token-not-found'],
  [
    'WARNING! The following warnings were returned from Vault:\n\n  * No token found with this accessor',
    'nothing-revoked',
  ],
  ['Vault token not found in the environment', ''],
  [cli(500, 'node not active but active node not found'), 'no-active-node'],
  [cli(400, 'Vault is not initialized'), 'not-initialized'],
  ['Vault is not initialized or is sealed', 'not-ready'],
  ['msg="checking if vault is sealed..."', ''],
  ['[WARN] failed to unseal core: error="stored unseal keys are supported, but none were found"', 'not-initialized'],
  ['[ERROR] expiration: failed to revoke lease: error="cannot write to readonly storage"', 'background-write'],
  ['[ERROR] expiration: failed to revoke lease: error="no handler for route a/b"', 'revocation-failed'],
  ['[ERROR] rollback: error rolling back: error="no handler for route a/b"', '?server-log'],
  ['[ERROR] replication: error in WAL stream: error="context deadline exceeded"', 'wal-stream-broken'],
  ["curl -w '%{http_code}' https://n2:8200/v1/a\n307 https://n1:8200/v1/a", 'redirect'],
  ['hvac.exceptions.InternalServerError: {"message":"Oops"}, on get https://vault/v1/a', '?other'],
  ['GET https://vault/v1/a\nHTTP/2 403\n\n{"message":"Forbidden"}', '?other'],
  ['{"message":"vault returned 412"}', 'index-not-present'],
  [absent('module.vault.acme_site.a', 'acme'), '?other'],
  [absent('vault_policy.a', 'vault'), 'terraform-absent'],
  ['Error: failed with status code 429\n\n  with acme_site.a,', '?other'],
])('reads %j', (text, names) => {
  const { errors, unrecognized } = explain(text)
  expect([...errors.map(({ name }) => name), ...unrecognized.map(({ source }) => `?${source}`)].join(' ')).toBe(names)
})

it('ends a message before a stack trace', () => {
  const text = 'VaultException: Status 400: the moon is full\n\tat org.a.B.c(B.java:63)'
  expect(explain(text).unrecognized).toMatchObject([{ message: 'the moon is full' }])
})

it.each(['stopping active operation', 'the moon is full'])('shows %j before routine lines', (line) => {
  const text = `[INFO] core: acquired lock, enabling active operation\n[WARN] core: ${line}`
  expect(words(text)).toMatch(new RegExp(`${line}[^]*This is not an error`))
})

it.each([
  ['Sealed: false\nHigh-Availability Enabled: true\n\tMode: standby\n\tLeader: <none>', /knows no active node/],
  ['Sealed: false\nHigh-Availability Enabled: false', /without high availability/],
  [
    'Node  Address  State  Voter\na  a:8201  leader  true\nb  b:8201  follower  true\nc  c:8201  follower  false',
    /2 voters\. A write or an election needs 2, so 0 may fail[^]*1 non-voter/,
  ],
  ['Healthy:   false\nFailure Tolerance:   0\n Last Index:  90\n Last Index:  70', /not healthy[^]*is 0[^]*up to 20/],
  ['{"servers":[{"leader":true,"protocol_version":"3","voter":true}]}', /1 voter\./],
  ['Host Name  API Address  Cluster Address  Active Node', /not the lag/],
  ['creation_ttl  0s\nexpire_time  <nil>\nnum_uses  0\nrenewable  false\nttl  0s', /never expires/],
  [
    '{"renewable":false,"data":{"creation_ttl":60,"explicit_max_ttl":0,"num_uses":2,"renewable":true,"ttl":7}}',
    /TTL of 7s left[^]*can be renewed[^]*with 2 left/,
  ],
  ['mode  secondary\nstate  merkle-sync', /is behind/],
])('reads the output %j', (text, expected) => {
  expect(words(text)).toMatch(expected)
  expect(isEmpty(explain(text))).toBe(false)
})

const health = (query: string, rest: string): string => `GET https://vault/v1/sys/health${query}\nHTTP/1.1 ${rest}`

it.each([
  [health('', '503'), 'sealed-health'],
  [health('?sealedcode=503&standbycode=200', '503'), 'sealed-health'],
  [health('?sealedcode=299', '503'), 'unavailable'],
  [health('?standbycode=503', '503'), 'unavailable'],
  [health('', '503\nserver: envoy'), 'unavailable'],
  [health('', '503\n\n<html><title>503 Service Unavailable</title></html>'), 'proxy-unavailable'],
  ['vault.token: renewer returned (maybe the lease expired)', 'renewal-ended'],
  ['vault: no answer, perhaps the lease expired', '?vault'],
  ['Error: the moon is full\n  at handleVaultResponse (a.js:1:2) {\n response: { statusCode: 500 }', '?vault'],
  ['Error: permission denied\n  at handleVaultResponse (a.js:1:2)', 'permission-denied'],
  ['Code: 400. Errors:\n\n* must provide either password or password_hash', 'object-missing'],
  ['Code: 500. Errors:\n\n* cannot write to storage during setup', 'storage-in-setup'],
  [
    'failed to create identity group "a", reason=group already exists with path="/identity/group/name/a"',
    'terraform-group-exists',
  ],
  ['no policy from vault: 301: something broke', 'moved-permanently'],
  ['no policy from vault: 307: something broke', 'redirect'],
  ['[ERROR] expiration: shutting down, not attempting further revocation of lease: a', 'expiration-stopped'],
  ['incomplete snapshot, unable to read SHA256SUMS.sealed file', 'incomplete-snapshot'],
  ['nomad: apply failed: leadership lost while committing log', '?other'],
  ['[ERROR] core: failed to write: error="leadership lost while committing log"', 'leadership-lost'],
])('takes into account which program has printed %j', (text, names) => {
  const { errors, unrecognized } = explain(text)
  expect([...errors.map(({ name }) => name), ...unrecognized.map(({ source }) => `?${source}`)].join(' ')).toBe(names)
})

const leader = (asked: string): string =>
  `curl https://${asked}:8200/v1/sys/leader\n{"is_self":false,"leader_address":"https://a:8200"}`
const server = (healthy: boolean, index: number): string =>
  `{"healthy":${healthy},"last_contact":"1s","last_index":${index},"last_term":3}`

it.each([
  ['vault: status 500\nsomething odd', /no message that explain knows[^]*from the status alone/],
  ['renewer returned (maybe the lease expired)', /client's own guess/],
  [leader('a'), /names the address that you asked[^]*load balancer/],
  [leader('b'), /Status of a standby\n.*429/],
  [`{"a":${server(true, 90)},"b":${server(false, 70)}}`, /not healthy[^]*up to 20/],
  [cli(400, 'missing client token'), /Lag\? +No/],
  ['PUT https://v/v1/auth/k8s/login\n{"errors":["missing client token"]}', /Lag\? +Possibly/],
  [cli(403, 'permission denied'), /cause:\n {2}- It has expired/],
])('says what can and cannot be concluded from %j', (text, expected) => {
  expect(words(text)).toMatch(expected)
})

it('shortens a secret whose only digit is its first character', () => {
  expect(words(cli(500, `odd 0${'a'.repeat(23)}`))).toContain('odd 0aaa…')
})
