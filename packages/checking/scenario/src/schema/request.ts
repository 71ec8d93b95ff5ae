/**
 * A request in steps and flows: exactly one verb with its path, headers and body, values to save, and the expected
 * response. Whether the names in `${name}` are saved is checked later, for the whole file.
 */

import { MICROS_PER_SECOND, type JsonObject, type Method, type Micros } from '@fourtwelve/protocol'
import { z } from 'zod'
import { duration } from './durations.ts'
import { identifier } from './names.ts'
import type { SchemaContext } from './context.ts'
import type { BodyPath, ReplyExpectation, RequestTemplate, Save } from '../model/request-template.ts'
import { replyExpectation } from './reply.ts'
import { union } from './union.ts'
import { jsonObject, addIssue } from './strict-object.ts'

/** The keys of a step whose value is the path of a request. */
export const VERBS: Readonly<Record<Verb, Method>> = {
  get: 'GET',
  list: 'LIST',
  post: 'POST',
  put: 'PUT',
  patch: 'PATCH',
  delete: 'DELETE',
}
export type Verb = 'get' | 'list' | 'post' | 'put' | 'patch' | 'delete'

/** A request in `steps` or in a flow has exactly one of these keys. */
export const REQUEST_KEYS: readonly string[] = [...Object.keys(VERBS), 'login']

const PATH_LENGTH_MAX = 2_048

export const requestPath: z.ZodType<string, string> = z
  .string()
  .min(1)
  .max(PATH_LENGTH_MAX)
  .superRefine((text, zod) => {
    const bare = text.replace(/^\/?(v1\/)?/, '')
    if (bare !== text) addIssue(zod, text, 'must not start with "/" or "v1/"', bare)
    if (text.includes('?')) addIssue(zod, text, 'must not contain "?": use `query: {key: value}`')
  })

export const note: z.ZodOptional<z.ZodString> = z
  .string()
  .optional()
  .describe('A comment that explains the step to the reader. It has no effect on the run.')

const pathKey = requestPath.optional().describe('Path of the request, without /v1/.')

/** Returns the schemas of the keys that make up a `RequestTemplate`. */
export function requestShape(context: SchemaContext): RequestShape {
  return {
    get: pathKey,
    list: pathKey,
    post: pathKey,
    put: pathKey,
    patch: pathKey,
    delete: pathKey,
    query: z
      .record(z.string(), queryValue)
      .optional()
      .describe('Query parameters. Write `${name}` to insert a saved value.'),
    body: jsonObject.optional().describe('The JSON body. Write `${name}` to insert a saved value.'),
    token: identifier
      .optional()
      .describe(
        'The token to send: a saved name, `root`, or `none`. Default: the token of the last `login`, or else `root`.',
      ),
    index: z
      .union([identifier, z.array(identifier).max(INDEXES_MAX)], { error: 'must be a saved name or a list of them' })
      .optional()
      .describe('Names of saved values to send as X-Vault-Index.'),
    forward: z.boolean().optional().describe('If true, the request has the header `X-Vault-Forward: active-node`.'),
    inconsistent: z
      .union([z.string(), z.array(z.string()).max(INDEXES_MAX)], { error: 'must be a text or a list of them' })
      .optional()
      .describe(
        'The value of X-Vault-Inconsistent, such as forward-active-node. With a list, the header is sent once for each value.',
      ),
    wrap_ttl: duration
      .refine((ttl) => ttl > 0 && ttl % MICROS_PER_SECOND === 0, 'must be whole seconds, and at least 1s')
      .optional()
      .describe(
        'The duration to send as X-Vault-Wrap-TTL. The response then has only a wrapping token, in wrap_info.token.',
      ),
    remote_address: z
      .union([z.ipv4(), z.ipv6()], {
        error: (issue) => `must be an IP address such as 10.0.0.1, not ${JSON.stringify(issue.input)}`,
      })
      .optional()
      .describe('The IP address of the client, which Vault checks against bound CIDR blocks. Default: 127.0.0.1.'),
    save: saveKey,
    expect: replyExpectation(context)
      .optional()
      .describe('The expected response: a status code, or a mapping with keys such as `status` and `body`.'),
  }
}

export type RequestShape = {
  readonly get: OptionalPath
  readonly list: OptionalPath
  readonly post: OptionalPath
  readonly put: OptionalPath
  readonly patch: OptionalPath
  readonly delete: OptionalPath
  readonly query: z.ZodOptional<z.ZodType<Record<string, string | string[]>>>
  readonly body: z.ZodOptional<z.ZodType<JsonObject>>
  readonly token: z.ZodOptional<z.ZodType<string>>
  readonly index: z.ZodOptional<z.ZodType<string | string[]>>
  readonly forward: z.ZodOptional<z.ZodType<boolean>>
  readonly inconsistent: z.ZodOptional<z.ZodType<string | string[]>>
  readonly wrap_ttl: z.ZodOptional<z.ZodType<Micros>>
  readonly remote_address: z.ZodOptional<z.ZodType<string>>
  readonly save: z.ZodOptional<z.ZodType<readonly Save[]>>
  readonly expect: z.ZodOptional<z.ZodType<ReplyExpectation>>
}
type OptionalPath = z.ZodOptional<z.ZodType<string>>

/** The request in a parsed mapping, which has exactly one verb. */
export function requestTemplate(raw: RawRequest): RequestTemplate {
  const verb = VERB_ORDER.find((key) => raw[key] !== undefined)
  if (verb === undefined) throw new Error('a request without a verb: select its schema with unionByKey')
  const index = raw.index ?? []
  return {
    method: VERBS[verb],
    path: raw[verb] ?? '',
    query: raw.query ?? {},
    body: raw.body ?? null,
    token: tokenChoice(raw.token ?? 'root'),
    index: typeof index === 'string' ? [index] : index,
    forward: raw.forward ?? false,
    inconsistent: raw.inconsistent ?? '',
    ...(raw.wrap_ttl === undefined ? {} : { wrapTtl: raw.wrap_ttl }),
    remoteAddress: raw.remote_address ?? null,
    save: raw.save ?? [],
    expect: raw.expect ?? null,
  }
}

type RawRequest = z.output<z.ZodObject<RequestShape>>

const VERB_ORDER: readonly Verb[] = ['get', 'list', 'post', 'put', 'patch', 'delete']

/** The maximum number of values of `X-Vault-Index` or `X-Vault-Inconsistent` in one request. */
const INDEXES_MAX = 16

/** The values of `token` that are reserved, and so cannot name a saved value. */
export const TOKEN_WORDS: readonly string[] = ['root', 'none']

function tokenChoice(word: string): RequestTemplate['token'] {
  return word === 'root' || word === 'none' ? { kind: word } : { kind: 'saved', name: word }
}

const queryValue: z.ZodType<string | string[]> = union<string | string[]>(
  [z.array(z.string()), z.union([z.string(), z.number(), z.boolean()]).transform(String)],
  (value) =>
    Array.isArray(value) ? z.array(z.string()) : z.union([z.string(), z.number(), z.boolean()]).transform(String),
)

type SaveFrom = { readonly from: 'index' } | { readonly from: 'body'; readonly path: BodyPath }

const saveFrom: z.ZodType<SaveFrom> = z
  .string()
  .min(1)
  .transform((text): SaveFrom => (text === 'index' ? { from: 'index' } : { from: 'body', path: text.split('.') }))

const saveKey: RequestShape['save'] = z
  .record(identifier, saveFrom)
  .transform((fields) => Object.entries(fields).map(([name, from]): Save => ({ name, ...from })))
  .optional()
  .describe(
    'Values to save from the response. Maps each name to a field of the body, such as auth.client_token, or to `index` for the X-Vault-Index header.',
  )
