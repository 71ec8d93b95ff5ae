/**
 * How KV version 2 stores a secret: its metadata, and the data of each version, each under its own key. So writing a
 * new version takes at least two log entries, and a standby may have applied only the first.
 */

import type { JsonObject, Micros } from '@fourtwelve/protocol'
import type { PluginContext, StorageKey } from '@fourtwelve/vault-sdk'

export interface SecretMetadata {
  /** The current version is 0 until the first version is written. */
  readonly currentVersion: number
  /** A new secret has 0 here until it reaches its limit of versions. */
  readonly oldestVersion: number
  readonly createdTime: Micros
  readonly updatedTime: Micros
  /** The higher of this limit and the mount's applies. 0 means not set. */
  readonly maxVersions: number
  readonly casRequired: boolean
  /**
   * The seconds after which a new version is deleted, or 0 if not set. `deletionTime` combines this with the mount's
   * setting.
   */
  readonly deleteVersionAfter: number
  /** Null for none, as in Vault's responses. */
  readonly customMetadata: Readonly<Record<string, string>> | null
  /** The keys are version numbers. */
  readonly versions: Readonly<Record<string, VersionMetadata>>
}

export interface VersionMetadata {
  readonly createdTime: Micros
  /**
   * The deletion time may be in the future. It is null if the version is neither deleted nor scheduled for deletion.
   */
  readonly deletionTime: Micros | null
  readonly destroyed: boolean
}

export interface SecretVersion {
  /** Null if the client wrote null. */
  readonly data: JsonObject | null
}

export const emptyMetadata = (now: Micros): SecretMetadata => ({
  currentVersion: 0,
  oldestVersion: 0,
  createdTime: now,
  updatedTime: now,
  maxVersions: 0,
  casRequired: false,
  deleteVersionAfter: 0,
  customMetadata: null,
  versions: {},
})

export const METADATA_PREFIX = 'metadata/'
export const metadataKey = (path: string): StorageKey<SecretMetadata> => METADATA_PREFIX + path
export const versionKey = (path: string, version: number): StorageKey<SecretVersion> => `versions/${path}/${version}`

/** Empty for the root of the mount. */
export const secretPath = (context: PluginContext): string => context.params['path'] ?? ''

export const metadataOf = (context: PluginContext): SecretMetadata | undefined =>
  context.storage.get(metadataKey(secretPath(context)))

export const isGone = (version: VersionMetadata, now: Micros): boolean =>
  version.destroyed || (version.deletionTime !== null && version.deletionTime <= now)
