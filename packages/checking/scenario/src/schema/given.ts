/** The `given` of a scenario: data that every node has at the start. */

import { z } from 'zod'
import type { JsonObject } from '@fourtwelve/protocol'
import { APPROLE_MOUNT_REQUEST, expandRole } from './approle-requests.ts'
import type { SchemaContext } from './context.ts'
import type { Given } from '../model/scenario.ts'
import type { RequestTemplate } from '../model/request-template.ts'
import { note, requestPath, requestShape, requestTemplate, VERBS } from './request.ts'
import { addIssue, jsonObject, jsonValue, strictObject } from './strict-object.ts'
import { parseWith, unionByKey } from './union.ts'

export const NOTHING_GIVEN: Given = { policies: [], users: [], secrets: [], requests: [] }

/** The token fields of a user or a role. Vault ignores unknown fields, so a typo must be caught here. */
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

const tokenShape = {
  policies: z.array(z.string()).optional().describe('The policies of the tokens, like `token_policies`.'),
  ...Object.fromEntries(TOKEN_FIELDS.map((field) => [field, jsonValue.optional()])),
}

const user: z.ZodType<JsonObject> = strictObject({
  password: z.string().min(1).describe('Add quotes if it looks like a number.'),
  ...tokenShape,
}).transform((raw): JsonObject => withoutUndefined(raw))

const ROLE_FIELDS = ['secret_id_ttl', 'secret_id_num_uses', 'secret_id_bound_cidrs', 'local_secret_ids'] as const

const roleId = z.string().min(1).optional().describe('Default: the name of the role.')

const approle: z.ZodType<JsonObject> = strictObject({
  role_id: roleId,
  secret_id: roleId,
  bind_secret_id: z.boolean().optional().describe('If false, a login needs no secret ID.'),
  ...Object.fromEntries(ROLE_FIELDS.map((field) => [field, jsonValue.optional()])),
  ...tokenShape,
}).transform((raw): JsonObject => withoutUndefined(raw))

/** A name with a slash would address another path of the auth method than that of a role. */
const ROLE_NAME = /^[\w.-]{1,128}$/

const approles = z.record(z.string(), approle).superRefine((roles, zod) => {
  for (const name of Object.keys(roles).filter((one) => !ROLE_NAME.test(one)))
    addIssue(zod, name, `${JSON.stringify(name)} cannot name a role: use 1 to 128 letters, digits, ".", "-" or "_"`)
})

const SENT_BEFORE = 'the active node gets these requests before the run, and each must succeed'

/** These keys of a step need a running cluster. */
const STEP_KEYS = ['expect', 'node', 'client', 'mitigation', 'index', 'forward', 'inconsistent', 'remote_address']

function request(context: SchemaContext): z.ZodType<RequestTemplate> {
  const { expect: _e, index: _i, forward: _f, inconsistent: _c, remote_address: _r, ...shape } = requestShape(context)
  const schema = strictObject({ ...shape, note })
    .meta({ oneOf: Object.keys(VERBS).map((verb) => ({ required: [verb] })) })
    .transform(requestTemplate)
  return unionByKey(Object.fromEntries(Object.keys(VERBS).map((verb) => [verb, schema])), {
    login:
      '`login` is for steps and flows: for a token from before the run, write { post: auth/token/create, body: { policies: [POLICY] }, save: { old: auth.client_token } }',
    ...Object.fromEntries(STEP_KEYS.map((key) => [key, `${SENT_BEFORE}: remove \`${key}\``])),
  })
}

export function given(context: SchemaContext): z.ZodType<Given> {
  const givenRequest = request(context)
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
    approles: approles
      .optional()
      .describe(
        'AppRoles. Maps the name of each role to its fields, such as `token_policies`. `role_id` and `secret_id` default to that name.',
      ),
    requests: z
      .array(givenRequest)
      .optional()
      .describe(
        'Other requests, written like steps and sent in order before the run. Each must succeed, and can use `values` and what earlier ones have saved.',
      ),
  }).transform(({ policies = {}, users = {}, secrets = {}, approles: roles = {}, requests = [] }, zod): Given => {
    const place = (list: string, row: string | number): string => context.placeOf(['given', list, row])
    const ofRoles = Object.entries(roles).flatMap(([name, fields], at) =>
      [...(at === 0 ? [APPROLE_MOUNT_REQUEST] : []), ...expandRole(name, fields)].map((row) => ({
        place: place('approles', name),
        role: name,
        ...parseWith(givenRequest, row, zod),
      })),
    )
    return {
      policies: Object.entries(policies).map(([name, hcl]) => ({ place: place('policies', name), name, hcl })),
      users: Object.entries(users).map(([name, fields]) => ({ place: place('users', name), name, fields })),
      secrets: Object.entries(secrets).map(([path, fields]) => ({ place: place('secrets', path), path, fields })),
      requests: [...ofRoles, ...requests.map((row, at) => ({ place: place('requests', at), ...row }))],
    }
  })
}

function withoutUndefined(raw: Readonly<Record<string, JsonObject[string] | undefined>>): JsonObject {
  return Object.fromEntries(Object.entries(raw).flatMap(([key, value]) => (value === undefined ? [] : [[key, value]])))
}
