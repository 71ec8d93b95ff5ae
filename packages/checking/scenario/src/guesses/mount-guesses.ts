/** Corrects the sections that users guess in `given` for the engines and auth methods that have none. */

import { asObject, isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { formatValue } from '../problems/format-value.ts'
import { advise, write, type Correction, type Mapping } from './draft.ts'
import { isList, isText, pick } from './values.ts'

export function correctMounts(given: Mapping): void {
  given.correctKeys(['kubernetes', 'jwt', 'oidc'], (value) => {
    const roles = listByName(value, 'roles').map(([name, role]) => {
      const policies = pick(role, 'token_policies', 'policies')
      return [name, policies === undefined ? {} : { token_policies: policies }]
    })
    return write({ approles: Object.fromEntries(roles) }, ', because `login` takes only users and AppRoles')
  })
  given.correctKeys(['database'], (value) => {
    const config = { plugin_name: 'postgresql-database-plugin', connection_url: 'postgresql://db', allowed_roles: '*' }
    const roles = listByName(value, 'roles').map(([name, role]) => {
      const ttl = pick(role, 'default_ttl', 'ttl')
      const body = { db_name: 'db', creation_statements: 'CREATE ROLE "{{name}}"' }
      return { post: `database/roles/${name}`, body: ttl === undefined ? body : { ...body, default_ttl: ttl } }
    })
    return addRequests([mount('database', 'database'), { post: 'database/config/db', body: config }, ...roles])
  })
  given.correctKeys(['transit'], (value) =>
    addRequests([
      mount('transit', 'transit'),
      ...listByName(value, 'keys').map(([name]) => ({ post: `transit/keys/${name}` })),
    ]),
  )
  given.correctKeys(['mounts', 'engines'], (value, key) =>
    addRequests(
      listByName(value, key).map(([path, engine]) =>
        mount(path, isText(engine) ? engine : (pick(engine, 'type') ?? path)),
      ),
    ),
  )
}

const mount = (path: string, type: JsonValue): JsonObject => ({ post: `sys/mounts/${path}`, body: { type } })

const addRequests = (requests: readonly JsonObject[]): Correction =>
  advise(`put these into \`given.requests\` instead: ${formatValue(requests)}`)

/** Lists the entries of a mapping or a list of names, which may stand below `key`. */
function listByName(value: JsonValue, key: string): readonly (readonly [string, JsonValue])[] {
  const entries = pick(value, key) ?? value
  if (!isList(entries)) return Object.entries(asObject(entries))
  return entries.flatMap((item) => {
    const name = isJsonObject(item) ? pick(item, 'name', 'path') : item
    return isText(name) ? [[name, item] as const] : []
  })
}
