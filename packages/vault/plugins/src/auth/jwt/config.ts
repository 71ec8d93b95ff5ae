/** `config` of a jwt mount: the keys that tokens are signed with, or their URL (docs/vault/auth.md#jwt). */

import type { JsonObject } from '@fourtwelve/protocol'
import { goQuote, isAlgorithm, parsePublicKey } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  quietly,
  readBool,
  readMap,
  readString,
  readStringList,
  withoutEffect,
  type FieldValues,
  type Outcome,
  type PathSpec,
  type PluginContext,
  type StorageKey,
  type StorageReader,
} from '@fourtwelve/vault-sdk'
import { checkKeySource, readKeySource } from './keys.ts'
import { NO_BROWSER } from './no-browser.ts'

export interface JwtConfig {
  /** The public keys in PEM format. */
  readonly keys: readonly string[]
  /** An empty list allows all algorithms. */
  readonly algorithms: readonly string[]
  readonly boundIssuer: string
  readonly defaultRole: string
  /** The key URLs and the OIDC settings, under their API names. The client secret is not stored. */
  readonly remote: JsonObject
}

const NO_REQUESTS = quietly('only jwks_url and oidc_discovery_url are fetched')

/** These fields are stored in `JwtConfig.remote`. */
const REMOTE_FIELDS = {
  jwks_ca_pem: readString,
  oidc_discovery_ca_pem: readString,
  oidc_client_id: withoutEffect(readString, NO_BROWSER),
  oidc_response_mode: withoutEffect(readString, NO_BROWSER),
  oidc_response_types: withoutEffect(readStringList, NO_BROWSER),
  provider_config: withoutEffect(readMap, NO_REQUESTS),
  namespace_in_state: withoutEffect(readBool, NO_BROWSER),
  unsupported_critical_cert_extensions: withoutEffect(readStringList, NO_REQUESTS),
} as const

const FIELDS = {
  jwt_validation_pubkeys: readStringList,
  jwt_supported_algs: readStringList,
  bound_issuer: readString,
  default_role: readString,
  oidc_client_secret: withoutEffect(readString, NO_BROWSER),
  jwks_url: readString,
  jwks_pairs: withoutEffect((data, field) => ({ value: data[field] }), NO_REQUESTS),
  oidc_discovery_url: readString,
  ...REMOTE_FIELDS,
} as const

const REMOTE_URLS = ['jwks_url', 'oidc_discovery_url'] as const

export const JWT_CONFIG_PATH: PathSpec = {
  path: 'config',
  fields: FIELDS,
  operations: { read: { on: 'any', handle: read }, write: { on: 'active', handle: write } },
  keySource: ({ body }) => readKeySource(body ?? {}),
}

const CONFIG_KEY: StorageKey<JwtConfig> = 'config'

export const readJwtConfig = ({ storage }: { readonly storage: StorageReader }): JwtConfig | undefined =>
  storage.get(CONFIG_KEY)

function read(context: PluginContext): Outcome {
  const config = readJwtConfig(context)
  if (config === undefined) return { kind: 'missing' }
  const data: JsonObject = {
    bound_issuer: config.boundIssuer,
    default_role: config.defaultRole,
    jwks_ca_pem: '',
    jwks_pairs: [],
    jwks_url: '',
    jwt_supported_algs: config.algorithms,
    jwt_validation_pubkeys: config.keys,
    namespace_in_state: true,
    oidc_client_id: '',
    oidc_discovery_ca_pem: '',
    oidc_discovery_url: '',
    oidc_response_mode: '',
    oidc_response_types: [],
    provider_config: {},
    unsupported_critical_cert_extensions: [],
    ...config.remote,
  }
  return { kind: 'data', data }
}

const ONE_SOURCE =
  "exactly one of 'jwt_validation_pubkeys', 'jwks_url', 'jwks_pairs' or 'oidc_discovery_url' must be set"
const HALF_A_CLIENT = "both 'oidc_client_id' and 'oidc_client_secret' must be set for OIDC"

/** Replaces the whole configuration, as in Vault. */
function write(context: PluginContext): Outcome {
  const given = fieldsOf(context.data, FIELDS)
  const { jwt_validation_pubkeys: keys = [], jwt_supported_algs: algorithms = [] } = given
  const remote = REMOTE_URLS.filter((name) => (given[name] ?? '') !== '')
  if (remote.length + Math.min(1, keys.length) !== 1) return errorOutcome(400, ONE_SOURCE)
  const { oidc_client_id: client = '', oidc_client_secret: secret = '' } = given
  if ((client === '') !== (secret === '')) return errorOutcome(400, HALF_A_CLIENT)
  if (client !== '' && (given.oidc_discovery_url ?? '') === '')
    return errorOutcome(400, "'oidc_discovery_url' must be set for OIDC")
  const source = readKeySource(context.data)
  const unusable = source === null ? null : checkKeySource(source, context)
  if (unusable !== null) return errorOutcome(400, unusable)
  if (keys.some((key) => parsePublicKey(key) === null))
    return errorOutcome(400, 'error parsing public key: data does not contain any valid public keys')
  const unknown = algorithms.find((name) => !isAlgorithm(name))
  if (unknown !== undefined)
    return errorOutcome(400, `invalid jwt_supported_algs: unsupported signing algorithm ${goQuote(unknown)}`)
  const invalid = checkBrowserSettings(given)
  if (invalid !== null) return errorOutcome(400, invalid)
  const config: JwtConfig = {
    keys,
    algorithms,
    boundIssuer: given.bound_issuer ?? '',
    defaultRole: given.default_role ?? '',
    remote: Object.fromEntries(
      Object.entries(given).flatMap(([name, value]) =>
        value !== undefined && (name in REMOTE_FIELDS || REMOTE_URLS.some((url) => url === name))
          ? [[name, value]]
          : [],
      ),
    ),
  }
  context.storage.put(CONFIG_KEY, config)
  return { kind: 'done' }
}

/** Logins in a browser are not simulated, but a configuration that Vault rejects must not pass here. */
function checkBrowserSettings(given: FieldValues<typeof FIELDS>): string | null {
  const { oidc_response_mode: mode = '', oidc_response_types: types = [], provider_config: provider = {} } = given
  if (!types.every((type) => type === 'code' || type === 'id_token'))
    return `invalid response_types [${types.join(' ')}]. 'code' and 'id_token' are allowed`
  if (!['', 'query', 'form_post'].includes(mode)) return `invalid response_mode: ${goQuote(mode)}`
  if (mode !== 'form_post' && types.includes('id_token'))
    return 'query response_mode may not be used with an id_token response_type'
  return Object.keys(provider).length > 0 && typeof provider['provider'] !== 'string'
    ? "invalid provider_config: 'provider' field not found in provider_config"
    : null
}
