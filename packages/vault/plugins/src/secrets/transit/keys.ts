/** Paths that list, create, read, rotate and delete keys. */

import {
  fieldsOf,
  readBool,
  readInt,
  readSeconds,
  readString,
  withoutEffect,
  type Outcome,
  type PathSpec,
  type PluginContext,
} from '@fourtwelve/vault-sdk'
import { decodeContext, reject } from './failure.ts'
import { DEFAULT_KEY_TYPE, isKeyType, rsaBitsOf } from './key-types.ts'
import { KEYS, nameOf, type Key } from './key.ts'
import {
  checkAutoRotatePeriod,
  createKey,
  findKey,
  HMAC_KEY_SIZES,
  onActiveNode,
  rotateKey,
  rsaBitsIfDue,
  onAnyNode,
} from './rotation.ts'
import { showKey } from './show-key.ts'
import { NO_ENTERPRISE_KEYS } from './enterprise-keys.ts'

const MANAGED_KEY_FIELDS = {
  managed_key_id: withoutEffect(readString, NO_ENTERPRISE_KEYS),
  managed_key_name: withoutEffect(readString, NO_ENTERPRISE_KEYS),
} as const

const FIELDS = {
  name: readString,
  type: readString,
  derived: readBool,
  convergent_encryption: readBool,
  exportable: readBool,
  allow_plaintext_backup: readBool,
  auto_rotate_period: readSeconds,
  key_size: readInt,
  context: readString,
  parameter_set: withoutEffect(readString, NO_ENTERPRISE_KEYS),
  hybrid_key_type_ec: withoutEffect(readString, NO_ENTERPRISE_KEYS),
  hybrid_key_type_pqc: withoutEffect(readString, NO_ENTERPRISE_KEYS),
  ...MANAGED_KEY_FIELDS,
} as const

export const KEY_PATHS: readonly PathSpec[] = [
  {
    path: 'keys',
    operations: { list: { on: 'any', handle: ({ storage }) => ({ kind: 'keys', keys: storage.list(KEYS.key('')) }) } },
  },
  {
    path: 'keys/:name',
    fields: FIELDS,
    newRsaBits: (request) =>
      findKey(request) === undefined ? rsaBitsOf(request.body?.['type']) : rsaBitsIfDue(request),
    operations: { read: onAnyNode(read), write: onActiveNode(create), delete: onActiveNode(remove) },
  },
  {
    path: 'keys/:name/rotate',
    fields: { name: readString, ...MANAGED_KEY_FIELDS },
    newRsaBits: (request) => rsaBitsOf(findKey(request)?.type),
    operations: {
      write: onActiveNode((context, key) => showKey(context, rotateKey(context, key ?? reject('key not found')))),
    },
  },
]

function read(context: PluginContext, key: Key | undefined): Outcome {
  if (key === undefined) return { kind: 'missing' }
  const derivation = decodeContext(fieldsOf(context.data, FIELDS).context)
  return showKey(context, key, { derivation })
}

const ENTERPRISE_TYPE = /^(?:aes(?:128|256)-cmac|managed_key|ml-dsa|hybrid)$/

function create(context: PluginContext, existing: Key | undefined): Outcome {
  const given = fieldsOf(context.data, FIELDS)
  const { type = DEFAULT_KEY_TYPE, key_size: size = 0, auto_rotate_period: autoRotatePeriod = 0 } = given
  const { derived = false, convergent_encryption: convergent = false } = given
  const { exportable = false, allow_plaintext_backup: allowPlaintextBackup = false } = given
  checkAutoRotatePeriod(autoRotatePeriod)
  if (convergent && !derived) reject('convergent encryption requires derivation to be enabled')
  if (ENTERPRISE_TYPE.test(type)) reject(`not simulated: transit keys of type ${type}`)
  if (!isKeyType(type)) reject(`unknown key type ${type}`)
  if (size !== 0 && type !== 'hmac') reject(`key_size is not valid for algorithm ${type}`)
  if (size !== 0 && (size < HMAC_KEY_SIZES.min || size > HMAC_KEY_SIZES.max)) reject(`invalid key_size ${size}`)
  if (existing !== undefined) return showKey(context, existing)
  const settings = { type, size, derived, convergent, exportable, allowPlaintextBackup, autoRotatePeriod }
  return showKey(context, createKey(context, settings))
}

function remove(context: PluginContext, key: Key | undefined): Outcome {
  const start = `error deleting policy ${nameOf(context)}:`
  if (key === undefined) reject(`${start} could not delete key; not found`)
  if (!key.deletionAllowed) reject(`${start} deletion is not allowed for this key`)
  return KEYS.store(context, nameOf(context), null)
}
