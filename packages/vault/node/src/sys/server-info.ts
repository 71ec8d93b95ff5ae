/** What a server tells about itself: versions, configuration, plugins, counts (docs/vault/system.md#server-info). */

import { micros, MICROS_PER_SECOND, wholeSeconds, type JsonObject } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import { errorOutcome, wrappedErrorOutcome } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import { listWithInfo, type Outcome } from '../messages/outcome.ts'
import { keyringOf } from '../records/keyring.ts'
import type { NodeState } from '../state/node-state.ts'
import { ENTITY_PREFIX, TOKEN_PREFIX } from '../storage/keys.ts'
import { BUILD_DATE, builtinVersion } from '../state/version.ts'
import { SANITIZED_CONFIG } from './sanitized-config.ts'

const readPath = (path: string, handle: (context: RequestContext) => Outcome): PathSpec => ({
  path,
  operations: { read: { on: 'any', handle } },
})

const counterPath = (name: string, handle: (context: RequestContext) => Outcome): PathSpec => ({
  ...readPath(`internal/counters/${name}`, handle),
  forwardsUnchecked: [1, 7, 6],
})

const EXPERIMENTS = ['events.alpha1', 'core.audit.events.alpha1', 'secrets.import.alpha1']

export const SERVER_INFO_PATHS: readonly PathSpec[] = [
  { path: 'version-history', operations: { list: { on: 'any', handle: listVersions } } },
  SANITIZED_CONFIG,
  {
    ...readPath('experiments', () => ({ kind: 'data', data: { available: EXPERIMENTS, enabled: [] } })),
    onlyIn: 'vault',
  },
  readPath('plugins/catalog', listPlugins),
  {
    path: 'plugins/catalog/:type',
    sudo: true,
    operations: { list: { on: 'any', handle: listPluginsOfType } },
  },
  counterPath('tokens', (context) => count(context, 'service_tokens', TOKEN_PREFIX)),
  counterPath('entities', (context) => count(context, 'entities', ENTITY_PREFIX)),
  counterPath('requests', () => errorOutcome(404, 'The functionality has been removed on this path')),
]

/** The version history always has one entry, which is the configured version. */
function listVersions({ turn: { node } }: RequestContext): Outcome {
  const installed = micros(wholeSeconds(keyringOf(node).created) * MICROS_PER_SECOND)
  const info = { build_date: BUILD_DATE, previous_version: null, timestamp_installed: rfc3339Nano(installed) }
  return listWithInfo([{ key: node.config.version, info }])
}

interface CatalogEntry {
  readonly name: string
  readonly type: 'auth' | 'secret'
  readonly version: string
}

function catalogOf({ config, catalog }: NodeState): readonly CatalogEntry[] {
  const version = builtinVersion(config)
  const methods = catalog.auth.map(({ type }): CatalogEntry => ({ name: type, type: 'auth', version }))
  const engines = catalog.secret.map(({ type, pluginVersion }): CatalogEntry => ({
    name: type,
    type: 'secret',
    version: pluginVersion ?? version,
  }))
  const byName = (a: CatalogEntry, b: CatalogEntry): number => (a.name < b.name ? -1 : 1)
  return [...methods.toSorted(byName), ...engines.toSorted(byName)]
}

const namesOf = (plugins: readonly CatalogEntry[], wanted: string): readonly string[] =>
  plugins.filter(({ type }) => type === wanted).map(({ name }) => name)

/** The database plugins that Vault lists. The database engine accepts all of them, because it never runs one. */
const DATABASE_PLUGINS = `
  cassandra couchbase elasticsearch hana influxdb mongodb mongodbatlas mssql mysql-aurora mysql mysql-legacy mysql-rds
  postgresql redis redis-elasticache redshift snowflake
`
  .trim()
  .split(/\s+/)
  .map((name) => `${name}-database-plugin`)

function listPlugins({ turn }: RequestContext): Outcome {
  const plugins = catalogOf(turn.node)
  const detailed = plugins.map(({ name, type, version }): JsonObject => ({
    builtin: true,
    deprecation_status: 'supported',
    name,
    type,
    version,
  }))
  return {
    kind: 'data',
    data: { auth: namesOf(plugins, 'auth'), database: DATABASE_PLUGINS, detailed, secret: namesOf(plugins, 'secret') },
  }
}

function listPluginsOfType({ turn, params }: RequestContext): Outcome {
  const { type = '' } = params
  if (!['auth', 'database', 'secret'].includes(type)) return wrappedErrorOutcome(405, 'unsupported operation')
  return { kind: 'keys', keys: type === 'database' ? DATABASE_PLUGINS : namesOf(catalogOf(turn.node), type) }
}

function count({ turn }: RequestContext, name: string, prefix: string): Outcome {
  const total = turn.node.store.count(prefix)
  return { kind: 'data', data: { counters: { [name]: { total } } } }
}
