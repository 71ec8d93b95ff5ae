/** The `given` of a scenario: data that every node has at the start. */

import { z } from 'zod'
import type { JsonObject } from '@fourtwelve/protocol'
import type { SchemaContext } from './context.ts'
import type { Given } from '../model/scenario.ts'
import { requestPath, saveKey } from './request.ts'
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

type Write = Omit<Given['requests'][number], 'place'>

/** This schema rejects `save` outside a scenario, because only a scenario has requests that could use the value. */
const NO_SAVE = z
  .never({
    error: 'only a scenario can use a saved value: remove `save`',
  })
  .optional()

function write(maySave: boolean): z.ZodType<Write> {
  const shape = { body: jsonObject.optional(), save: maySave ? saveKey : NO_SAVE }
  const toWrite = (path: string, { body = {}, save = [] }: z.output<z.ZodObject<typeof shape>>): Write => ({
    path,
    body,
    ...(save.length === 0 ? {} : { save }),
  })
  const put = strictObject({ put: requestPath, ...shape }).transform((raw) => toWrite(raw.put, raw))
  const post = strictObject({ post: requestPath, ...shape }).transform((raw): Write => ({
    method: 'POST',
    ...toWrite(raw.post, raw),
  }))
  return unionByKey({ put, post }, { token: 'the root token sends all of `given`, even a login: remove `token`' })
}

export function given({ placeOf }: SchemaContext, { maySave }: { readonly maySave: boolean }): z.ZodType<Given> {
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
      .array(write(maySave))
      .optional()
      .describe(
        'A list of other writes, which are sent in order with the root token. Each has `put` or `post`, and `body`. In a scenario, `save` keeps values for the steps and all clients.',
      ),
  }).transform(({ policies = {}, users = {}, secrets = {}, requests = [] }): Given => {
    const place = (list: keyof Given, row: string | number): string => placeOf(['given', list, row])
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
