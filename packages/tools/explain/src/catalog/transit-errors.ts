/**
 * The errors of the transit engine that `explain` knows. They depend on a node's copy of a key, which can be out of
 * date on a standby.
 */

import { nearOrWithoutUrl, NOT_EXECUTED, type KnownError } from './known-error.ts'

const KEY_MISSING: KnownError = {
  name: 'transit-key-missing',
  title: 'encryption key not found, or version is too new',
  status: 400,
  isGeneric: true,
  meaning: 'The node lacks this transit key, or the key version that the request, ciphertext or signature names.',
  lag: [
    'possibly',
    'A standby lacks a key that was just created or rotated. Otherwise, check the name, the mount and the cluster.',
  ],
  retry: ['safe', `${NOT_EXECUTED}, but clients do not retry a 400 by themselves.`],
  scenario: '49-new-transit-key-on-standby',
  page: 'docs/vault/secrets.md#transit-on-standby',
}

const KEY_SETTING: KnownError = {
  name: 'transit-key-setting',
  title: "the transit key's settings do not allow this",
  status: 400,
  meaning: "The node's copy of this transit key forbids the request. Check with `vault read transit/keys/NAME`.",
  lag: [
    'possibly',
    'A standby lacks a setting that was just changed, such as deletion_allowed or exportable. It then refuses ' +
      'even a write itself. Try the active node.',
  ],
  retry: ['safe', `${NOT_EXECUTED}, but a retry helps only right after a change of the key's settings.`],
  scenario: null,
  page: 'docs/openbao.md#without-headers',
}

export const TRANSIT_ERRORS: readonly KnownError[] = [
  { ...KEY_MISSING, status: 500, pattern: /requested version for signing is higher than the latest key version/ },
  {
    ...KEY_MISSING,
    pattern:
      /(?:encryption|signing|signature verification) key not found|version is too new|is higher than the latest key version/,
  },
  {
    ...KEY_MISSING,
    title: 'transit key or key version not found',
    pattern:
      /no existing key named \S{1,200} could be found|could not delete key; not found|cannot set min (?:en|de)cryption version of \d{1,10}, latest key version is|key version does not exist; latest|version does not exist or cannot be found/,
  },
  {
    ...KEY_MISSING,
    title: 'transit key not found',
    pattern: /key (?:"[^"]{1,200}" )?not found|invalid key name/,
    beginsMessage: true,
    near: nearOrWithoutUrl(/\/v1\/\S{1,200}\/(?:keys\/\S{1,200}\/(?:rotate|trim)\b|backup\/)/),
  },
  {
    ...KEY_SETTING,
    pattern:
      /deletion is not allowed for this key|private key material is not exportable|minimum available version cannot be (?:set when|greater than)|version is disallowed by policy \(too old\)/,
  },
  {
    ...KEY_SETTING,
    pattern:
      /requested version for \w{1,12} is less than the minimum|cannot set min encryption\/decryption values|cannot (?:generate|verify) HMAC: version is too old|version for export is below minimum/,
  },
  { ...KEY_SETTING, status: 500, pattern: /(?:exporting|plaintext backup) is disallowed on the policy/ },
]
