/** `sys/generate-root`, `sys/generate-recovery-token`, `sys/decode-token` (docs/vault/system.md#generate-root). */

import { fromUtf8, randomBase62, utf8 } from '@fourtwelve/protocol'
import { decodeGoBase64 } from '@fourtwelve/vault-sdk/formats'
import { errorOutcome, fieldsOf, readString, wrappedErrorOutcome } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { Outcome } from '../../messages/outcome.ts'
import { isSealed } from '../../state/node-condition.ts'
import { mintRootToken } from '../../tokens/mint-token.ts'
import {
  cancelGeneration,
  generationStatus,
  RECOVERY_PREFIX,
  START_FIELDS,
  startGeneration,
  updateGeneration,
  xor,
} from './generate-token.ts'
import { SHARE_FIELDS } from './key-shares.ts'

const DECODE_FIELDS = { encoded_token: readString, otp: readString } as const

export const GENERATE_ROOT_PATHS: readonly PathSpec[] = [
  {
    path: 'generate-root/attempt',
    fields: START_FIELDS,
    struct: 'GenerateRootInitRequest',
    openBefore2: 'generate-root',
    forwardsUnchecked: true,
    operations: {
      read: { on: 'any', handle: ({ turn }) => generationStatus(turn.node) },
      write: { on: 'active', handle: startGeneration },
      delete: { on: 'active', handle: cancelGeneration },
    },
  },
  {
    path: 'generate-root/update',
    fields: SHARE_FIELDS,
    struct: 'GenerateRootUpdateRequest',
    openBefore2: 'generate-root',
    forwardsUnchecked: true,
    operations: {
      write: {
        on: 'active',
        handle: (context) => updateGeneration(context, ({ turn, request }) => mintRootToken(turn, request.id, null)),
      },
    },
  },
  {
    path: 'decode-token',
    fields: DECODE_FIELDS,
    unauthenticated: true,
    operations: { write: { on: 'any', handle: decode } },
  },
]

/**
 * A sealed node serves these paths, in place of Vault's recovery mode. The recovery token is not stored, and grants no
 * access.
 */
export const RECOVERY_TOKEN_PATHS: readonly PathSpec[] = [
  {
    path: 'generate-recovery-token/attempt',
    fields: START_FIELDS,
    operations: {
      read: { on: 'any', handle: whileSealed(({ turn }) => generationStatus(turn.node)) },
      write: { on: 'any', handle: whileSealed(startGeneration) },
      delete: { on: 'any', handle: whileSealed(cancelGeneration) },
    },
  },
  {
    path: 'generate-recovery-token/update',
    fields: SHARE_FIELDS,
    operations: {
      write: { on: 'any', handle: whileSealed((context) => updateGeneration(context, createRecoveryToken)) },
    },
  },
]

const createRecoveryToken = ({ turn }: RequestContext): string => RECOVERY_PREFIX + randomBase62(turn.crypto, 24)

function whileSealed(handle: (context: RequestContext) => Outcome): (context: RequestContext) => Outcome {
  return (context) => (isSealed(context.turn.node) ? handle(context) : wrappedErrorOutcome(404, 'unsupported path'))
}

function decode({ data }: RequestContext): Outcome {
  const { encoded_token: encoded = '', otp: password = '' } = fieldsOf(data, DECODE_FIELDS)
  const otp = utf8(password)
  if (password === '') return errorOutcome(500, `error xoring token: ${describeMissingOtp(encoded)}`)
  const decoded = decodeGoBase64(encoded.padEnd(Math.ceil(encoded.length / 4) * 4, '='))
  if ('error' in decoded) return errorOutcome(500, `error decoding base64'd token: ${decoded.error}`)
  const bytes = decoded.value
  if (bytes.length !== otp.length) {
    const lengths = `${bytes.length} != ${otp.length}`
    return errorOutcome(500, `error xoring token: length of byte slices is not equivalent: ${lengths}`)
  }
  return { kind: 'data', data: { token: fromUtf8(xor(bytes, otp)) ?? '' } }
}

/** Without a password, Vault tries an older format, in which both values are base64. */
function describeMissingOtp(encoded: string): string {
  const first = decodeGoBase64(encoded)
  if ('error' in first) return `error decoding first base64 value: ${first.error}`
  return `decoded ${first.value.length === 0 ? 'first' : 'second'} base64 value is nil or empty`
}
