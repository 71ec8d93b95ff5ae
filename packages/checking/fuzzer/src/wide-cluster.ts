/** The switch values and the initial data that only the scenarios of `fuzz --wide` use. */

import { isJsonObject, SWITCHES, type JsonObject } from '@fourtwelve/protocol'
import type { Dice } from './dice.ts'
import { isDrawnByAll } from './generate-cluster.ts'
import { GIVEN } from './generate-script.ts'

const TURNED_SHARE = 0.2
/** The switches that are newer than `--wide` are drawn last, so that a seed keeps its values of the other switches. */
const DRAWN_LAST: readonly string[] = ['standby_writes']
const IN_DRAWING_ORDER = Object.entries(SWITCHES).toSorted(([a], [b]) => DRAWN_LAST.indexOf(a) - DRAWN_LAST.indexOf(b))

/** Returns the server settings with a random selection of switches set to values that are used only with `--wide`. */
export function addWideSwitches(dice: Dice, server: JsonObject = {}): JsonObject {
  const turned = IN_DRAWING_ORDER.flatMap(([name, { values }]) => {
    const usual = name === 'failover' ? 'quick' : values[0]
    const left = values.filter((value) => value !== usual && !isDrawnByAll(name, value))
    return left.length > 0 && dice.happens(TURNED_SHARE) ? [[name, dice.pick(left)] as const] : []
  })
  const { switches } = server
  return { ...server, switches: { ...(isJsonObject(switches) ? switches : {}), ...Object.fromEntries(turned) } }
}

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
