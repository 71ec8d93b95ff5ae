/**
 * A request that succeeds for every path with fields, and requests that use what those have stored. A step may `save`
 * values of its response, and name `others`: values that show the effect of a field where ordinary ones do not.
 * `status` is that of a step that must fail. A step with `isSetup` is not varied.
 */

import { createKey, signToken } from '../../../packages/vault/sdk/test/formats/jose/sign-token.ts'

const KEY = createKey('ES256')
const ACCOUNT = { namespace: 'jobs', serviceaccount: { name: 'ci', uid: '1' } }
const CLAIMS = { sub: 'ci', aud: 'vault', iat: 1, exp: 4e9, groups: ['a'], 'kubernetes.io': ACCOUNT }
const JWT = signToken('ES256', KEY.privateKey, CLAIMS)
const POLICY = 'path "*" { capabilities = ["read", "update", "sudo"] }'

const saveToken = { save: { token: 'auth.client_token', accessor: 'auth.accessor' } }
const NEW_TOKEN = ['POST auth/token/create', { policies: ['p'], ttl: '1h' }, saveToken]
const USE_TOKEN = ['GET auth/token/lookup-self', {}, { token: '$token' }]
const RENEW_TOKEN = ['POST auth/token/renew-self', {}, { token: '$token' }]
const enable = (type) => [`POST sys/auth/${type}`, { type }, { others: { config: { token_type: 'batch' } } }]

const SAVE_NONCE = { save: { nonce: 'nonce' } }
const SHARE = { key: '$unsealKey', nonce: '$nonce' }
const TUNED = {
  listing_visibility: 'unauth',
  options: { version: '2' },
  token_type: 'batch',
  user_lockout_config: { lockout_threshold: 2 },
}

const SYSTEM = [
  ['POST sys/policies/acl/p', { policy: POLICY }, { others: { policy: '#' } }],
  ['POST sys/policy/q', { rules: POLICY }, { others: { policy: '#', rules: '#' } }],
  ['POST sys/mounts/old', { type: 'kv' }, { others: { config: { max_lease_ttl: '1h' }, options: { version: '2' } } }],
  ['POST sys/mounts/old/tune', {}, { others: TUNED }],
  ['POST sys/remount', { from: 'old', to: 'kv' }],
  ...['approle', 'jwt', 'kubernetes', 'userpass'].map(enable),
  ['POST sys/auth/userpass/tune', {}, { others: TUNED }],
  ['GET sys/auth', {}, { save: { users: 'data.userpass/.accessor', jwts: 'data.jwt/.accessor' } }],
  ['GET sys/internal/ui/mounts', {}, { token: null }],
  ['GET sys/locked-users'],
  ['POST sys/namespaces/team'],
  ['LIST sys/namespaces'],
  ['POST sys/tools/random', {}, { others: { format: 'hex' } }],
  ['POST sys/tools/hash', { input: 'YQ==' }],
  [
    'POST sys/audit/log',
    { type: 'file', options: { file_path: 'discard' } },
    { others: { options: { file_path: 'stdout' } } },
  ],
  ['POST sys/config/auditing/request-headers/x-vault-token'],
  ['POST sys/audit-hash/log', { input: 'a' }],
  ['GET sys/audit'],
  ['POST kv/a', { a: 'b' }],
  ['DELETE sys/audit/log'],
  ['POST sys/quotas/config'],
  ['POST sys/quotas/rate-limit/q', { rate: 1e6, path: 'team/' }, { others: { path: 'kv/' } }],
  ['POST team/sys/namespaces/app'],
  ['POST sys/quotas/rate-limit/few', { rate: 1e6, path: 'kv/' }],
  ['GET kv/a'],
  ['POST sys/quotas/rate-limit/few', { rate: 1, path: 'kv/' }],
  ['GET kv/a'],
  ['GET kv/a', {}, { status: 429 }],
  ['GET team/app/sys/mounts'],
  ['POST sys/generate-root/attempt', {}, SAVE_NONCE],
  ['POST sys/generate-root/update', SHARE],
  ['POST sys/decode-token', { encoded_token: 'AAA', otp: 'ab' }],
  ['POST sys/rekey/init', { secret_shares: 9, secret_threshold: 2, require_verification: true }, SAVE_NONCE],
  ['POST sys/rekey/update', SHARE, { save: { unsealKey: 'keys.0', nonce: 'verification_nonce' } }],
  ['POST sys/rekey/verify', SHARE],
]

const TOKENS = [
  ['POST auth/token/roles/r', { allowed_entity_aliases: '*' }, { others: { token_type: 'service' } }],
  ['POST auth/token/create/r', { policies: ['p'] }, saveToken],
  RENEW_TOKEN,
  ['POST auth/token/create/r', { policies: ['p'], entity_alias: 'a' }],
  ['POST auth/token/roles/s', { allowed_policies: 'p' }],
  ['POST auth/token/create/s', { policies: ['p'] }],
  ['POST auth/token/create-orphan', { policies: ['p'] }, saveToken],
  RENEW_TOKEN,
  ['POST auth/token/create', { policies: ['p'] }],
  NEW_TOKEN,
  USE_TOKEN,
  RENEW_TOKEN,
  ...['lookup', 'renew'].flatMap((verb) => [
    [`POST auth/token/${verb}`, { token: '$token' }],
    [`POST auth/token/${verb}-accessor`, { accessor: '$accessor' }],
  ]),
  ['POST sys/capabilities', { token: '$token', paths: ['a'] }],
  ['POST sys/capabilities', { token: '$token', path: ['a'] }],
  ['POST sys/capabilities-accessor', { accessor: '$accessor', path: ['a'] }],
  ['POST sys/capabilities-self', { path: ['a'] }],
  ['POST auth/token/revoke', { token: '$token' }],
  NEW_TOKEN,
  ['POST auth/token/revoke-orphan', { token: '$token' }],
  NEW_TOKEN,
  ['POST auth/token/revoke-accessor', { accessor: '$accessor' }],
]

const WRAP = ['POST sys/wrapping/wrap', { a: 'b' }, { wrapTtl: '1m', save: { wrapper: 'wrap_info.token' } }]
const WRAPPING = ['lookup', 'rewrap', 'unwrap'].flatMap((verb) => [
  WRAP,
  [`POST sys/wrapping/${verb}`, { token: '$wrapper' }],
])

const ROLE = 'auth/approle/role/r'
const SETTINGS =
  `role-id bind-secret-id secret-id-num-uses secret-id-ttl token-num-uses token-ttl token-max-ttl policies
  period token-bound-cidrs secret-id-bound-cidrs bound-cidr-list`.split(/\s+/)
const valueFor = (name) =>
  name.includes('cidr')
    ? '127.0.0.0/8'
    : ({ 'role-id': 'r', 'bind-secret-id': true, 'token-num-uses': 99, policies: 'p', 'token-max-ttl': '9d' }[name] ??
      3600)
const SECRET_ID = {
  save: { id: 'data.secret_id', id_accessor: 'data.secret_id_accessor' },
  others: { metadata: '{"a":"b"}' },
}
const BATCH = { others: { token_type: 'batch' } }

const LOGINS = [
  ['POST auth/approle/role/plain'],
  [`POST ${ROLE}`, { secret_id_bound_cidrs: '127.0.0.0/8' }, BATCH],
  ...SETTINGS.map((name) => [`POST ${ROLE}/${name}`, { [name.replaceAll('-', '_')]: valueFor(name) }]),
  [`POST ${ROLE}/custom-secret-id`, { secret_id: 's' }, SECRET_ID],
  ['POST auth/approle/login', { role_id: 'r', secret_id: 's' }, saveToken],
  RENEW_TOKEN,
  [`POST ${ROLE}/secret-id/lookup`, { secret_id: '$id' }],
  [`POST ${ROLE}/secret-id-accessor/lookup`, { secret_id_accessor: '$id_accessor' }],
  [`POST ${ROLE}/secret-id/destroy`, { secret_id: '$id' }],
  [`POST ${ROLE}/secret-id`, {}, SECRET_ID],
  [`POST ${ROLE}/secret-id-accessor/destroy`, { secret_id_accessor: '$id_accessor' }],
  ['POST auth/jwt/config', { jwt_validation_pubkeys: KEY.publicPem }, { others: { jwt_supported_algs: 'ES256' } }],
  [
    'POST auth/jwt/role/r',
    {
      role_type: 'jwt',
      user_claim: 'sub',
      bound_audiences: 'vault',
      groups_claim: 'groups',
      bound_claims: { sub: 'ci' },
    },
    { others: { token_type: 'batch', bound_claims_type: 'glob' } },
  ],
  ['POST auth/jwt/login', { role: 'r', jwt: JWT }],
  ['POST auth/jwt/config', { jwt_validation_pubkeys: KEY.publicPem, default_role: 'r' }],
  ['POST auth/jwt/login', { jwt: JWT }],
  [
    'POST auth/kubernetes/config',
    { kubernetes_host: 'https://k8s', disable_iss_validation: false },
    { others: { pem_keys: KEY.publicPem } },
  ],
  [
    'POST auth/kubernetes/role/r',
    { bound_service_account_names: 'ci', bound_service_account_namespaces: 'jobs' },
    { others: { token_type: 'batch', alias_name_source: 'serviceaccount_name' } },
  ],
  ['POST auth/kubernetes/login', { role: 'r', jwt: JWT }],
  ['POST auth/userpass/users/ann', { password: 'pw' }, BATCH],
  ['POST auth/userpass/users/ann/password', { password: 'new' }],
  ['POST auth/userpass/users/ann/policies', { token_policies: 'p' }],
  ['POST auth/userpass/users/ann/policies', { policies: 'p' }],
  ['POST auth/userpass/login/ann', { password: 'new' }, { save: { user: 'auth.client_token', ann: 'auth.entity_id' } }],
]

const saveId = (name) => ({ save: { [name]: 'data.id' } })
const IDENTITY = [
  ['POST identity/entity', { name: 'e' }, saveId('entity')],
  ['POST identity/entity/name/f', {}, saveId('other')],
  ['POST identity/entity/id/$ann'],
  ['POST identity/entity-alias', { name: 'a', mount_accessor: '$users', canonical_id: '$entity' }, saveId('alias')],
  ['POST identity/entity-alias', { name: 'b', mount_accessor: '$users', entity_id: '$other' }],
  ['POST identity/entity-alias/id/$alias'],
  ['POST identity/group', { name: 'g', type: 'external' }, saveId('group')],
  [
    'POST identity/group/name/h',
    { member_entity_ids: '$ann' },
    { ...saveId('team'), others: { member_group_ids: '$group' } },
  ],
  ['POST identity/group/id/$team'],
  ['POST identity/group-alias', { name: 'a', mount_accessor: '$jwts', canonical_id: '$group' }, saveId('group_alias')],
  ['POST identity/group-alias/id/$group_alias', { name: 'a', mount_accessor: '$jwts' }],
  ...[
    [
      'entity',
      { id: '$entity' },
      { name: 'e' },
      { alias_id: '$alias' },
      { alias_name: 'a', alias_mount_accessor: '$users' },
    ],
    [
      'group',
      { id: '$group' },
      { name: 'g' },
      { alias_id: '$group_alias' },
      { alias_name: 'a', alias_mount_accessor: '$jwts' },
    ],
  ].flatMap(([kind, ...bodies]) => bodies.map((body) => [`POST identity/lookup/${kind as string}`, body])),
  [
    'POST identity/entity/merge',
    { from_entity_ids: '$other', to_entity_id: '$entity', conflicting_alias_ids_to_keep: '$alias' },
  ],
  ['POST identity/entity/batch-delete', { entity_ids: '$entity' }],
  ['POST identity/oidc/config', {}, { others: { issuer: 'https://vault' } }],
  ['POST identity/oidc/key/k', { algorithm: 'ES256', allowed_client_ids: '*' }, { others: { algorithm: 'EdDSA' } }],
  ['POST identity/oidc/role/r', { key: 'k' }, { others: { template: '{"a":1}' } }],
  ['GET identity/oidc/token/r', {}, { token: '$user', save: { jwt: 'data.token' } }],
  ['POST identity/oidc/key/k/rotate'],
  ['POST identity/oidc/introspect', { token: '$jwt' }],
]

const SECRETS = [
  ['POST secret/config'],
  ['POST secret/metadata/a'],
  ['POST secret/data/a', { data: { a: { a: 'b' } } }, { others: { options: { cas: 7 } } }],
  ['POST secret/data/a', { data: { a: { a: 'c' } } }],
  ['GET secret/data/a', {}, { others: { version: 1 } }],
  ['GET secret/subkeys/a', {}, { others: { version: 1, depth: 1 } }],
  ['GET secret/metadata/a'],
  ...['delete', 'undelete'].map((verb) => [`POST secret/${verb}/a`, { versions: [1] }, { others: { versions: [2] } }]),
  ['GET secret/data/a', { version: '1' }],
  ['POST secret/destroy/a', { versions: [1] }],
]

const LEASE = ['GET database/creds/r', {}, { save: { lease: 'lease_id' } }]
const DATABASE = [
  ['POST sys/mounts/database', { type: 'database' }],
  ['POST database/config/db', { plugin_name: 'postgresql-database-plugin', allowed_roles: '*' }],
  ['POST database/roles/r', { db_name: 'db' }],
  ['POST database/static-roles/s', { db_name: 'db', username: 'u', rotation_period: 60 }],
  ['GET database/static-creds/s'],
  ['GET sys/leases/count', { type: 'irrevocable' }],
  ['GET sys/leases', { type: 'irrevocable' }],
  ...['sys', 'sys/leases'].flatMap((prefix) => [
    LEASE,
    ['POST sys/leases/lookup', { lease_id: '$lease' }],
    [`POST ${prefix}/renew`, { lease_id: '$lease' }],
    [`POST ${prefix}/renew`, { url_lease_id: '$lease' }],
    [`POST ${prefix}/revoke`, { lease_id: '$lease' }],
    LEASE,
    [`POST ${prefix}/revoke`, { url_lease_id: '$lease' }],
    LEASE,
    [`POST ${prefix}/revoke-prefix/database`],
    LEASE,
    [`POST ${prefix}/revoke-force/database`],
  ]),
]

const PLAIN = { plaintext: 'YQ==', context: 'YQ==' }
const INPUT = { input: 'YQ==' }
const SECOND = { others: { key_version: 1 } }
const saveText = { save: { text: 'data.ciphertext' } }
const rsaOptions = { hash_algorithm: 'sha2-512', algorithm: 'sha2-512', urlalgorithm: 'sha2-512' }
const SIGNING = {
  ...rsaOptions,
  prehashed: true,
  signature_algorithm: 'pkcs1v15',
  marshaling_algorithm: 'jws',
  salt_length: 'hash',
}
const TRANSIT = [
  ['POST sys/mounts/transit', { type: 'transit' }],
  ['POST transit/config/keys'],
  ['POST transit/random', {}, { others: { format: 'hex' } }],
  ['POST transit/hash', INPUT, { others: { format: 'base64', algorithm: 'sha2-512' } }],
  ['POST transit/encrypt/new', PLAIN, { others: { type: 'chacha20-poly1305' } }],
  [
    'POST transit/keys/k',
    { derived: true, exportable: true, allow_plaintext_backup: true },
    { others: { type: 'ed25519' } },
  ],
  ['POST transit/keys/k/rotate'],
  ['POST transit/keys/h', { type: 'hmac', key_size: 32 }, { others: { key_size: 64 } }],
  ['POST transit/keys/h/config'],
  ['POST transit/keys/ed', { type: 'ed25519', derived: true }],
  ['GET transit/keys/ed', {}, { others: { context: 'YQ==' } }],
  ['POST transit/keys/rsa', { type: 'rsa-2048' }, { isSetup: true }],
  ['POST transit/encrypt/rsa', PLAIN, { ...saveText, others: { padding_scheme: 'pkcs1v15' } }],
  ['POST transit/decrypt/rsa', { ciphertext: '$text' }, { others: { padding_scheme: 'pkcs1v15' } }],
  [
    'POST transit/rewrap/rsa',
    { ciphertext: '$text' },
    { others: { decrypt_padding_scheme: 'pkcs1v15', encrypt_padding_scheme: 'pkcs1v15' } },
  ],
  ['POST transit/datakey/plaintext/rsa', {}, { others: { padding_scheme: 'pkcs1v15', bits: 512 } }],
  ['POST transit/encrypt/k', PLAIN, { ...saveText, others: { associated_data: 'YQ==', key_version: 1 } }],
  ['POST transit/decrypt/k', { ciphertext: '$text', context: 'YQ==' }, { others: { associated_data: 'YQ==' } }],
  ['POST transit/rewrap/k', { ciphertext: '$text', context: 'YQ==' }, SECOND],
  ['POST transit/datakey/plaintext/k', { context: 'YQ==' }, SECOND],
  [
    'POST transit/encrypt/k',
    { batch_input: [PLAIN, { ...PLAIN, plaintext: '?' }], partial_failure_response_code: 207 },
  ],
  [
    'POST transit/decrypt/k',
    {
      batch_input: ['$text', '?'].map((ciphertext) => ({ ciphertext, context: 'YQ==' })),
      partial_failure_response_code: 207,
    },
  ],
  ['POST transit/hmac/k', INPUT, { save: { hmac: 'data.hmac' }, others: { ...rsaOptions, key_version: 1 } }],
  ['POST transit/verify/k', { ...INPUT, hmac: '$hmac' }],
  ['POST transit/sign/rsa', INPUT, { save: { signature: 'data.signature' }, others: SIGNING }],
  ['POST transit/verify/rsa', { ...INPUT, signature: '$signature' }, { others: SIGNING }],
  ['POST transit/sign/rsa', { ...INPUT, hash_algorithm: '' }, { others: rsaOptions }],
  ['POST transit/keys/ed/rotate'],
  ['POST transit/sign/ed', { ...INPUT, context: 'YQ==' }, { ...SECOND, save: { signature: 'data.signature' } }],
  ['POST transit/verify/ed', { ...INPUT, context: 'YQ==', signature: '$signature' }],
  ['POST transit/keys/k/config', { deletion_allowed: true, min_decryption_version: 2, min_encryption_version: 2 }],
  ['GET transit/backup/k', {}, { save: { backup: 'data.backup' } }],
  ['POST transit/keys/k/trim', { min_available_version: 2 }],
  ['POST transit/restore/k', { backup: '$backup', force: true }, { others: { force: false } }],
  ['GET transit/export/encryption-key/k'],
  ['DELETE transit/keys/k'],
]

export const TOUR = [...SYSTEM, ...TOKENS, ...WRAPPING, ...LOGINS, ...IDENTITY, ...SECRETS, ...DATABASE, ...TRANSIT]
