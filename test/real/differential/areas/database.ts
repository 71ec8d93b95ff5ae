/** The database engine, and the leases of its credentials. The real server's database is `peer.ts`. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { DURATION, fields, oneOf, step, type Area } from './area.ts'

export const MOUNT = '${run}-db'
const NAME = fc.constantFrom('app', 'job')
const CONNECTION: JsonObject = {
  plugin_name: 'postgresql-database-plugin',
  connection_url: 'postgresql://{{username}}:{{password}}@${peer}/postgres?sslmode=disable',
  username: 'vault',
  password: 'pw',
  verify_connection: false,
}
const CONNECTION_OPTIONS = fields({
  allowed_roles: fc.constantFrom<JsonObject[string]>('*', 'app', ['app', 'job'], [], 'app,job'),
  root_rotation_statements: fc.constantFrom<JsonObject[string]>(['ALTER USER x'], 'one;two'),
  max_open_connections: fc.constantFrom(3, '4'),
})
const STATEMENTS = fc.constantFrom<JsonObject[string]>('CREATE ROLE "{{name}}"', ['one', 'two'])
const ROLE = fields({
  db_name: fc.constantFrom('main', 'none'),
  default_ttl: DURATION,
  max_ttl: DURATION,
  creation_statements: STATEMENTS,
  revocation_statements: STATEMENTS,
  renew_statements: STATEMENTS,
  credential_type: fc.constantFrom('password', 'other'),
})

const CREATE = 'CREATE ROLE "{{name}}"'
const STATIC_ROLE: JsonObject = { db_name: 'main', username: 'app', rotation_period: '1h' }

const LEASED = { save: { lease: 'lease_id' } }

export const database: Area = {
  name: 'database',
  paths: { database: MOUNT },
  parameters: {
    ':name': ['app', 'app', 'job'],
    'config/:name': ['main'],
    'reset/:name': ['main', 'none'],
    'rotate-root/:name': ['main', 'none'],
    'static-roles/:name': ['fixed'],
    'static-creds/:name': ['fixed', 'none'],
    'rotate-role/:name': ['fixed', 'none'],
  },
  bodies: {
    'config/:name': CONNECTION,
    'roles/:name': { db_name: 'main', creation_statements: CREATE },
    'static-roles/:name': STATIC_ROLE,
  },
  values: { plugin_name: ['postgresql-database-plugin'], db_name: ['main', 'none', ''] },
  opening: [
    step('POST', `sys/mounts/${MOUNT}`, { type: 'database' }),
    step('POST', `${MOUNT}/config/main`, { ...CONNECTION, allowed_roles: '*' }),
    step('POST', `${MOUNT}/roles/app`, {
      db_name: 'main',
      creation_statements: CREATE,
      default_ttl: '1h',
      max_ttl: '3h',
    }),
    step('POST', `${MOUNT}/static-roles/fixed`, STATIC_ROLE),
    step('GET', `${MOUNT}/creds/app`, undefined, LEASED),
  ],
  steps: oneOf(
    [3, CONNECTION_OPTIONS.map((body) => step('POST', `${MOUNT}/config/main`, { ...CONNECTION, ...body }))],
    [3, fc.constantFrom('main', 'none').map((name) => step('GET', `${MOUNT}/config/${name}`))],
    [1, fc.constant(step('DELETE', `${MOUNT}/config/main`))],
    [
      5,
      fc
        .tuple(NAME, ROLE)
        .map(([name, body]) =>
          step('POST', `${MOUNT}/roles/${name}`, { db_name: 'main', creation_statements: CREATE, ...body }),
        ),
    ],
    [4, NAME.map((name) => step('GET', `${MOUNT}/roles/${name}`))],
    [1, NAME.map((name) => step('DELETE', `${MOUNT}/roles/${name}`))],
    [2, fc.constantFrom('config', 'roles').map((path) => step('LIST', `${MOUNT}/${path}`))],
    [4, NAME.map((name) => step('GET', `${MOUNT}/creds/${name}`, undefined, LEASED))],
    [
      3,
      fc
        .constantFrom('leases/lookup', 'leases/lookup', 'leases/revoke')
        .map((path) => step('POST', `sys/${path}`, { lease_id: '${lease}' })),
    ],
    [
      3,
      fc
        .tuple(fc.constantFrom('renew', 'leases/renew'), DURATION)
        .map(([path, increment]) => step('POST', `sys/${path}`, { lease_id: '${lease}', increment })),
    ],
    [1, fc.constantFrom('renew', 'leases/renew').map((path) => step('POST', `sys/${path}/\${lease}`))],
  ),
}
