/** A key as responses describe it, without its secrets. */

import { base64, wholeSeconds, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import type { Content, PluginContext } from '@fourtwelve/vault-sdk'
import { ed25519 } from '@noble/curves/ed25519.js'
import { canDerive, canEncrypt, canSign, KEY_TYPES } from './key-types.ts'
import { deriveSecret, listUsableVersions, nameOf, type Key, type KeyVersion, type Milestone } from './key.ts'
import { ED25519_SEED_BYTES } from './rotation.ts'

interface Extras {
  readonly warnings?: readonly string[]
  /** The context for which a derived key shows its public keys. */
  readonly derivation?: Uint8Array
}

export function showKey(context: PluginContext, key: Key, extras: Extras = {}): Content {
  const { warnings = [], derivation = new Uint8Array() } = extras
  const type = KEY_TYPES[key.type]
  const versions = listUsableVersions(key).map(
    ([number, version]) => [number, showVersion(key, Number(number), version, derivation)] as const,
  )
  const data = {
    ...showSettings(key),
    name: nameOf(context),
    type: key.type,
    auto_rotate_period: key.autoRotatePeriod,
    imported_key: false,
    supports_decryption: canEncrypt(type),
    supports_derivation: canDerive(type),
    supports_encryption: canEncrypt(type),
    supports_signing: canSign(type),
    ...(type.kind !== 'hmac' && { keys: Object.fromEntries(versions) }),
    ...(key.derived && { kdf: 'hkdf_sha256', convergent_encryption: key.convergent }),
    // -1 means that each key version records its own version of the convergent scheme.
    ...(key.convergent && { convergent_encryption_version: -1 }),
  }
  return { kind: 'data', data, ...(warnings.length > 0 && { warnings }) }
}

export const showSettings = (key: Key): JsonObject => ({
  allow_plaintext_backup: key.allowPlaintextBackup,
  deletion_allowed: key.deletionAllowed,
  derived: key.derived,
  exportable: key.exportable,
  latest_version: key.latest,
  min_available_version: key.minAvailable,
  min_decryption_version: key.minDecryption,
  min_encryption_version: key.minEncryption,
  ...(key.size > 0 && { key_size: key.size }),
  ...(key.backedUp !== undefined && { backup_info: showMilestone(key.backedUp) }),
  ...(key.restored !== undefined && { restore_info: showMilestone(key.restored) }),
})

const showMilestone = ({ time, version }: Milestone): JsonObject => ({ time: rfc3339Nano(time), version })

function showVersion(key: Key, number: number, version: KeyVersion, derivation: Uint8Array): JsonValue {
  const type = KEY_TYPES[key.type]
  if (!canSign(type)) return wholeSeconds(version.created)
  let publicKey = key.derived ? '' : version.publicKey
  if (key.derived && derivation.length > 0)
    publicKey = base64(ed25519.getPublicKey(deriveSecret(key, number, derivation, ED25519_SEED_BYTES)))
  return {
    certificate_chain: '',
    creation_time: rfc3339Nano(version.created),
    hybrid_public_key: '',
    name: type.kind === 'ecdsa' ? type.curveName : key.type,
    public_key: publicKey,
  }
}
