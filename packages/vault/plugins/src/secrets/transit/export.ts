/** `export`: the versions of a key, in forms that other programs read. */

import { readString, type Outcome, type PathSpec, type PluginContext } from '@fourtwelve/vault-sdk'
import { fail, reject } from './failure.ts'
import { canEncrypt, canSign, KEY_TYPES } from './key-types.ts'
import { bytesOf, listUsableVersions, nameOf, parseInteger, type Key, type KeyVersion } from './key.ts'
import { encodeEcPrivateKey, encodeRsaPrivateKey } from './pem.ts'
import { onAnyNode, rsaBitsIfDue } from './rotation.ts'

export const EXPORT_PATH: PathSpec = {
  path: 'export/:type/:name/:version?',
  fields: { type: readString, name: readString, version: readString },
  newRsaBits: rsaBitsIfDue,
  operations: { read: onAnyNode(exportKey) },
}

const PRIVATE_PARTS: readonly string[] = ['encryption-key', 'signing-key', 'hmac-key']
const PUBLIC_PARTS: readonly string[] = ['public-key', 'certificate-chain']

function exportKey(context: PluginContext, key: Key | undefined): Outcome {
  const { type: part = '', version } = context.params
  if (part === 'cmac-key') reject('not simulated: CMAC in transit')
  if (!PRIVATE_PARTS.includes(part) && !PUBLIC_PARTS.includes(part)) reject(`invalid export type: ${part}`)
  if (key === undefined) return { kind: 'missing' }
  const type = KEY_TYPES[key.type]
  if (!key.exportable && PRIVATE_PARTS.includes(part)) reject('private key material is not exportable')
  if (part === 'encryption-key' && !canEncrypt(type)) reject('encryption not supported for the key')
  if (part === 'signing-key' && !canSign(type)) reject('signing not supported for the key')
  if (part === 'certificate-chain' && !canSign(type))
    reject('certificate chain not supported for keys that do not support signing')
  const versions = version === undefined ? listUsableVersions(key) : [findNamedVersion(key, version)]
  const keys = Object.fromEntries(versions.map(([number, one]) => [number, encodePart(key, one, part)]))
  return { kind: 'data', data: { keys, name: nameOf(context), type: key.type } }
}

function findNamedVersion(key: Key, name: string): readonly [string, KeyVersion] {
  const number =
    name === 'latest' ? key.latest : (parseInteger(name.replace(/^v/, '')) ?? reject('invalid key version'))
  if (number < key.minDecryption) reject('version for export is below minimum decryption version')
  return [String(number), key.versions[number] ?? reject('version does not exist or cannot be found')]
}

function encodePart(key: Key, { secret, hmacKey, publicKey, rsa }: KeyVersion, part: string): string {
  const type = KEY_TYPES[key.type]
  if (part === 'hmac-key') return hmacKey
  if (part === 'certificate-chain') fail('selected key version does not have a certificate chain imported')
  if (part === 'public-key') {
    if (!canSign(type)) fail(`unknown key type ${key.type} for export type ${part}`)
    return type.kind === 'ecdsa' ? publicKey.trim() : publicKey
  }
  if (type.kind === 'ecdsa') return encodeEcPrivateKey(type, bytesOf(secret)).trim()
  return rsa === undefined ? secret : encodeRsaPrivateKey(rsa)
}
