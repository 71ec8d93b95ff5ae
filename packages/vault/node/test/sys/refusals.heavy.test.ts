/** Requests to `sys/` that a node refuses, with the status and the error of each. */

import { describe } from 'vitest'
import { oneNode } from '../one-node.ts'
import { listed, succeed, testRefusals } from '../tables.ts'

const KV = { type: 'kv' }

describe('mounts', () => {
  const node = oneNode()
  succeed(node, 'sys/auth/userpass', { type: 'userpass' })
  succeed(node, 'sys/auth/jwt', { type: 'jwt' })
  const [mount, tune, tuneAuth] = ['sys/mounts/new', 'sys/mounts/secret/tune', 'sys/auth/userpass/tune']
  const badDuration = 'time: invalid duration "x"'
  const badLockout = 'unable to convert given user lockout config information'
  const badThreshold = 'unable to parse user lockout threshold: strconv.ParseUint: parsing'
  // prettier-ignore
  testRefusals(node, [
    [mount, {}, 400, 'backend type must be specified as a string'],
    [mount, { type: 'none' }, 400, 'plugin not found in the catalog: none'],
    [mount, { type: 'cubbyhole' }, 400, 'mount type of "cubbyhole" is not mountable'],
    [mount, { type: 'transit', options: { version: '2' } }, 400, 'secrets engine "transit" does not allow setting a version'],
    [mount, { ...KV, options: { version: '3' } }, 400, 'nil backend of type "kv" returned from factory'],
    [mount, { ...KV, config: { max_lease_ttl: [] } }, 400, 'unable to convert given mount config information'],
    [mount, { ...KV, config: { force_no_cache: 'x' } }, 400, 'unable to convert given mount config information'],
    [mount, { ...KV, config: { audit_non_hmac_request_keys: [{}] } }, 400, 'unable to convert given mount config information'],
    [mount, { ...KV, config: { default_lease_ttl: 'x' } }, 400, `unable to parse default TTL of x: ${badDuration}`],
    [mount, { ...KV, config: { max_lease_ttl: 'x' } }, 400, `unable to parse max TTL of x: ${badDuration}`],
    [mount, { ...KV, config: { default_lease_ttl: '61', max_lease_ttl: '60' } }, 400, 'given default lease TTL greater than given max lease TTL'],
    [mount, { ...KV, config: { default_lease_ttl: '769h' } }, 400, 'given default lease TTL greater than system max lease TTL of 2764800'],
    [mount, { ...KV, config: { listing_visibility: 'x' } }, 400, 'invalid listing_visibility x'],
    ['sys/mounts/identity/a', KV, 400, 'cannot mount "identity/a/"'],
    ['sys/mounts/secret/a', KV, 400, 'path is already in use at secret/'],
    ['sys/auth/new', { type: 'token' }, 400, 'token credential backend cannot be instantiated'],
    ['sys/auth/new', { type: 'userpass', options: { version: '2' } }, 400, 'auth method "userpass" does not allow setting a version'],
    ['sys/auth/new', { type: 'userpass', config: { max_lease_ttl: {} } }, 400, 'unable to convert given auth config information'],
    ['sys/auth/new', { type: 'userpass', config: { token_type: 'x' } }, 400, "invalid value for 'token_type'"],
    ['GET sys/mounts/none', {}, 400, 'No secret engine mount at none/'],
    ['GET sys/auth/none', {}, 400, 'No auth engine at none/'],
    ['DELETE sys/mounts/cubbyhole', {}, 400, 'cannot unmount "cubbyhole/"'],
    ['DELETE sys/auth/token', {}, 400, 'token credential backend cannot be disabled'],

    ['GET sys/mounts/none/tune', {}, 400, 'cannot fetch sysview for path "none/"'],
    ['sys/mounts/none/tune', {}, 400, 'tune of path "none/" failed: no mount entry found'],
    ['sys/mounts/cubbyhole/tune', {}, 400, 'cannot tune "cubbyhole/"'],
    [tune, { default_lease_ttl: 'x' }, 400, badDuration],
    [tune, { max_lease_ttl: 'x' }, 400, badDuration],
    [tune, { default_lease_ttl: '61', max_lease_ttl: '60' }, 400, 'backend max lease TTL of 60 would be less than backend default lease TTL of 61'],
    [tune, { listing_visibility: 'x' }, 400, 'invalid listing_visibility x'],
    [tune, { plugin_version: 'x' }, 400, 'version "x" is not a valid semantic version: Malformed version: x'],
    [tune, { token_type: 'batch' }, 400, "'token_type' can only be modified on auth mounts"],
    [tune, { options: { version: 'x' } }, 400, `unable to parse options: strconv.ParseInt: parsing "x": invalid syntax`],
    [tune, { options: { version: '0x2' } }, 400, `unable to parse options: strconv.ParseInt: parsing "0x2": invalid syntax`],
    [tune, { options: { version: '' } }, 400, 'invalid version provided: 0'],
    [tune, { options: { version: '3' } }, 400, 'invalid version provided: 3'],
    [tune, { options: { version: '1' } }, 400, 'cannot downgrade mount from version 2'],
    ['sys/auth/token/tune', { token_type: 'batch' }, 400, "'token_type' cannot be set for 'token' or 'ns_token' auth mounts"],
    [tuneAuth, { token_type: 'x' }, 400, "invalid value for 'token_type'"],
    [tuneAuth, { user_lockout_config: { lockout_threshold: [] } }, 400, badLockout],
    [tuneAuth, { user_lockout_config: { lockout_disable: 'x' } }, 400, badLockout],
    [tuneAuth, { user_lockout_config: { lockout_threshold: 'x' } }, 500, listed(`${badThreshold} "x": invalid syntax`)],
    [tuneAuth, { user_lockout_config: { lockout_threshold: '9'.repeat(20) } }, 500, listed(`${badThreshold} "${'9'.repeat(20)}": value out of range`)],
    [tuneAuth, { user_lockout_config: { lockout_duration: 'x' } }, 400, badDuration],
    [tuneAuth, { user_lockout_config: { lockout_counter_reset_duration: 'x' } }, 400, badDuration],
    ['sys/auth/jwt/tune', { user_lockout_config: { lockout_threshold: '1' } }, 400, 'tuning of user lockout configuration for auth type "jwt" not allowed'],

    ['sys/remount', { from: 'secret' }, 400, "both 'from' and 'to' path must be specified as a string"],
    ['sys/remount', { from: 'secret ', to: 'a' }, 400, "'from' path cannot contain trailing whitespace"],
    ['sys/remount', { from: 'secret', to: 'a ' }, 400, "'to' path cannot contain trailing whitespace"],
    ['sys/remount', { from: 'secret', to: 'a//b' }, 400, "invalid destination mount: path 'a//b/' does not match cleaned path 'a/b/'"],
    ['sys/remount', { from: 'none', to: 'a' }, 400, 'no matching mount at "none/"'],
    ['sys/remount', { from: 'cubbyhole', to: 'a' }, 400, 'cannot remount "cubbyhole/"'],
    ['sys/remount', { from: 'secret', to: 'sys/a' }, 400, 'cannot remount to destination sys/a/'],
    ['sys/remount', { from: 'auth/jwt', to: 'a' }, 400, 'cannot remount auth mount to non-auth mount "a/"'],
    ['sys/remount', { from: 'auth/token', to: 'auth/a' }, 400, 'cannot remount "auth/token/"'],
    ['sys/remount', { from: 'auth/jwt', to: 'auth/token' }, 400, 'cannot remount to destination "auth/token/"'],
    ['sys/remount', { from: 'auth/jwt', to: 'auth/userpass' }, 400, 'path already in use at "auth/userpass/"'],
    ['GET sys/remount/status/none', {}, 404],
  ])
})

describe('policies, leases, quotas and audit devices', () => {
  const node = oneNode()
  succeed(node, 'sys/quotas/rate-limit/kv', { path: 'secret', rate: 1000 })
  const quota = 'sys/quotas/rate-limit/new'
  const file = (options: Record<string, string>) => ({ type: 'file', options: { file_path: 'stdout', ...options } })
  const invalid = (why: string): string => `unable to create new audit backend: ${why}: invalid configuration`
  // prettier-ignore
  testRefusals(node, [
    ['sys/policies/acl/new', {}, 400, "'policy' parameter not supplied or empty"],
    ['sys/policies/acl/root', { policy: '# none' }, 400, 'cannot update "root" policy'],
    ['sys/policies/acl/new', { policy: 'path "a" { max_wrapping_ttl = "x" }' }, 400, `failed to parse policy: error parsing max_wrapping_ttl: time: invalid duration "x"`],
    ['DELETE sys/policies/acl/root', {}, 400, 'cannot delete "root" policy'],
    ['DELETE sys/policy/default', {}, 400, 'cannot delete default policy'],

    ['sys/leases/lookup', {}, 400, 'lease_id must be specified'],
    ['sys/leases/lookup', { lease_id: 'none' }, 400, 'invalid lease'],
    ['sys/leases/renew', {}, 400, 'lease_id must be specified'],
    ['sys/leases/renew/none', {}, 400, 'lease not found'],
    ['sys/leases/revoke', {}, 400, 'lease_id must be specified'],
    ['GET sys/leases/count', {}, 404],

    [quota, { rate: 0 }, 400, "'rate' is invalid"],
    [quota, { rate: 1, path: 'none' }, 400, 'invalid mount path "none/"'],
    [quota, { rate: 1, inheritable: false }, 400, 'all global quotas must be inheritable'],
    [quota, { rate: 1, path: 'cubbyhole', inheritable: true }, 400, 'only namespace quotas can be configured as inheritable'],
    [quota, { rate: 1, path: 'secret/' }, 400, 'quota rule with similar properties exists under the name "kv"'],
    [`GET ${quota}`, {}, 404],

    ['sys/audit/new', { type: 'none' }, 400, 'unknown backend type: "none": invalid configuration'],
    ['sys/audit/new', { type: 'file' }, 400, invalid('"file_path" is required')],
    ['sys/audit/new', file({ file_path: ' ' }), 400, invalid('file path is required')],
    ['sys/audit/new', file({ format: 'xml' }), 400, invalid('unsupported "format"')],
    ['sys/audit/new', file({ log_raw: 'x' }), 400, invalid('unable to parse "log_raw"')],
    ['sys/audit-hash/none', {}, 400, 'the "input" parameter is empty'],
    ['sys/audit-hash/none', { input: 'a' }, 400, 'unknown audit backend "none/"'],
    ['GET sys/config/auditing/request-headers/none', {}, 400, 'Could not find header in config'],

    ['sys/rotate/config', { interval: '23h' }, 400, 'interval must be greater or equal to 24h0m0s'],
    ['sys/rotate/config', { max_operations: 999_999 }, 400, 'max_operations must be in the range [1000000,3865470566]'],
    ['sys/rotate/config', { max_operations: 3_865_470_567 }, 400, 'max_operations must be in the range [1000000,3865470566]'],
    ['GET sys/internal/counters/requests', {}, 404, 'The functionality has been removed on this path'],
    ['LIST sys/plugins/catalog/none', {}, 405, listed('unsupported operation')],
  ])

  describe('with errors of our own', () => {
    // prettier-ignore
    testRefusals(node, [
      [quota, { rate: 1, role: 'a' }, 400, 'quotas for roles are not simulated: omit the role'],
      ['sys/audit/new', { type: 'syslog' }, 400, 'audit devices of type syslog are not simulated: use file'],
      ['sys/audit/new', file({ format: 'jsonx' }), 400, 'the format jsonx is not simulated: use json'],
      ['sys/audit/new', file({ mode: '9' }), 400, 'strconv.ParseUint: parsing "9": invalid syntax'],
      ['sys/audit/new', file({ mode: '0700' }), 400, 'file mode 0700 is executable: use one such as 0600'],
    ])
  })
})

describe('the seal and its keys', () => {
  const node = oneNode()
  const key = '00'.repeat(32)
  const badSeal = 'invalid seal configuration:'
  const mistyped = 'failed to parse JSON input: json: cannot unmarshal'
  // prettier-ignore
  testRefusals(node, [
    ['sys/init', {}, 400, `${badSeal} shares must be at least one`],
    ['sys/init', { secret_shares: 1 }, 400, `${badSeal} threshold must be at least one`],
    ['sys/init', { secret_shares: 2, secret_threshold: 1 }, 400, `${badSeal} threshold must be greater than one for multiple shares`],
    ['sys/init', { secret_shares: 256, secret_threshold: 2 }, 400, `${badSeal} shares must be less than 256`],
    ['sys/init', { secret_shares: 2, secret_threshold: 3 }, 400, `${badSeal} threshold cannot be larger than shares`],
    ['sys/init', { secret_shares: 255, secret_threshold: 255 }, 400, 'Vault is already initialized'],
    ['sys/init', { recovery_shares: 1 }, 400, 'parameters recovery_shares not applicable to seal type shamir'],
    ['sys/init', { secret_shares: 1.5 }, 400, `${mistyped} number 1.5 into Go struct field InitRequest.secret_shares of type int`],
    ['sys/init', { secret_shares: [] }, 400, `${mistyped} array into Go struct field InitRequest.secret_shares of type int`],
    ['sys/init', { pgp_keys: ['a', true] }, 400, `${mistyped} bool into Go struct field InitRequest.pgp_keys of type string`],
    ['sys/unseal', { reset: 'x' }, 400, `${mistyped} string into Go struct field UnsealRequest.Reset of type bool`],
    ['sys/unseal', { reset: true }, 400, 'vault is unsealed'],
    ['sys/unseal', {}, 400, "'key' must be specified in request body as JSON, or 'reset' set to true"],
    ['sys/unseal', { key: '!' }, 400, "'key' must be a valid hex or base64 string"],

    ['sys/rekey/init', { secret_shares: 1, secret_threshold: 1, backup: true }, 400, 'cannot request a backup of the new keys without providing PGP keys for encryption'],
    ['sys/rekey/init', { secret_shares: 1, secret_threshold: 2 }, 400, 'provided threshold greater than the total shares'],
    ['sys/rekey/init', {}, 500, 'invalid rekey seal configuration: shares must be at least one'],
    ['sys/rekey/update', {}, 400, "'key' must be specified in request body as JSON"],
    ['sys/rekey/update', { key }, 400, 'no barrier rekey in progress'],
    ['sys/rekey/verify', {}, 400, "'key' must be specified in request body as JSON"],
    ['sys/rekey/verify', { key }, 400, 'no rekey in progress'],
    ['GET sys/rekey/verify', {}, 400, 'no rekey configuration found'],
    ['DELETE sys/rekey/verify', {}, 400, 'no rekey configuration found'],
    ['GET sys/rekey/backup', {}, 400, 'no backed-up keys found'],

    ['sys/generate-root/attempt', { otp: 'short' }, 400, 'OTP string is wrong length'],
    ['sys/generate-root/update', { key: 'A'.repeat(20) }, 400, 'invalid key: key is shorter than minimum 16 bytes'],
    ['sys/generate-root/update', { key: 'A'.repeat(68) }, 400, 'invalid key: key is longer than maximum 33 bytes'],
    ['sys/generate-root/update', { key }, 400, 'no root generation in progress'],
    ['sys/decode-token', {}, 500, 'error xoring token: decoded first base64 value is nil or empty'],
    ['sys/decode-token', { encoded_token: 'AAAA' }, 500, 'error xoring token: decoded second base64 value is nil or empty'],
    ['sys/decode-token', { encoded_token: '!' }, 500, 'error xoring token: error decoding first base64 value: illegal base64 data at input byte 0'],
    ['sys/decode-token', { encoded_token: '!', otp: 'a' }, 500, "error decoding base64'd token: illegal base64 data at input byte 0"],
    ['sys/decode-token', { encoded_token: 'AAAA', otp: 'a' }, 500, 'error xoring token: length of byte slices is not equivalent: 3 != 1'],
  ])

  describe('with errors of our own', () => {
    const noPgp = 'PGP keys are not simulated: omit them'
    testRefusals(node, [
      ['sys/init', { pgp_keys: ['a'] }, 400, noPgp],
      ['sys/rekey/init', { pgp_keys: ['a'] }, 400, noPgp],
      ['sys/generate-root/attempt', { pgp_key: 'a' }, 400, noPgp],
    ])
  })
})

describe('features of Vault Enterprise', () => {
  const node = oneNode()
  for (const path of ['sys/namespaces/a', 'a/sys/namespaces/b']) succeed(node, path)
  succeed(node, 'a/sys/mounts/kv', KV)
  // prettier-ignore
  testRefusals(node, [
    ['sys/namespaces/x/y', {}, 400, '"/" is not allowed in namespace names'],
    ['sys/namespaces/root', {}, 400, '"root" is a reserved path and cannot be used as a namespace'],
    ['sys/namespaces/secret', {}, 400, 'new namespace conflicts with existing mount: secret/'],
    ['sys/namespaces/new', { custom_metadata: { k: [] } }, 400, "1 error(s) decoding:\n\n* 'custom_metadata[k]' expected type 'string', got unconvertible type '[]interface {}', value: '[]'"],
    ['PATCH sys/namespaces/a', { custom_metadata: { k: 1 } }, 400, 'custom_metadata values must be strings'],
    ['PATCH sys/namespaces/none', {}, 404],
    ['DELETE sys/namespaces/a', {}, 400, 'cannot delete namespace "a/": it contains child namespaces'],
    ['DELETE sys/mounts/a/kv', {}, 400, 'failed to taint entry in mounts table'],
    ['sys/mounts/a', KV, 400, 'path is already in use at a/'],
    ['sys/policies/egp/new', { policy: 'main = true' }, 400, "'paths' must be supplied"],
    ['GET sys/policies/egp/new', {}, 404],
    ['GET sys/storage/raft/snapshot-auto/status/none', {}, 404],
    ['sys/replication/performance/primary/demote', {}, 400, 'this cluster is not a performance primary'],
    ['sys/replication/performance/primary/paths-filter/west', { mode: 'deny' }, 400, 'this cluster is not a performance primary'],
  ])
})
