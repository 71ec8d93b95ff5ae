/** `oidc/key`: the keys that sign identity tokens (docs/vault/system.md#identity-tokens). */

import type { JsonObject } from '@fourtwelve/protocol'
import { goQuote, SIGNING_ALGORITHMS } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  forName,
  readSeconds,
  readString,
  readStringList,
  withoutEffect,
  type NoEffect,
} from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { Outcome } from '../../messages/outcome.ts'
import { DEFAULT_KEY, NAMED_KEYS, NEW_KEY, replaceRing, rotated, type NamedKey } from './named-key.ts'
import { rolesWith } from './token-role.ts'

/** A rotation period of one day causes no warning, because hvac and Terraform send that default with every key. */
const NO_ROTATION: NoEffect = {
  instead: 'the key rotates only on request',
  isQuiet: (value) => value === '24h' || Number(value) === 86_400,
}

const FIELDS = {
  rotation_period: withoutEffect(readSeconds, NO_ROTATION),
  verification_ttl: readSeconds,
  algorithm: readString,
  allowed_client_ids: readStringList,
} as const
const ROTATE_FIELDS = { name: readString, verification_ttl: readSeconds } as const

export const KEY_PATHS: readonly PathSpec[] = [
  ...NAMED_KEYS.paths({
    path: 'oidc/key/:name',
    fields: FIELDS,
    show,
    write,
    remove,
  }),
  {
    path: 'oidc/key/:name/rotate',
    fields: ROTATE_FIELDS,
    operations: { write: { on: 'active', handle: forName('name', rotate, 'any') } },
  },
]

function show(key: NamedKey): JsonObject {
  return {
    algorithm: key.algorithm,
    allowed_client_ids: key.allowedClientIds,
    rotation_period: key.rotationPeriod,
    verification_ttl: key.verificationTtl,
  }
}

/**
 * Creates or updates a key. Omitted fields keep their values. A change of algorithm retires the current and the next
 * key.
 */
function write(context: RequestContext, name: string): Outcome {
  const { node, crypto, now } = context.turn
  const before = NAMED_KEYS.named(context, name) ?? NEW_KEY
  const given = fieldsOf(context.data, FIELDS)
  const { rotation_period: rotationPeriod = before.rotationPeriod } = given
  const { verification_ttl: verificationTtl = before.verificationTtl } = given
  if (rotationPeriod < 60) return errorOutcome(400, 'rotation_period must be at least one minute')
  if (verificationTtl > 10 * rotationPeriod)
    return errorOutcome(400, 'verification_ttl cannot be longer than 10x rotation_period')
  if (rolesWith(node, context.mount, name).some(([, role]) => role.ttl > verificationTtl)) {
    const why = `one or more roles with a token ttl greater than ${verificationTtl} seconds`
    return errorOutcome(400, `unable to update key ${goQuote(name)} because it is currently referenced by ${why}`)
  }
  const wanted = given.algorithm ?? before.algorithm
  const algorithm = SIGNING_ALGORITHMS.find((known) => known === wanted)
  if (algorithm === undefined) return errorOutcome(400, `unknown signing algorithm ${goQuote(wanted)}`)
  const keepsRing = algorithm === before.algorithm || before.ring === null
  return NAMED_KEYS.store(context, name, {
    rotationPeriod,
    verificationTtl,
    algorithm,
    allowedClientIds: given.allowed_client_ids ?? before.allowedClientIds,
    ring: keepsRing ? before.ring : replaceRing(crypto, before, algorithm, now),
  })
}

function remove(context: RequestContext, name: string): Outcome {
  if (name === DEFAULT_KEY) return errorOutcome(400, `deletion of key ${goQuote(name)} not allowed`)
  const roles = rolesWith(context.turn.node, context.mount, name).map(([role]) => role)
  if (roles.length === 0) return NAMED_KEYS.store(context, name, null)
  const why = `it is currently referenced by these roles: ${roles.join(', ')}`
  return errorOutcome(400, `unable to delete key ${goQuote(name)} because ${why}`)
}

/** Rotates a key on request. Keys do not rotate automatically when their rotation period ends. */
function rotate(context: RequestContext, name: string): Outcome {
  const key = NAMED_KEYS.named(context, name)
  if (key === undefined) return errorOutcome(400, `no named key found at ${goQuote(name)}`)
  const { verification_ttl: ttl = key.verificationTtl } = fieldsOf(context.data, ROTATE_FIELDS)
  const { crypto, now } = context.turn
  return NAMED_KEYS.store(context, name, { ...key, ring: rotated(crypto, key, ttl, now) })
}
