/** The initial data of the scenarios of `fuzz --wide`. */

import type { JsonObject } from '@fourtwelve/protocol'
import { GIVEN } from './generate-script.ts'

const addRole = (name: string, fields: JsonObject): JsonObject => ({
  put: `auth/approle/role/${name}`,
  body: { role_id: name, token_policies: ['app'], ...fields },
})

const allow = (path: string): string =>
  `path "${path}/*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }`

export const WIDE_GIVEN: JsonObject = {
  ...GIVEN,
  policies: { app: ['secret', 'auth/token', 'transit', 'database'].map(allow).join(' ') },
  requests: [
    { put: 'sys/mounts/transit', body: { type: 'transit' } },
    { put: 'transit/keys/shared' },
    { put: 'sys/auth/approle', body: { type: 'approle' } },
    addRole('job', {}),
    addRole('baker', { token_type: 'batch', token_ttl: '1h' }),
    addRole('once', { secret_id_num_uses: 1 }),
    { put: 'sys/mounts/database', body: { type: 'database' } },
    {
      put: 'database/config/pg',
      body: { plugin_name: 'postgresql-database-plugin', connection_url: 'postgresql://db/app', allowed_roles: 'app' },
    },
    { put: 'database/roles/app', body: { db_name: 'pg', creation_statements: 'CREATE ROLE', default_ttl: '2s' } },
  ],
}
