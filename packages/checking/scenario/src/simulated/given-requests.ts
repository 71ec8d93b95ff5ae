/** Turns the `given` data of a scenario or a configuration into requests, and checks their replies. */

import {
  isReadMethod,
  parseJsonObject,
  textsOf,
  vaultRequest,
  WARNING_HEADER,
  type JsonObject,
  type ServedReply,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { joinErrors } from '../evaluate/check-reply.ts'
import type { RequestTemplate } from '../model/request-template.ts'
import { listWrittenRequests, type Given, type Scenario } from '../model/scenario.ts'
import { collectSharedValues, requestOf, saveFrom } from '../requests/request.ts'
import { namesUsedBy, unsavedNames } from '../schema/placeholders.ts'

export interface GivenRequest extends Pick<RequestTemplate, 'method' | 'path' | 'save'> {
  /** `place` is `file:line:column`, `--set a.b=c`, or the name of the function that got the data as an option. */
  readonly place: string
  /** `key` is the path of the data in the user's configuration, such as `given.users.ci`. */
  readonly key: string
  /** `source` has all data that `complete` uses, so that requests can be compared as JSON. */
  readonly source: object
  /** Returns the request to send after the replies `earlier`, or null if one of those lacks a value that it needs. */
  readonly complete: (earlier: readonly Pick<ServedReply, 'reply'>[], rootToken: string) => VaultRequest | null
}

/** The body is parsed like one that came over HTTP, which replaces the lone surrogates that no disk can store. */
const receive = (request: VaultRequest): VaultRequest =>
  request.body.kind === 'json'
    ? {
        ...request,
        body: { kind: 'json', value: parseJsonObject(JSON.stringify(request.body.value)) ?? request.body.value },
      }
    : request

export function givenRequests(given: Given, values: Scenario['values'] = {}): readonly GivenRequest[] {
  const { policies, users, secrets, requests } = given
  // Policies, users and secrets are data, so a `${name}` in them stays as it is.
  const write = (place: string, key: string, path: string, value: JsonObject): GivenRequest => ({
    place,
    key: `given.${key}`,
    method: 'POST',
    path,
    save: [],
    source: value,
    complete: (_, token) => receive(vaultRequest('POST', path, { token, body: { kind: 'json', value } })),
  })
  const ofRoles = requests.length - listWrittenRequests(given).length
  const send = (template: Given['requests'][number], at: number): GivenRequest => {
    const usesNames = namesUsedBy(template).length > 0
    return {
      ...template,
      key: template.role === undefined ? `given.requests.${at - ofRoles}` : `given.approles.${template.role}`,
      source: usesNames ? values : {},
      complete(earlier, rootToken) {
        const before = { ...given, requests: usesNames ? requests.slice(0, at) : [] }
        const saved = collectSharedValues({ values, given: before }, earlier)
        return unsavedNames(template, saved).length > 0 ? null : receive(requestOf(template, saved, rootToken))
      },
    }
  }
  return [
    ...policies.map(({ place, name, hcl }) =>
      write(place, `policies.${name}`, `sys/policies/acl/${name}`, { policy: hcl }),
    ),
    ...users.slice(0, 1).map(({ place }) => write(place, 'users', 'sys/auth/userpass', { type: 'userpass' })),
    ...users.map(({ place, name, fields }) => write(place, `users.${name}`, `auth/userpass/users/${name}`, fields)),
    ...secrets.map(({ place, path, fields }) =>
      write(place, `secrets.${path}`, path, isVersionTwo(path) ? { data: fields } : fields),
    ),
    ...requests.map(send),
  ]
}

/** A write to KV version 2 must wrap the secret's fields in `data`. */
const isVersionTwo = (path: string): boolean => path.startsWith('secret/data/')

/**
 * The error for a scenario that cannot run, as when Vault rejects a request of `given`. Its message starts with the
 * place in the file.
 */
export class GivenError extends Error {
  /** Whether the node has answered that it does not simulate a feature of the write. `cause` has that answer. */
  get needsRealServer(): boolean {
    return String(this.cause).includes('not simulated: ')
  }
}

/**
 * Returns Vault's warnings, such as one about an unknown field. Throws GivenError for the first reply with an error,
 * or without a value to save. `replies` are in the order of `requests`. `explain` returns further sentences about an
 * error.
 */
export function checkGivenReplies(
  requests: readonly (Pick<GivenRequest, 'place' | 'key' | 'method' | 'path'> & Partial<Pick<GivenRequest, 'save'>>)[],
  replies: readonly Pick<ServedReply, 'reply'>[],
  explain: (errors: readonly string[]) => readonly string[] = () => [],
): readonly string[] {
  return requests.flatMap(({ place, key, method, path, save = [] }, at) => {
    const reply = replies[at]?.reply
    if (reply === undefined) return []
    const warnings =
      reply.body === null ? [reply.headers?.[WARNING_HEADER] ?? []].flat() : textsOf(reply.body['warnings'])
    const [missing] = reply.status < 300 ? saveFrom({ save }, reply, new Map()) : []
    if (missing !== undefined)
      throw new GivenError(`${place}: ${key}: the response to ${method} ${path} has no ${missing}: correct \`save\``, {
        cause: `the response has no ${missing}`,
      })
    if (reply.status < 300) return warnings.map((text) => `${place}: ${key}: warning for ${method} ${path}: ${text}`)
    const errors = textsOf(reply.body?.['errors'])
    const reason = joinErrors([...errors, ...warnings])
    const fix =
      findPathFix(path, reason, requests) ??
      [isReadMethod(method) ? 'correct its path' : 'correct its data', ...explain(errors)].join('. ')
    const outcome = reason === '' ? reply.status : `${reply.status} (${reason})`
    throw new GivenError(`${place}: ${key}: ${method} ${path} returned ${outcome}: ${fix}`, { cause: reason })
  })
}

/** Returns how to correct a path that Vault does not know, or null if Vault's reason is not about the path. */
function findPathFix(
  path: string,
  reason: string,
  requests: readonly Pick<GivenRequest, 'key' | 'path'>[],
): string | null {
  if (reason.startsWith('no handler for route')) return enableFirst(path)
  const enabling = requests.find((request) => request.path === path)?.key ?? ''
  const [, section] = /^given\.(users|approles)/.exec(enabling) ?? []
  if (reason.includes('path is already in use') && section !== undefined)
    return `remove this request, because \`${section}\` enables that auth method`
  if (!reason.startsWith('Invalid path for a versioned K/V')) return null
  const created = requests.flatMap((request) => /^sys\/mounts\/(.+?)\/?$/.exec(request.path)?.[1] ?? [])
  const mount = ['secret', ...created].find((name) => path.startsWith(`${name}/`))
  if (mount === undefined) return 'add data/ after the name of the mount'
  return `use the path ${mount}/data${path.slice(mount.length)}`
}

/**
 * Returns the advice for data on a missing mount. `requests` are sent last, so the data has to move there, after the
 * request that creates the mount.
 */
function enableFirst(path: string): string {
  const [first = '', second = ''] = path.split('/')
  const [kind, name] = first === 'auth' ? ['auth', second] : ['mounts', first]
  const isKv = kind === 'mounts' && second === 'data'
  const [what, type] = isKv ? ['this with body: { data: FIELDS }', 'kv-v2'] : ['this', name]
  return `enable ${name} first: write ${what} in \`requests\`, after { put: sys/${kind}/${name}, body: { type: ${type} } }`
}
