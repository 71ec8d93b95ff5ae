/**
 * Lists the responses in which fourtwelve deliberately differs from the recordings of Vault 1.4
 * (test/real/recordings/README.md).
 */

import { isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import type { RecordedAnswer, RecordedStep } from './recording.ts'

export interface RecordedDifference {
  readonly name: string
  /** The expected reply; the same object if the difference does not concern this step. */
  readonly apply: (response: RecordedAnswer, step: RecordedStep) => RecordedAnswer
}

const errorOf = ({ body }: RecordedAnswer): string | null => {
  const errors = body?.['errors']
  return Array.isArray(errors) && typeof errors[0] === 'string' ? errors[0] : null
}

/** A difference in one error text. */
const onError = (
  name: string,
  concerns: (error: string, step: RecordedStep, response: RecordedAnswer) => boolean,
  status: number,
  text: (error: string, step: RecordedStep) => string,
): RecordedDifference => ({
  name,
  apply: (response, step) => {
    const error = errorOf(response)
    return error !== null && concerns(error, step, response)
      ? { status, body: { errors: [text(error, step)] } }
      : response
  },
})

/** A difference in replies with an envelope. */
const onEnvelope = (
  name: string,
  change: (body: JsonObject, step: RecordedStep) => JsonObject,
): RecordedDifference => ({
  name,
  apply: (response, step) => {
    const { status, body } = response
    if (body === null || body['request_id'] === undefined) return response
    const changed = change(body, step)
    return changed === body ? response : { status, body: changed }
  },
})

const MOUNT_TYPES: readonly (readonly [string, string])[] = [
  ['auth/token/', 'token'],
  ['auth/userpass/', 'userpass'],
  ['auth/approle/', 'approle'],
  ['sys/', 'system'],
  ['cubbyhole/', 'cubbyhole'],
  ['secret/', 'kv'],
  ['kv/', 'kv'],
]
const mountTypeOf = (path: string): string => MOUNT_TYPES.find(([prefix]) => path.startsWith(prefix))?.[1] ?? path

const CREATE_FIELDS =
  'id policies meta no_parent no_default_policy renewable ttl lease explicit_max_ttl period display_name num_uses type entity_alias'.split(
    ' ',
  )

const sorted = (object: JsonObject): JsonObject =>
  Object.fromEntries(Object.entries(object).sort(([a], [b]) => (a < b ? -1 : 1)))

const EMPTY_ENVELOPE: JsonObject = {
  request_id: '<uuid>',
  lease_id: '',
  renewable: false,
  lease_duration: 0,
  data: null,
  wrap_info: null,
  warnings: null,
  auth: null,
}

const NUM_USES_INVALID = `Field validation failed: error converting input many for field "num_uses": cannot parse '' as int: strconv.ParseInt: parsing "many": invalid syntax`

const NEEDS_NO_TOKEN = /\/login(?:\/|$)|^sys\/wrapping\/lookup$/

/** What `meta: "team=core"` gives since 1.12. */
const CREATED_WITH_PAIR: RecordedAnswer = {
  status: 200,
  body: {
    ...EMPTY_ENVELOPE,
    auth: {
      client_token: '<service-token>',
      accessor: '<accessor>',
      policies: ['default'],
      token_policies: ['default'],
      metadata: { team: 'core' },
      lease_duration: 2_764_800,
      renewable: true,
      entity_id: '',
      token_type: 'service',
      orphan: false,
    },
  },
}
const OLDER_DURATION_ERROR =
  /^((?:error parsing X-Vault-Wrap-TTL header: )?)strconv\.ParseInt: parsing "([^"]*)": invalid syntax/

export const RECORDED_DIFFERENCES: readonly RecordedDifference[] = [
  onError(
    'an unknown token returns two errors',
    (error, _, { status }) => status === 403 && error === 'permission denied',
    403,
    () => '2 errors occurred:\n\t* permission denied\n\t* invalid token\n\n',
  ),
  onError(
    'without a token: 403',
    (error) => error === 'missing client token',
    403,
    () => 'permission denied',
  ),
  onError(
    'a new user needs a password or its hash',
    (error, { request }) => error === 'missing password' && request.path.includes('/users/'),
    400,
    () => '"password" or "password_hash" must be supplied',
  ),
  onError(
    'a login without a password has invalid credentials',
    (error, { request }) => error === 'missing password' && request.path.includes('/login/'),
    400,
    () => 'invalid credentials',
  ),
  onError(
    'malformed JSON',
    (error) => error.startsWith('failed to parse JSON input'),
    400,
    () => 'error parsing JSON',
  ),
  onError(
    'a malformed increment is rejected before the handler',
    (error) => error.includes('for field "increment"'),
    400,
    () => 'Field validation failed: error converting input later for field "increment": time: invalid duration "later"',
  ),
  onError(
    'a malformed duration has the error of the newer parser',
    (error) => OLDER_DURATION_ERROR.test(error),
    400,
    // `d` at the end is for days now.
    (error) =>
      error.replace(OLDER_DURATION_ERROR, (same, where: string, text: string) =>
        text.endsWith('d') ? same.replace(text, text.slice(0, -1)) : `${where}time: invalid duration "${text}"`,
      ),
  ),
  onError(
    'approle does not say which id is wrong',
    (error) => error === 'invalid role ID' || error === 'invalid secret id',
    400,
    () => 'invalid role or secret ID',
  ),
  onError(
    'a login without a role id has no name to lock',
    (error) => error === 'missing role_id',
    500,
    () => 'failed to determine alias name from login request',
  ),
  onEnvelope('a new secret id comes with its limits', (body, { request }) => {
    const { data } = body
    if (!isJsonObject(data) || data['secret_id_accessor'] === undefined || request.method !== 'POST') return body
    return { ...body, data: { ...data, secret_id_num_uses: 2, secret_id_ttl: 600 } }
  }),
  {
    name: 'fields have types, and metadata may be a list of pairs',
    apply: (response, { request }) => {
      const error = errorOf(response)
      if (error === null || !error.startsWith('Error decoding request')) return response
      return request.body?.['num_uses'] === undefined
        ? CREATED_WITH_PAIR
        : { status: 400, body: { errors: [NUM_USES_INVALID] } }
    },
  },
  {
    name: 'revoking by an unknown accessor is a warning',
    apply: (response, { request }) =>
      request.path === 'auth/token/revoke-accessor' && response.status === 400
        ? { status: 200, body: { ...EMPTY_ENVELOPE, warnings: ['No token found with this accessor'] } }
        : response,
  },
  onEnvelope('unknown fields of a body are named in a warning', (body, { request }) => {
    const unknown = Object.keys(request.body ?? {}).filter((field) => !CREATE_FIELDS.includes(field))
    if (!request.path.startsWith('auth/token/create') || unknown.length === 0) return body
    const warnings = [
      ...((body['warnings'] as readonly JsonValue[] | null) ?? []),
      `Endpoint ignored these unrecognized parameters: [${unknown.join(' ')}]`,
    ]
    return { ...body, warnings }
  }),
  onEnvelope('a root token carries no index', (body) => {
    const { auth } = body
    const policies = isJsonObject(auth) ? auth['policies'] : null
    const short = Array.isArray(policies) && policies.length === 1 && policies[0] === 'root'
    return isJsonObject(auth) && short && auth['client_token'] === '<service-token>'
      ? { ...body, auth: { ...auth, client_token: '<root-token>' } }
      : body
  }),
  onEnvelope('auth has mfa_requirement and num_uses', (body, { request }) => {
    const { auth } = body
    if (!isJsonObject(auth)) return body
    return { ...body, auth: { ...auth, mfa_requirement: null, num_uses: request.body?.['num_uses'] ?? 0 } }
  }),
  onEnvelope('kv metadata has custom_metadata', (body, { request }) => {
    const { data } = body
    if (!isJsonObject(data) || !/^secret\/(?:data|metadata)\//.test(request.path)) return body
    const withCustom = (metadata: JsonObject): JsonObject => sorted({ ...metadata, custom_metadata: null })
    if (data['created_time'] !== undefined) return { ...body, data: withCustom(data) }
    const { metadata } = data
    return isJsonObject(metadata) ? { ...body, data: { ...data, metadata: withCustom(metadata) } } : body
  }),
  onEnvelope('a mount says more of its plugin', (body, { request }) => {
    if (request.path !== 'sys/auth') return body
    const withPlugin = (mount: JsonObject): JsonObject => {
      const status = mount['type'] === 'token' ? {} : { deprecation_status: 'supported' }
      const plugin = { plugin_version: '', running_plugin_version: '<plugin-version>', running_sha256: '' }
      return sorted({ ...mount, ...status, ...plugin })
    }
    const withPlugins = (table: JsonObject): JsonObject =>
      Object.fromEntries(
        Object.entries(table).map(([key, value]) => [
          key,
          key.endsWith('/') && isJsonObject(value) ? withPlugin(value) : value,
        ]),
      )
    const { data } = body
    return { ...withPlugins(body), data: isJsonObject(data) ? withPlugins(data) : null }
  }),
  {
    name: 'the envelope ends with mount_type, which 404s and paths without a token leave empty',
    apply: (response, { request: { path } }) => {
      const { status, body } = response
      if (body?.['request_id'] === undefined) return response
      const isEmpty = status === 404 || NEEDS_NO_TOKEN.test(path) || body['wrap_info'] !== null
      const type = path === 'sys/wrapping/unwrap' ? '<type>' : mountTypeOf(path)
      return { status, body: { ...body, mount_type: isEmpty ? '' : type } }
    },
  },
]

/** The expected reply, and the differences that apply. */
export function wantedAnswer(step: RecordedStep): {
  readonly response: RecordedAnswer
  readonly rows: readonly string[]
} {
  let response: RecordedAnswer = { status: step.response.status, body: step.response.body ?? null }
  const rows: string[] = []
  for (const { name, apply } of RECORDED_DIFFERENCES) {
    const changed = apply(response, step)
    if (changed !== response) rows.push(name)
    response = changed
  }
  return { response, rows }
}
