/**
 * Sequences in the format of `test/simulated/fields/tour.ts`, with what that tour lacks: requests that succeed only
 * because of the change or deletion before them, and some reads.
 */

import { createKey, signToken } from '../../../packages/vault/sdk/test/formats/jose/sign-token.ts'
import { START } from './nodes.ts'

const [OLD_KEY, KEY] = [createKey('ES256'), createKey('ES256')]
const ACCOUNT = { namespace: 'jobs', serviceaccount: { name: 'ci', uid: '1' } }
const CLAIMS = { sub: 'ci', aud: 'vault', iat: 1, exp: 4e9, 'kubernetes.io': ACCOUNT }
const signLogin = (claims) => ({ role: 'r', jwt: signToken('ES256', KEY.privateKey, { ...CLAIMS, ...claims }) })
const LOGIN = signLogin({})
const loginWith = (claims) => ['POST auth/jwt/login', signLogin(claims)]

const saveId = (name) => ({ save: { [name]: 'data.id' } })
const SAVE_TOKEN = { save: { token: 'auth.client_token' } }
const RENEW = (afterSeconds = 0) => ['POST auth/token/renew-self', {}, { token: '$token', afterSeconds }]
const createTwice = (path, body = {}) => [[`POST ${path}`, body], [`DELETE ${path}`], [`POST ${path}`, body]]
const change = (path, ...bodies) => bodies.map((body) => [`POST ${path}`, body])
const allow = (...capabilities) => ({ policy: `path "*" { capabilities = ${JSON.stringify(capabilities)} }` })

const MOUNTS = [
  ...createTwice('sys/mounts/a', { type: 'kv' }),
  ...createTwice('sys/auth/a', { type: 'userpass' }),
  ...createTwice('sys/audit/a', { type: 'file', options: { file_path: 'discard' } }),
  ['POST sys/mounts/b', { type: 'kv' }],
  ['GET sys/mounts/b'],
  ['DELETE sys/mounts/a'],
  ['POST sys/remount', { from: 'b', to: 'a' }, { save: { move: 'data.migration_id' } }],
  ['GET sys/remount/status/$move'],
  ['GET sys/mounts/a/tune'],
  ['POST a/x/y', { a: 'b' }],
  ['LIST a/x/'],
  ['POST cubbyhole/x/y', { a: 'b' }],
  ['GET cubbyhole/x/y'],
  ['LIST cubbyhole/x/'],
  ['POST sys/wrapping/wrap', { a: 'b' }, { wrapTtl: '1m', save: { token: 'wrap_info.token' } }],
  ['GET sys/wrapping/lookup', {}, { token: '$token' }],
  ['POST sys/namespaces/b'],
  ['POST sys/namespaces/team'],
  ['GET sys/namespaces/team'],
  ['PATCH sys/namespaces/team', { custom_metadata: { a: 'b' } }],
  ['POST team/sys/namespaces/c'],
  ['DELETE team/sys/namespaces/c'],
  ['DELETE sys/namespaces/team'],
  ['GET sys/auth/a'],
  ['GET sys/auth/a/tune'],
  ...change('sys/mounts/a/tune', { default_lease_ttl: '2h' }, { default_lease_ttl: '1m' }, { max_lease_ttl: '1h' }),
  ['POST sys/quotas/rate-limit/few', { rate: 1, path: 'a/' }],
  ['DELETE sys/quotas/rate-limit/few'],
  ['GET a/x/y'],
  ['GET a/x/y'],
  ['POST sys/quotas/rate-limit/a', { rate: 1e6 }],
  ['DELETE sys/quotas/rate-limit/a'],
  ['POST sys/quotas/rate-limit/b', { rate: 1e6 }],
  ['GET sys/quotas/rate-limit/b'],
  ['LIST sys/quotas/rate-limit'],
  ['POST sys/config/auditing/request-headers/x-a'],
  ['GET sys/config/auditing/request-headers/x-a'],
]

const TOKENS = [
  ['POST auth/token/create', { id: 'reused' }],
  ['POST auth/token/revoke', { token: 'reused' }],
  ['POST auth/token/create', { id: 'reused' }],
  ...change('sys/policies/acl/p', allow('update')),
  ['POST auth/token/create', { policies: ['p'], ttl: '60s' }, SAVE_TOKEN],
  ['GET sys/policies/acl/p'],
  ['GET sys/policy/p'],
  ['POST auth/token/lookup-self'],
  ['POST auth/token/lookup', { token: '$token' }],
  ...change('sys/policies/acl/p', allow('update', 'sudo')),
  ['POST auth/token/create', { policies: ['q'] }, { token: '$token' }],
  ['POST auth/token/create', { no_parent: true }, { token: '$token' }],
  RENEW(50),
  RENEW(50),
  ['POST auth/token/renew', { token: '$token' }, { afterSeconds: 50 }],
  ['POST auth/token/create', { id: 'chosen', policies: ['p'] }, SAVE_TOKEN],
  RENEW(),
  ...change('auth/token/roles/r', { disallowed_policies: 'p' }, { disallowed_policies: 'q' }),
  ['POST auth/token/create/r', { policies: ['p'] }],
  ...change('auth/token/roles/b', { token_type: 'batch', orphan: true, renewable: false }, { token_type: 'service' }),
  ['POST auth/token/create/b'],
  ['POST auth/token/create/b', { policies: ['p'], num_uses: 2 }],
]

const ROLE = 'auth/approle/role/r'
const LOGINS = [
  ...['approle', 'userpass'].map((type) => [`POST sys/auth/${type}`, { type }]),
  ['POST auth/approle/role/old', { role_id: 'r' }],
  ['DELETE auth/approle/role/old'],
  ...change(ROLE, { role_id: 'r', secret_id_bound_cidrs: '10.0.0.0/8' }, { secret_id_bound_cidrs: '127.0.0.0/8' }),
  [`POST ${ROLE}/custom-secret-id`, { secret_id: 's', cidr_list: '127.0.0.2/32' }],
  [`POST ${ROLE}/secret-id/destroy`, { secret_id: 's' }],
  [`POST ${ROLE}/custom-secret-id`, { secret_id: 's' }],
  [`POST ${ROLE}/secret-id`, {}, { save: { accessor: 'data.secret_id_accessor' } }],
  [`DELETE ${ROLE}/secret-id-accessor/destroy?secret_id_accessor=$accessor`],
  ['POST auth/approle/login', { role_id: 'r', secret_id: 's' }, SAVE_TOKEN],
  [`DELETE ${ROLE}`],
  ...change(ROLE, {}, { token_bound_cidrs: '127.0.0.0/8' }, { bind_secret_id: false }),
  RENEW(),
  [`POST ${ROLE}/token-ttl`, { token_ttl: 60 }],
  [`POST ${ROLE}`, { token_type: 'batch' }],
  ...[false, true].flatMap((local_secret_ids) => [[`DELETE ${ROLE}`], [`POST ${ROLE}`, { local_secret_ids }]]),
  ['POST auth/userpass/users/ann', { password: 'pw', token_ttl: 60 }],
  ['POST auth/userpass/login/ann', { password: 'pw' }, { save: { ...SAVE_TOKEN.save, ann: 'auth.entity_id' } }],
  ...change('auth/userpass/users/ann', { token_policies: 'p' }, { token_policies: '' }),
  ...change('auth/userpass/users/ann', { token_ttl: 1, token_max_ttl: 1 }, { token_ttl: 60, token_max_ttl: 600 }),
  ...change('identity/entity/id/$ann', { disabled: true }, { disabled: false }),
  RENEW(10),
  ['POST auth/userpass/login/ann', { password: 'pw' }],
]

const JWT_ROLE = { role_type: 'jwt', user_claim: 'sub', bound_audiences: 'vault' }
const ACCOUNTS = { bound_service_account_names: 'ci', bound_service_account_namespaces: 'jobs' }
const JWT_LOGINS = [
  ...['jwt', 'kubernetes'].map((type) => [`POST sys/auth/${type}`, { type }]),
  ['POST auth/jwt/role/r', { ...JWT_ROLE, role_type: 'oidc', allowed_redirect_uris: 'https://a' }],
  ...change('auth/jwt/config', ...[OLD_KEY, KEY].map(({ publicPem }) => ({ jwt_validation_pubkeys: publicPem }))),
  ...change('auth/jwt/role/r', ...['cd', 'ci'].map((sub) => ({ ...JWT_ROLE, bound_claims: { sub } }))),
  ...change('auth/jwt/config', ...[OLD_KEY, KEY].map(({ publicPem }) => ({ jwt_validation_pubkeys: publicPem }))),
  ['POST auth/jwt/login', LOGIN],
  ['POST auth/jwt/role/r', { role_type: 'jwt', user_claim: 'sub' }],
  ...change(
    'auth/jwt/config',
    ...['RS256', 'ES256'].map((alg) => ({ jwt_validation_pubkeys: KEY.publicPem, jwt_supported_algs: alg })),
  ),
  ['POST auth/jwt/role/r', { role_type: 'jwt', clock_skew_leeway: 3600 }],
  loginWith({ exp: START / 1e6 - 600 }),
  loginWith({ nbf: START / 1e6 + 600 }),
  ['POST auth/jwt/role/s', { ...JWT_ROLE }],
  ['POST auth/jwt/role/s', { role_type: 'jwt', user_claim: 'sub' }],
  ['POST auth/kubernetes/role/r', ACCOUNTS],
  ['GET auth/kubernetes/role/r'],
  ...[OLD_KEY, KEY].map(({ publicPem }) => [
    'POST auth/kubernetes/config',
    { kubernetes_host: 'https://k8s', pem_keys: publicPem },
  ]),
  ['POST auth/kubernetes/login', LOGIN],
]

const alias = (name, owner) => ({ name, canonical_id: owner, mount_accessor: '$mount' })
const IDENTITY = [
  ['POST sys/auth/userpass', { type: 'userpass' }],
  ['GET sys/auth', {}, { save: { mount: 'data.userpass/.accessor' } }],
  ...['entity', 'group'].flatMap((kind) => [
    [`POST identity/${kind}`, { name: 'a', type: 'external' }, saveId('a')],
    [`POST identity/${kind}`, { name: 'b', type: 'external' }, saveId('b')],
    [`POST identity/${kind}-alias`, alias('x', '$a'), saveId('x')],
    [`POST identity/${kind}-alias`, alias('y', '$b'), saveId('y')],
    [`DELETE identity/${kind}-alias/id/$x`],
    [`POST identity/${kind}-alias/id/$y`, alias('x', '$b')],
    [`POST identity/${kind}-alias/id/$y`, alias('x', '$a')],
    [`DELETE identity/${kind}-alias/id/$y`],
    [`POST identity/${kind}-alias`, alias('z', '$a')],
    [`DELETE identity/${kind}/id/$a`],
    [`POST identity/${kind}/id/$b`, { name: 'a' }],
  ]),
  ['POST identity/entity', { name: 'c' }, saveId('c')],
  ['POST identity/entity-alias', alias('c', '$c'), saveId('alias')],
  ['POST identity/entity', { name: 'd' }, saveId('d')],
  ['GET identity/entity/name/d'],
  ['POST identity/entity-alias', alias('d', '$d'), saveId('other')],
  ['DELETE identity/entity-alias/id/$other'],
  ['POST identity/entity-alias/id/$alias', { canonical_id: '$d' }],
  ['POST identity/group/name/inner', { type: 'external' }],
  ['DELETE identity/group/name/inner'],
  ['POST identity/group/name/inner', { type: 'internal' }, saveId('inner')],
  ['POST identity/group/name/outer', { member_group_ids: '$inner' }, saveId('outer')],
  ['POST identity/group/name/outer', { member_group_ids: [] }],
  ['POST identity/group/name/inner', { member_group_ids: '$outer' }],
  ['POST identity/oidc/key/k', { algorithm: 'ES256' }],
  ['POST identity/oidc/role/r', { key: 'k' }],
  ['GET identity/oidc/role/r'],
  ['POST sys/policies/acl/p', allow('read')],
  ['POST auth/userpass/users/ann', { password: 'pw', token_policies: 'p' }],
  ['POST auth/userpass/login/ann', { password: 'pw' }, SAVE_TOKEN],
  ['POST identity/oidc/key/k', { allowed_client_ids: '*' }],
  ['GET identity/oidc/token/r', {}, { token: '$token' }],
  ['DELETE identity/oidc/role/r'],
  ['POST identity/oidc/key/k', { verification_ttl: '1h' }],
  ['DELETE identity/oidc/key/k'],
]

const SECRETS = [
  ['POST secret/data/a', { data: { a: 'b' }, options: { cas: 0 } }],
  ['POST secret/data/a', { data: { a: 'c' }, options: { cas: 1 } }],
  ['PATCH secret/data/a', { data: { a: 'd' } }],
  ['PATCH secret/metadata/a', { max_versions: 5 }],
  ...change('secret/metadata/a', { cas_required: true }, { cas_required: false }),
  ['POST secret/data/a', { data: { a: 'e' } }],
  ['POST sys/mounts/database', { type: 'database' }],
  ['POST database/config/db', { plugin_name: 'postgresql-database-plugin', allowed_roles: '*' }],
  ['POST database/static-roles/r', { db_name: 'db', username: 'u', rotation_period: 60 }],
  ['POST database/rotate-role/r'],
  ['DELETE database/static-roles/r'],
  ['POST database/roles/r', { db_name: 'db', default_ttl: 60 }],
  ['GET database/creds/r', {}, { save: { lease: 'lease_id' } }],
  ['DELETE database/roles/r'],
  ['POST database/roles/r', { db_name: 'db', default_ttl: 60 }],
  ...[50, 50].map((afterSeconds) => ['POST sys/leases/renew', { lease_id: '$lease' }, { afterSeconds }]),
  ['DELETE database/roles/r'],
  ['POST database/static-roles/r', { db_name: 'db', username: 'u', rotation_period: 60 }],
  ['DELETE secret/metadata/a'],
  ['POST secret/data/a', { data: { a: 'f' } }],
  ['GET secret/data/a'],
  ['POST secret/data/x/y', { data: {} }],
  ['LIST secret/metadata/x/'],
]

const PLAIN = { plaintext: 'YQ==' }
const INPUT = { input: 'YQ==' }
const DECRYPT = ['POST transit/decrypt/t', { ciphertext: '$text' }]
const TRANSIT = [
  ['POST sys/mounts/transit', { type: 'transit' }],
  ['POST transit/keys/k'],
  ['POST transit/hmac/k', INPUT, { save: { hmac: 'data.hmac' } }],
  ['POST transit/encrypt/k', PLAIN, { save: { text: 'data.ciphertext' } }],
  ['POST transit/keys/k/rotate'],
  ['POST transit/encrypt/k', { ...PLAIN, key_version: 2 }],
  ...change('transit/keys/k/config', { min_encryption_version: 2 }, { min_decryption_version: 2 }),
  ...change('transit/keys/k/config', { min_decryption_version: 1 }, { min_encryption_version: 1 }),
  ['POST transit/keys/k/config', { exportable: true }],
  ['POST transit/keys/k/config', { allow_plaintext_backup: true, deletion_allowed: true }],
  ['POST transit/decrypt/k', { ciphertext: '$text' }],
  ['POST transit/encrypt/k', { ...PLAIN, key_version: 1 }],
  ...[1, 2].map((key_version) => ['POST transit/hmac/k', { ...INPUT, key_version }]),
  ['POST transit/verify/k', { ...INPUT, hmac: '$hmac' }],
  ['POST transit/keys/s', { type: 'ed25519', exportable: true }],
  ['POST transit/keys/s/rotate'],
  ...change(
    'transit/keys/s/config',
    ...[2, 1].map((min) => ({ min_encryption_version: min, min_decryption_version: min })),
  ),
  ...[1, 2].flatMap((key_version) => [
    ['POST transit/sign/s', { ...INPUT, key_version }],
    [`GET transit/export/signing-key/s/${key_version}`],
  ]),
  ...[1, 2].map((version) => [`GET transit/export/encryption-key/k/${version}`]),
  ['GET transit/backup/k', {}, { save: { backup: 'data.backup' } }],
  ['DELETE transit/keys/k'],
  ['POST transit/restore/k', { backup: '$backup' }],
  ...change('transit/keys/k/config', { min_encryption_version: 2 }, { min_decryption_version: 2 }),
  ['POST transit/keys/k/trim', { min_available_version: 2 }],
  ...[
    [{ type: 'hmac', key_size: 32 }],
    [{ type: 'ed25519' }, ['POST transit/sign/t', INPUT]],
    [{ derived: true }],
    [{}, ['POST transit/encrypt/t', PLAIN, { save: { text: 'data.ciphertext' } }]],
    [{}, ['POST transit/encrypt/t', PLAIN, { save: { text: 'data.ciphertext' } }], DECRYPT],
  ].flatMap(([key, ...uses]) => [
    ['POST transit/keys/t', key],
    ...uses,
    ['POST transit/keys/t/config', { deletion_allowed: true }],
    ['DELETE transit/keys/t'],
  ]),
]

export const CHANGES = [MOUNTS, TOKENS, LOGINS, JWT_LOGINS, IDENTITY, SECRETS, TRANSIT]
