/** Expands `given.approles` into the requests that create the roles. */

import type { JsonObject } from '@fourtwelve/protocol'
import { escapePlaceholders, escapeObject } from './placeholders.ts'

export const APPROLE_MOUNT_REQUEST: JsonObject = { post: 'sys/auth/approle', body: { type: 'approle' } }

/** Returns the body of a login. Both IDs default to the name of the role, unless the role needs no secret ID. */
export function readRoleCredentials(name: string, fields: JsonObject): JsonObject {
  const { role_id = name, secret_id = fields['bind_secret_id'] === false ? undefined : name } = fields
  return { role_id, ...(secret_id === undefined ? {} : { secret_id }) }
}

/** A role is data, like a user, so a `${name}` in it stays as it is. */
export function expandRole(name: string, fields: JsonObject): readonly JsonObject[] {
  const { secret_id, ...role } = { ...readRoleCredentials(name, fields), ...fields }
  const path = escapePlaceholders(`auth/approle/role/${name}`)
  return [
    { post: path, body: escapeObject(role) },
    ...(secret_id === undefined ? [] : [{ post: `${path}/custom-secret-id`, body: escapeObject({ secret_id }) }]),
  ]
}
