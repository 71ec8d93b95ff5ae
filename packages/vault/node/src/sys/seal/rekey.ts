/** Implements `sys/rekey`, which replaces the unseal keys (Vault 1.14.8, vault/rekey.go). */

import { randomUuid, type JsonObject } from '@fourtwelve/protocol'
import { errorOutcome, fieldsOf, readBool, readInt, readStringList, type FieldTable } from '@fourtwelve/vault-sdk'
import { put, type RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { Outcome } from '../../messages/outcome.ts'
import type { Rekey, SealConfig, ShareCollection } from '../../state/key-operations.ts'
import type { NodeState } from '../../state/node-state.ts'
import { SEAL_KEY } from '../../storage/keys.ts'
import { SHARE_REPEATED } from './generate-token.ts'
import {
  addShare,
  describeWrongShares,
  readShare,
  sealError,
  sealOf,
  SHARE_FIELDS,
  shareLists,
  sharesOf,
} from './key-shares.ts'
import { PGP_NOT_SIMULATED } from './seal.ts'

const START_FIELDS = {
  secret_shares: readInt,
  secret_threshold: readInt,
  pgp_keys: readStringList,
  backup: readBool,
  require_verification: readBool,
} as const

const rekeyPath = (path: string, struct: string, fields: FieldTable, operations: PathSpec['operations']): PathSpec => ({
  path,
  struct,
  fields,
  openBefore2: 'rekey',
  forwardsUnchecked: true,
  operations,
})

export const REKEY_PATHS: readonly PathSpec[] = [
  rekeyPath('rekey/init', 'RekeyRequest', START_FIELDS, {
    read: { on: 'any', handle: ({ turn }) => status(turn.node) },
    write: { on: 'active', handle: start },
    delete: { on: 'active', handle: cancel },
  }),
  rekeyPath('rekey/update', 'RekeyUpdateRequest', SHARE_FIELDS, { write: { on: 'active', handle: update } }),
  rekeyPath('rekey/verify', 'RekeyVerificationUpdateRequest', SHARE_FIELDS, {
    read: { on: 'any', handle: ({ turn }) => verificationStatus(turn.node) },
    write: { on: 'active', handle: verify },
    delete: { on: 'active', handle: restartVerification },
  }),
  {
    path: 'rekey/backup',
    inject: true,
    operations: {
      read: { on: 'any', handle: () => errorOutcome(400, 'no backed-up keys found') },
      delete: { on: 'active', handle: () => ({ kind: 'done' }) },
    },
  },
]

const plain = (body: JsonObject): Outcome => ({ kind: 'plain', status: 200, body })

function status(node: NodeState): Outcome {
  const { rekey } = node.keyOperations
  return plain({
    nonce: rekey?.nonce ?? '',
    started: rekey !== null,
    t: rekey?.seal.threshold ?? 0,
    n: rekey?.seal.shares ?? 0,
    progress: rekey?.shares.length ?? 0,
    required: sealOf(node).threshold,
    pgp_fingerprints: null,
    backup: false,
    verification_required: rekey?.requiresVerification ?? false,
    ...verificationNonce(rekey?.verification ?? rekey?.early),
  })
}

const verificationNonce = (verification: ShareCollection | null | undefined): JsonObject =>
  verification === null || verification === undefined ? {} : { verification_nonce: verification.nonce }

function start({ turn, data }: RequestContext): Outcome {
  const { node, crypto } = turn
  const given = fieldsOf(data, START_FIELDS)
  const { secret_shares = 0, secret_threshold = 0, pgp_keys = [], backup, require_verification } = given
  if (pgp_keys.length > 0) return errorOutcome(400, PGP_NOT_SIMULATED)
  if (backup === true) return errorOutcome(400, BACKUP_WITHOUT_PGP)
  if (secret_threshold > secret_shares) return errorOutcome(400, 'provided threshold greater than the total shares')
  const seal: SealConfig = { shares: secret_shares, threshold: secret_threshold, nonce: randomUuid(crypto) }
  const error = sealError(seal)
  if (error !== null) return errorOutcome(500, `invalid rekey seal configuration: ${error}`)
  if (node.keyOperations.rekey !== null) return errorOutcome(400, 'rekey already in progress')
  node.keyOperations.rekey = {
    nonce: randomUuid(crypto),
    shares: [],
    seal,
    requiresVerification: require_verification ?? false,
    verification: null,
  }
  return status(node)
}

const BACKUP_WITHOUT_PGP = 'cannot request a backup of the new keys without providing PGP keys for encryption'

function cancel({ turn }: RequestContext): Outcome {
  turn.node.keyOperations.rekey = null
  return { kind: 'done' }
}

/**
 * Accepts an old key share, and returns the new shares at the threshold. They are valid at once, unless verification is
 * required.
 */
function update(context: RequestContext): Outcome {
  const { turn, data } = context
  const { node, crypto } = turn
  const share = readShare(data)
  if (typeof share !== 'string') return share
  const { rekey } = node.keyOperations
  if (rekey === null) return errorOutcome(400, 'no barrier rekey in progress')
  const error = updateError(rekey, data, share)
  if (error !== null) return errorOutcome(400, error)
  const { state, shares } = addShare(crypto, sealOf(node), rekey, share)
  node.keyOperations.rekey = { ...rekey, shares }
  if (state === 'wrong') return errorOutcome(500, `failed to read root key: ${describeWrongShares('')}`)
  if (state === 'incomplete') return status(node)
  const verification = rekey.requiresVerification ? { nonce: randomUuid(crypto), shares: [] } : null
  if (verification === null) install(context, rekey)
  else node.keyOperations.rekey = { ...rekey, shares, verification }
  return plain({
    nonce: rekey.nonce,
    complete: true,
    ...shareLists(sharesOf(crypto, rekey.seal)),
    pgp_fingerprints: null,
    backup: false,
    verification_required: rekey.requiresVerification,
    ...verificationNonce(verification),
  })
}

function updateError({ nonce, shares, verification }: Rekey, data: JsonObject, share: string): string | null {
  if (verification !== null) {
    const operation = `nonce for the verification operation is "${verification.nonce}"`
    return `rekey operation already finished; verification must be performed; ${operation}`
  }
  if (data['nonce'] !== nonce) return `incorrect nonce supplied; nonce for this rekey operation is "${nonce}"`
  return shares.includes(share) ? SHARE_REPEATED : null
}

function install(context: RequestContext, { seal }: Rekey): void {
  put(context, SEAL_KEY, seal)
  context.turn.node.keyOperations.rekey = null
}

function verificationStatus({ keyOperations: { rekey } }: NodeState): Outcome {
  if (rekey === null) return errorOutcome(400, 'no rekey configuration found')
  const { seal, verification } = rekey
  return plain({
    nonce: (verification ?? rekey.early)?.nonce ?? '',
    started: verification !== null,
    t: seal.threshold,
    n: seal.shares,
    progress: verification?.shares.length ?? 0,
  })
}

/** The new shares become valid when enough of them were given back. */
function verify(context: RequestContext): Outcome {
  const { turn, data } = context
  const { node, crypto } = turn
  const share = readShare(data)
  if (typeof share !== 'string') return share
  const { rekey } = node.keyOperations
  if (rekey === null) return errorOutcome(400, 'no rekey in progress')
  const { verification, seal } = rekey
  if (verification === null) return errorOutcome(400, 'no rekey verification in progress')
  const { nonce } = verification
  if (data['nonce'] !== nonce)
    return errorOutcome(400, `incorrect nonce supplied; nonce for this verify operation is "${nonce}"`)
  if (verification.shares.includes(share))
    return errorOutcome(400, 'given key has already been provided during this verify operation')
  const { state, shares } = addShare(crypto, seal, verification, share)
  if (state === 'complete') {
    install(context, rekey)
    return plain({ nonce, complete: true })
  }
  const next = state === 'wrong' ? randomUuid(crypto) : nonce
  node.keyOperations.rekey = { ...rekey, verification: { nonce: next, shares } }
  return state === 'wrong'
    ? errorOutcome(400, 'rekey verification failed; incorrect key shares supplied')
    : verificationStatus(node)
}

function restartVerification({ turn }: RequestContext): Outcome {
  const { node, crypto } = turn
  const { rekey } = node.keyOperations
  if (rekey !== null) {
    const restarted = { nonce: randomUuid(crypto), shares: [] }
    node.keyOperations.rekey =
      rekey.verification === null ? { ...rekey, early: restarted } : { ...rekey, verification: restarted }
  }
  return verificationStatus(node)
}
