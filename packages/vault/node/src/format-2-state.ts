/** Converts what a data directory of format 2 has stored into today's keys and values. */

import type { Micros, StoredValue } from '@fourtwelve/protocol'
import type { Mount } from './mounts/mount.ts'
import type { Alias, Entity } from './records/entity.ts'
import type { Lease } from './records/lease.ts'
import type { TokenEntry } from './records/token-entry.ts'
import {
  ENTITY_PREFIX,
  KEYRING_KEY,
  LEASE_PREFIX,
  MOUNT_PREFIX,
  mountKey,
  mountPrefix,
  TOKEN_PREFIX,
  tokenKey,
  tokenLeaseKey,
} from './storage/keys.ts'
import { newKeyring } from './records/keyring.ts'

type Values = ReadonlyMap<string, StoredValue>

type LegacyMount = Omit<Mount, 'namespace'>
type LegacyToken = Omit<TokenEntry, 'namespace' | 'boundCidrs' | 'role'>
type LegacyLease = Omit<Lease, 'owner' | 'numUses'> & { readonly saltedId: string }

interface LegacyEntity extends Pick<Entity, 'id' | 'name' | 'metadata' | 'creationTime'> {
  readonly aliases: readonly Pick<Alias, 'id' | 'mountAccessor' | 'name' | 'metadata'>[]
}

interface LegacyUser {
  /** Which fields were set by their deprecated names, such as `ttl` for `token_ttl`. The others are false or 0. */
  readonly older: Readonly<Record<string, boolean | number>>
}

const OLDER_NAMES: Readonly<Record<string, string>> = {
  policies: 'policies',
  ttl: 'ttl',
  maxTtl: 'max_ttl',
  boundCidrs: 'bound_cidrs',
}

const KEY_IN_MOUNT = /^logical\/([^/]+)\/(.*)$/s

export function convertFormat2State(values: Values, now: Micros): Values {
  const mounts = new Map<string, Mount>()
  for (const [key, value] of values) {
    if (!key.startsWith(MOUNT_PREFIX)) continue
    const mount = value as LegacyMount
    mounts.set(mount.uuid, { namespace: '', ...mount })
  }
  const converted = new Map<string, StoredValue>([[KEYRING_KEY, newKeyring(now)]])
  for (const mount of mounts.values()) converted.set(mountKey(mount.path), mount)
  for (const [key, value] of values) {
    const [, uuid = '', name = ''] = KEY_IN_MOUNT.exec(key) ?? []
    const mount = mounts.get(uuid)
    // Local mounts have a prefix of their own today.
    if (mount !== undefined)
      converted.set(mountPrefix(mount) + name, mount.type === 'userpass' ? convertUser(value as LegacyUser) : value)
    else if (key.startsWith(TOKEN_PREFIX)) converted.set(key, convertToken(value as LegacyToken))
    else if (key.startsWith(ENTITY_PREFIX)) converted.set(key, convertEntity(value as LegacyEntity))
    else if (key.startsWith(LEASE_PREFIX)) {
      const lease = value as LegacyLease
      // In format 2, only tokens had leases, so a lease without a token is dropped.
      const token = values.get(tokenKey(lease.saltedId)) as LegacyToken | undefined
      if (token !== undefined) converted.set(tokenLeaseKey(token), convertLease(lease, token))
    } else if (!key.startsWith(MOUNT_PREFIX)) converted.set(key, value)
  }
  return converted
}

const convertUser = (user: LegacyUser): StoredValue => ({
  ...user,
  older: Object.entries(OLDER_NAMES).flatMap(([field, name]) => (Number(user.older[field]) > 0 ? [name] : [])),
})

const convertToken = ({ type, ...rest }: LegacyToken): TokenEntry => ({
  type,
  namespace: '',
  ...rest,
  boundCidrs: [],
  role: '',
})

const convertLease = ({ saltedId, grantedTtl, maxTtl, ...rest }: LegacyLease, token: LegacyToken): Lease => ({
  owner: saltedId,
  ...rest,
  // The uses that the token was created with were not stored, only those that are left.
  numUses: Math.max(0, token.numUses),
  grantedTtl,
  maxTtl,
})

function convertEntity(entity: LegacyEntity): Entity {
  const times = { creationTime: entity.creationTime, lastUpdateTime: entity.creationTime }
  const aliases = entity.aliases.map((alias) => ({ ...alias, customMetadata: null, ...times }))
  return { ...entity, namespace: '', policies: [], disabled: false, mergedEntityIds: [], aliases, ...times }
}
