/** The `given` of a scenario: data that every node has at the start. */

import { z } from 'zod'
import type { JsonObject } from '@fourtwelve/protocol'
import type { SchemaContext } from './context.ts'
import type { Given } from '../model/scenario.ts'
import type { RequestTemplate } from '../model/request-template.ts'
import { note, ONE_VERB, requestPath, requestShape, requestTemplate, VERBS } from './request.ts'
import { jsonObject, jsonValue, strictObject } from './strict-object.ts'
import { unionByKey } from './union.ts'

export const NOTHING_GIVEN: Given = { policies: [], users: [], secrets: [], requests: [] }

/** The token fields that auth/userpass/users accepts. Vault ignores unknown fields, so a typo must be caught here. */
const TOKEN_FIELDS = [
  'token_policies',
  'token_ttl',
  'token_max_ttl',
  'token_explicit_max_ttl',
  'token_period',
  'token_num_uses',
  'token_type',
  'token_no_default_policy',
  'token_bound_cidrs',
] as const

const user: z.ZodType<JsonObject> = strictObject({
  password: z.string().min(1).describe('Add quotes if it looks like a number.'),
  policies: z.array(z.string()).optional().describe("Policies of the user's tokens."),
  ...Object.fromEntries(TOKEN_FIELDS.map((field) => [field, jsonValue.optional()])),
}).transform((raw): JsonObject => withoutUndefined(raw))

const SENT_BEFORE = 'the active node gets these requests before the run, and each must succeed'

/** These keys of a step need a running cluster. */
const STEP_KEYS = ['expect', 'node', 'client', 'mitigation', 'index', 'forward', 'inconsistent', 'remote_address']

function request(context: SchemaContext): z.ZodType<RequestTemplate> {
  const { expect: _e, index: _i, forward: _f, inconsistent: _c, remote_address: _r, ...shape } = requestShape(context)
  const schema = strictObject({ ...shape, note })
    .meta(ONE_VERB)
    .transform(requestTemplate)
  return unionByKey(
    Object.fromEntries(Object.keys(VERBS).map((verb) => [verb, schema])),
    Object.fromEntries(STEP_KEYS.map((key) => [key, `${SENT_BEFORE}: remove \`${key}\``])),
  )
}

export function given(context: SchemaContext): z.ZodType<Given> {
  return strictObject({
    policies: z
      .record(z.string().min(1), z.string())
      .optional()
      .describe('ACL policies. Maps the name of each policy to its text, in HCL or JSON.'),
    users: z
      .record(z.string().min(1), user)
      .optional()
      .describe(
        'Userpass users. Maps each user name to the fields of auth/userpass/users, such as `password` and `token_policies`.',
      ),
    secrets: z
      .record(requestPath, jsonObject)
      .optional()
      .describe('KV secrets. Maps the API path of each secret, such as secret/data/app, to its fields.'),
    requests: z
      .array(request(context))
      .optional()
      .describe(
        'Other requests, written like steps and sent in order before the run. Each must succeed, and can use `values` and what earlier ones have saved.',
      ),
  }).transform(({ policies = {}, users = {}, secrets = {}, requests = [] }): Given => {
    const place = (list: keyof Given, row: string | number): string => context.placeOf(['given', list, row])
    return {
      policies: Object.entries(policies).map(([name, hcl]) => ({ place: place('policies', name), name, hcl })),
      users: Object.entries(users).map(([name, fields]) => ({ place: place('users', name), name, fields })),
      secrets: Object.entries(secrets).map(([path, fields]) => ({ place: place('secrets', path), path, fields })),
      requests: requests.map((row, at) => ({ place: place('requests', at), ...row })),
    }
  })
}

function withoutUndefined(raw: Readonly<Record<string, JsonObject[string] | undefined>>): JsonObject {
  return Object.fromEntries(Object.entries(raw).flatMap(([key, value]) => (value === undefined ? [] : [[key, value]])))
}
