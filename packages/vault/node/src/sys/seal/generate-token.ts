/**
 * Creates a token from key shares, and encodes it with a one-time password (docs/vault/system.md#generate-root).
 * Sealing or unsealing a node through the API cancels a generation in progress.
 */

import { base64, randomBase62, randomUuid, utf8, type JsonObject } from '@fourtwelve/protocol'
import { errorOutcome, fieldsOf, readString, type FieldReader } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../../backend/context.ts'
import type { Outcome } from '../../messages/outcome.ts'
import type { NodeState } from '../../state/node-state.ts'
import { addShare, readShare, sealOf, WRONG_SHARES } from './key-shares.ts'
import { PGP_NOT_SIMULATED } from './seal.ts'

export const START_FIELDS: Readonly<Record<'otp' | 'pgp_key', FieldReader<string>>> = {
  otp: readString,
  pgp_key: readString,
}

/** The one-time password is as long as a root token: `hvs.` or `s.`, and 24 characters. */
const otpLength = ({ config }: NodeState): number => (config.switches.consistent_tokens === 'on' ? 28 : 26)

const response = (given: JsonObject): Outcome => ({
  kind: 'plain',
  status: 200,
  body: {
    nonce: '',
    started: false,
    progress: 0,
    required: 0,
    complete: false,
    encoded_token: '',
    encoded_root_token: '',
    pgp_fingerprint: '',
    otp: '',
    otp_length: 0,
    ...given,
  },
})

/** `otp` is given only for the response to the request that generated it. */
export function generationStatus(node: NodeState, otp = ''): Outcome {
  const { tokenGeneration: current } = node.keyOperations
  return response({
    nonce: current?.nonce ?? '',
    started: current !== null,
    progress: current?.shares.length ?? 0,
    required: sealOf(node).threshold,
    otp,
    otp_length: otpLength(node),
  })
}

export function startGeneration({ turn, data }: RequestContext): Outcome {
  const { node, crypto } = turn
  const { otp: given = '', pgp_key = '' } = fieldsOf(data, START_FIELDS)
  if (given === '' && pgp_key !== '') return errorOutcome(400, PGP_NOT_SIMULATED)
  if (given !== '' && given.length !== otpLength(node)) return errorOutcome(400, 'OTP string is wrong length')
  if (node.keyOperations.tokenGeneration !== null) return errorOutcome(400, 'root generation already in progress')
  const otp = given === '' ? randomBase62(crypto, otpLength(node)) : given
  node.keyOperations.tokenGeneration = { nonce: randomUuid(crypto), otp, shares: [] }
  return generationStatus(node, given === '' ? otp : '')
}

export function cancelGeneration({ turn }: RequestContext): Outcome {
  turn.node.keyOperations.tokenGeneration = null
  return { kind: 'done' }
}

/** Accepts a key share. Once the threshold is reached, calls `create` to make the token. */
export function updateGeneration(context: RequestContext, create: (context: RequestContext) => string): Outcome {
  const { turn, data } = context
  const { node, crypto } = turn
  const share = readShare(data)
  if (typeof share !== 'string') return share
  const current = node.keyOperations.tokenGeneration
  if (current === null) return errorOutcome(400, 'no root generation in progress')
  const { nonce } = current
  if (data['nonce'] !== nonce)
    return errorOutcome(400, `incorrect nonce supplied; nonce for this root generation operation is "${nonce}"`)
  if (current.shares.includes(share)) return errorOutcome(400, SHARE_REPEATED)
  const seal = sealOf(node)
  const { state, shares } = addShare(crypto, seal, current, share)
  if (state !== 'complete') node.keyOperations.tokenGeneration = { ...current, shares }
  if (state === 'wrong') return errorOutcome(400, `root generation aborted: unable to authenticate: ${WRONG_SHARES}`)
  const progress = { nonce, started: true, required: seal.threshold }
  if (state === 'incomplete') return response({ ...progress, progress: shares.length })
  node.keyOperations.tokenGeneration = null
  const token = create(context)
  const encoded = base64(xor(utf8(token), utf8(current.otp))).replace(/=+$/, '')
  return response({
    ...progress,
    progress: seal.threshold,
    complete: true,
    encoded_token: encoded,
    encoded_root_token: token.startsWith(RECOVERY_PREFIX) ? '' : encoded,
  })
}

export const RECOVERY_PREFIX = 'hvr.'
export const SHARE_REPEATED = 'given key has already been provided during this generation operation'

export const xor = (a: Uint8Array, b: Uint8Array): Uint8Array => a.map((byte, at) => byte ^ (b[at] ?? 0))
