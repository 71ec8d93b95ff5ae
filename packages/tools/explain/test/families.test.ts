/** The families of errors around Raft and failovers, and known words that stand beside unknown ones. */

import { expect, it } from 'vitest'
import { explain, formatExplanation } from '../dist/index.js'

const words = (text: string): string => formatExplanation(explain(text), (title) => title)
const cli = (status: number, message: string): string =>
  `Error making API request.\n\nURL: PUT https://v/v1/secret/a\nCode: ${status}. Errors:\n\n${message}\n`

function summarize(text: string): string {
  const { errors, unrecognized } = explain(text)
  return [...errors.map(({ name }) => name), ...unrecognized.map(({ source }) => `?${source}`)].join(' ')
}

it.each([
  ['{"errors":["node was removed from a HA cluster"]}', 'node-removed'],
  [cli(500, '* node has been removed from the HA cluster. All vault data'), 'node-removed'],
  ['No raft cluster configuration found', 'empty-answer'],
  [cli(500, '* raft storage autopilot is not initialized'), 'autopilot-not-running'],
  [cli(400, '* failed to taint entry in mounts table'), 'mount-not-tainted'],
  [cli(400, '* Path disabled in replication DR secondary mode'), 'dr-secondary'],
  [cli(400, '* could not verify hash file, possibly the snapshot'), 'snapshot-refused'],
  ['consul snapshot restore: failed to read snapshot file: EOF', '?other'],
  ['Error initializing storage of type raft: failed to create fsm: timeout', 'storage-not-opened'],
  ['Error reading secret/a: redirect would cause protocol downgrade', 'redirect-downgrade'],
  ['Get "https://v:8200/v1/a": http: server gave HTTP response to HTTPS client', 'wrong-scheme'],
  ['nil response from pre-flight request', 'empty-answer'],
  [cli(500, '* operation could not be completed as storage is read-only'), 'readonly-storage'],
  ['Error unsealing: context deadline exceeded', 'unseal-timed-out'],
  ['Error parsing Seal configuration: dial tcp 10.0.0.1:8200: connection refused', 'seal-failed'],
  ['[WARN] (vault_token) lease duration is 0, setting to 5m', 'no-lease-duration'],
  ['{"status":"OUT_OF_SERVICE","state":"Vault in standby"}', 'standby-reported'],
  ['[ERROR] core: shutting down', 'shutting-down'],
  ['[INFO] core: shutting down forwarding rpc listeners', ''],
  ['[ERROR] core: unlocking HA lock failed: error="node is not the leader"', 'lock-not-released'],
  ['[WARN] service_registration.consul: check unable to talk with Consul backend', 'registration-failed'],
  ['[INFO] core: vault is unsealed\n[WARN] core: the moon is full', '?server-log'],
])('knows the family of %j', (text, names) => {
  expect(summarize(text)).toBe(names)
})

const READ_ONLY = '[WARN] core: error rotating OIDC keys: err="cannot write to readonly storage"'

it.each([
  [`${READ_ONLY}\npanic: the moon is full`, 'background-write ?other-line'],
  [`level=error msg="the moon is full"\nlevel=error msg="Vault is sealed"`, 'sealed ?other-line'],
  [`[ERROR] client.vault: renewal failed\nerror=\n| ${cli(400, '* lease expired')}`, 'lease-expired'],
  [cli(500, '* 2 errors occurred:\n\t* the moon is full\n\t* Vault is sealed'), 'sealed ?vault'],
  [cli(403, '* 2 errors occurred:\n\t* permission denied\n\t* invalid token'), 'invalid-token'],
  [`Unexpected response code: 500 (provider: ${cli(412, '* required index state not present')})`, 'index-not-present'],
  [cli(500, 'the moon is full'), '?vault'],
  [cli(403, '- permission denied'), 'permission-denied'],
  ['vault-sync: dial tcp 10.0.0.1:5432: connect: connection refused', '?other'],
  ['vault-sync: Get "https://10.0.0.1/api/v1/pods": i/o timeout', '?other'],
  [
    'Get "https://gw/vault/v1/secret/data/app": dial tcp 10.0.0.1:443: connect: connection refused',
    'connection-refused',
  ],
  [
    'Get "http://127.0.0.1:8200/n1/v1/kv/app": dial tcp 127.0.0.1:8200: connect: connection refused',
    'connection-refused',
  ],
  ['Get "https://gw/a/v1/sys/health": dial tcp 10.0.0.1:443: connect: connection refused', 'connection-refused'],
])('lets no known words hide the rest of %j', (text, names) => {
  expect(summarize(text)).toBe(names)
})

it('quotes no control character', () => {
  expect(explain('[ERROR] core: failed to acquire lock: error="a\u0007b"').errors).toMatchObject([{ reasons: ['a b'] }])
})

it('quotes the reason that the log gives, once and without its secrets', () => {
  const line = (port: number): string =>
    `[ERROR] core: failed to acquire lock: error="postgres://me:sesame@db:${port} is full" retry=2s\n`
  const [error] = explain(line(1) + line(2)).errors
  expect(error?.reasons).toEqual([expect.stringMatching(/^postgres:.*db:1 is full$/)])
  expect(words(line(1))).not.toContain('sesame')
})

it.each([
  ['[ERROR] core: a: error="please forward to the active node"', /not show whether a client[^]*harmless/],
  [cli(404, '* no handler for route "a/b"'), /\n {2}- Usually the engine or auth method is not enabled/],
  ['No value found at secret/a', /second\s+redirect/],
  [cli(403, '* permission denied').replace('secret/a', 'auth/approle/login'), /only\s+one\s+OpenBao\s+standby/],
  ['Removed From Cluster: true', /^Status of a node that was removed/],
  ['vault-active=false,vault-perf-standby=false', /^Output of [^\n]*\n {2}No pod [^\n]*\n[^\n]*out of date[^\n]*$/],
  ['{"known_secondaries":["a"],"secondaries":[{"connection_status":"disconnected"}]}', /gets no new writes/],
  ['vault: failed to elect a leader', /Lag\? +Unlikely/],
])('says no more than %j shows', (text, expected) => {
  expect(words(text)).toMatch(expected)
})

it('finds the active pod far from the first one', () => {
  expect(words(`vault-active: "false"\n${'image: vault\n'.repeat(2_000)}vault-active: "true"`)).toContain('A pod in')
})
