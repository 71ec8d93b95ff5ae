/** The paths of the model: one entry for each path that plans use. */

import type { JsonObject, JsonValue, Method, VaultRequest } from '@fourtwelve/protocol'
import { find, type Moment } from './token-validity.ts'
import { status, type Expected } from './expected.ts'
import {
  expectedCreation,
  expectedLookup,
  expectedRenewal,
  expectedRevocation,
  expectedLookupSelf,
} from './expected-tokens.ts'
import { timeText } from './ttl.ts'
import {
  inCubbyhole,
  hasMount,
  secretIn,
  secretNames,
  versionIn,
  type Replayed,
  type StoredLease,
  type StoredSecret,
  type StoredToken,
} from './replayed-state.ts'

/** A request whose token has the permission. */
export interface AllowedRequest {
  readonly moment: Moment
  readonly request: VaultRequest
  /** After this use. */
  readonly token: StoredToken
  readonly lease: StoredLease | null
  /** The token in the body; empty if there is none. */
  readonly named: string
  readonly sudo: boolean
}

export interface PathModel {
  /** Whether the request may write, which only the active node can do. */
  readonly changes: boolean
  /** Whether a successful request has something to store. Absent: it always has. */
  readonly stores?: (allowed: AllowedRequest) => boolean
  readonly namesToken?: true
  readonly needsSudo?: true
  /** Decides between the capabilities `update` and `create`. Absent: always `update`. */
  readonly exists?: (moment: Moment, request: VaultRequest, token: StoredToken) => boolean
  readonly reply: (allowed: AllowedRequest) => Expected
}

const READS = { changes: false } as const
const CHANGES = { changes: true } as const
const NO_CONTENT = status(204)
/** A request that changes a secret succeeds without a write if the node has no such secret. */
const CHANGES_SECRET: PathModel = {
  ...CHANGES,
  stores: ({ moment, request }) => secretExists(moment, request),
  reply: () => NO_CONTENT,
}

/** By method and path. `*` is one segment. */
const PATHS: Readonly<Record<string, PathModel>> = {
  'GET secret/data/*': { ...READS, reply: readSecret },
  'POST secret/data/*': { ...CHANGES, exists: secretExists, reply: writeSecret },
  'DELETE secret/data/*': { ...CHANGES_SECRET, stores: hasCurrentVersion },
  'GET secret/metadata/*': { ...READS, reply: readMetadata },
  'DELETE secret/metadata/*': CHANGES_SECRET,
  'LIST secret/metadata': { ...READS, reply: listSecrets },
  'POST secret/delete/*': CHANGES_SECRET,
  'POST secret/undelete/*': CHANGES_SECRET,
  'POST secret/destroy/*': CHANGES_SECRET,
  'GET auth/token/lookup-self': { ...READS, reply: expectedLookupSelf },
  'POST auth/token/lookup': { ...READS, namesToken: true, reply: expectedLookup },
  'POST auth/token/create': { ...READS, reply: (allowed) => expectedCreation(allowed, false) },
  'POST auth/token/create-orphan': { ...READS, reply: (allowed) => expectedCreation(allowed, true) },
  'POST auth/token/renew-self': { ...CHANGES, reply: (allowed) => expectedRenewal(allowed, 'own') },
  'POST auth/token/renew': { ...CHANGES, namesToken: true, reply: (allowed) => expectedRenewal(allowed, 'named') },
  'POST auth/token/revoke-self': { ...CHANGES, reply: (allowed) => expectedRevocation(allowed, 'own') },
  'POST auth/token/revoke': {
    ...CHANGES,
    namesToken: true,
    stores: ({ moment, named }) => find(moment, named).kind === 'alive',
    reply: (allowed) => expectedRevocation(allowed, 'named'),
  },
  'POST auth/token/revoke-orphan': {
    ...CHANGES,
    needsSudo: true,
    namesToken: true,
    reply: (allowed) => expectedRevocation(allowed, 'orphan'),
  },
  'POST cubbyhole/*': {
    ...CHANGES,
    exists: ({ state }, { path }, token) =>
      token.type === 'service' && inCubbyhole(state, token.saltedId, nameIn(path)),
    reply: ({ token }) => status(token.type === 'batch' ? 400 : 204),
  },
  'POST sys/policies/acl/*': { ...CHANGES, reply: () => NO_CONTENT },
  'POST sys/mounts/*': {
    ...CHANGES,
    reply: ({ moment, request }) => status(hasMount(moment.state, `${nameIn(request.path)}/`) ? 400 : 204),
  },
}

/** Null for a path that does not exist. */
export const pathModel = ({ method, path }: { readonly method: Method; readonly path: string }): PathModel | null =>
  PATHS[`${method} ${path}`] ?? PATHS[`${method} ${path.slice(0, path.lastIndexOf('/'))}/*`] ?? null

/** The last segment of a path. */
const nameIn = (path: string): string => path.slice(path.lastIndexOf('/') + 1)

function secretExists({ state }: Moment, { path }: VaultRequest): boolean {
  return secretIn(state, nameIn(path)) !== null
}

const isGone = ({ destroyed, deletionTime }: StoredSecret['versions'][string], now: number): boolean =>
  destroyed || (deletionTime !== null && deletionTime <= now)

function hasCurrentVersion({ moment: { state, now }, request: { path } }: AllowedRequest): boolean {
  const secret = secretIn(state, nameIn(path))
  const version = secret?.versions[secret.currentVersion]
  return version !== undefined && !isGone(version, now)
}

function readSecret({ moment: { state, now }, request: { path, query } }: AllowedRequest): Expected {
  const secret = secretIn(state, nameIn(path))
  const number = Number(query['version'] ?? secret?.currentVersion ?? 0)
  const version = secret?.versions[number]
  if (secret === null || version === undefined) return status(404, { errors: [] })
  const metadata = { ...versionFields(version), version: number, custom_metadata: null }
  if (isGone(version, now)) return status(404, { data: { data: null, metadata } })
  const data = versionIn(state, nameIn(path), number)
  // A deletion removes the data before the metadata.
  return data === null ? status(500) : status(200, { data: { data: data as JsonObject, metadata } })
}

const versionFields = ({ createdTime, deletionTime, destroyed }: StoredSecret['versions'][string]): JsonObject => ({
  created_time: timeText(createdTime),
  deletion_time: deletionTime === null ? '' : timeText(deletionTime),
  destroyed,
})

function writeSecret({ moment: { state, now }, request: { path } }: AllowedRequest): Expected {
  const version = (secretIn(state, nameIn(path))?.currentVersion ?? 0) + 1
  return status(200, { data: { version, created_time: timeText(now), deletion_time: '', destroyed: false } })
}

function readMetadata({ moment: { state }, request: { path } }: AllowedRequest): Expected {
  const secret = secretIn(state, nameIn(path))
  if (secret === null) return status(404, { errors: [] })
  const { currentVersion, oldestVersion, versions } = secret
  return status(200, {
    data: {
      current_version: currentVersion,
      oldest_version: oldestVersion,
      versions: Object.fromEntries(
        Object.entries(versions).map(([number, version]): [string, JsonValue] => [number, versionFields(version)]),
      ),
    },
  })
}

function listSecrets({ moment: { state } }: { readonly moment: { readonly state: Replayed } }): Expected {
  const keys = secretNames(state)
  return keys.length === 0 ? status(404, { errors: [] }) : status(200, { data: { keys } })
}
