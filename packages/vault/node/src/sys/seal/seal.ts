/**
 * Seals, unseals and initializes a node: `sys/init`, `sys/seal`, `sys/unseal` and `sys/seal-status`
 * (docs/vault/system.md#seal-status).
 *
 * Invariant: a sealed node takes part in Raft, but does not campaign.
 */

import { randomUuid, type JsonObject } from '@fourtwelve/protocol'
import { campaignAtOnce } from '@fourtwelve/raft'
import { errorList } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  quietly,
  readBool,
  readInt,
  readString,
  readStringList,
  withoutEffect,
} from '@fourtwelve/vault-sdk'
import { authenticate, checkEntity } from '../../auth/authenticate.ts'
import { put, type RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { Outcome } from '../../messages/outcome.ts'
import { aclOf } from '../../policy/acl-cache.ts'
import { decide } from '../../policy/acl.ts'
import { createKeyOperations, NO_SHARES, type SealConfig } from '../../state/key-operations.ts'
import { effectiveRole, isSealed } from '../../state/node-condition.ts'
import type { NodeState } from '../../state/node-state.ts'
import { SEAL_KEY } from '../../storage/keys.ts'
import { mintRootToken } from '../../tokens/mint-token.ts'
import { BUILD_DATE, describeRemoval } from '../../state/version.ts'
import {
  addShare,
  readShare,
  sealError,
  sealOf,
  SHARE_FIELDS,
  shareLists,
  sharesOf,
  WRONG_SHARES,
} from './key-shares.ts'

const INIT_FIELDS = {
  secret_shares: readInt,
  secret_threshold: readInt,
  pgp_keys: readStringList,
  recovery_shares: readInt,
  recovery_threshold: readInt,
} as const
const SHAMIR_ONLY = quietly('the seal is always Shamir')
const IDLE_INIT_FIELDS = {
  recovery_pgp_keys: withoutEffect(readStringList, SHAMIR_ONLY),
  stored_shares: withoutEffect(readInt, SHAMIR_ONLY),
  root_token_pgp_key: withoutEffect(readString, { instead: 'the root token is not encrypted' }),
} as const
const UNSEAL_FIELDS = { key: SHARE_FIELDS.key, reset: readBool, migrate: withoutEffect(readBool, SHAMIR_ONLY) } as const

/** Each node answers these paths itself. */
export const SEAL_PATHS: readonly PathSpec[] = [
  {
    path: 'init',
    fields: { ...INIT_FIELDS, ...IDLE_INIT_FIELDS },
    struct: 'InitRequest',
    operations: { read: { on: 'any', handle: readInit }, write: { on: 'any', handle: initialize } },
  },
  { path: 'seal', skipsCommitWait: true, operations: { write: { on: 'any', handle: seal } } },
  {
    path: 'unseal',
    fields: UNSEAL_FIELDS,
    struct: 'UnsealRequest',
    operations: { write: { on: 'any', handle: unseal } },
  },
  { path: 'seal-status', operations: { read: { on: 'any', handle: ({ turn }) => sealStatus(turn.node) } } },
]

const isInitialized = ({ condition }: NodeState): boolean => condition !== 'uninitialized'

function readInit({ turn }: RequestContext): Outcome {
  return { kind: 'plain', status: 200, body: { initialized: isInitialized(turn.node) } }
}

function sealStatus(node: NodeState): Outcome {
  const { shares, threshold } = isInitialized(node) ? sealOf(node) : { shares: 0, threshold: 0 }
  const { unseal: given } = node.keyOperations
  const body: JsonObject = {
    type: 'shamir',
    initialized: isInitialized(node),
    sealed: isSealed(node),
    t: threshold,
    n: shares,
    progress: given.shares.length,
    nonce: given.nonce,
    version: node.config.version,
    [node.config.dialect === 'openbao' ? 'commit_date' : 'build_date']: BUILD_DATE,
    migration: false,
    ...(isSealed(node) ? {} : { cluster_name: node.clusterName, cluster_id: node.cluster }),
    recovery_seal: false,
    storage_type: node.config.switches.storage,
    ...describeRemoval(node.config),
  }
  return { kind: 'plain', status: 200, body }
}

const DENIED = errorOutcome(403, errorList('permission denied'))

/**
 * Seals the active node, after which the others elect a new one. A standby refuses, because only the active node can
 * check the token.
 */
function seal({ turn, request, data }: RequestContext): Outcome {
  const { node } = turn
  if (isSealed(node)) return { kind: 'done' }
  if (effectiveRole(node) !== 'active')
    return errorOutcome(500, 'vault cannot seal when in standby mode; please restart instead')
  const who = authenticate(turn, request)
  if (who.kind === 'reject') return errorOutcome(who.status, who.error)
  if (who.kind === 'forward') throw new Error(`${node.id} is active and would forward sys/seal`)
  const { allowed, sudo } = decide(aclOf(node, who.token.entry), 'update', 'sys/seal', data)
  if (!allowed || !sudo || checkEntity(node, who.token) !== null) return DENIED
  node.condition = 'sealed'
  node.keyOperations = createKeyOperations()
  node.stepsDown = true
  return { kind: 'done' }
}

/** Seals a node of a new cluster that has no leader. The first node that is unsealed becomes active. */
export function startSealed(node: NodeState): void {
  node.condition = 'sealed'
  node.awaitsFirstUnseal = true
}

const MISSING_KEY = "'key' must be specified in request body as JSON, or 'reset' set to true"

function unseal({ turn, data }: RequestContext): Outcome {
  const { node, crypto } = turn
  if (fieldsOf(data, UNSEAL_FIELDS).reset === true) {
    if (!isSealed(node)) return errorOutcome(400, 'vault is unsealed')
    node.keyOperations.unseal = NO_SHARES
    return sealStatus(node)
  }
  const share = readShare(data, MISSING_KEY)
  if (typeof share !== 'string') return share
  if (!isInitialized(node)) return errorOutcome(400, 'Vault is not initialized')
  const { unseal: given } = node.keyOperations
  if (!isSealed(node) || given.shares.includes(share)) return sealStatus(node)
  const { state, shares } = addShare(crypto, sealOf(node), given, share)
  const nonce = given.nonce === '' ? randomUuid(crypto) : given.nonce
  node.keyOperations.unseal = state === 'incomplete' ? { nonce, shares } : NO_SHARES
  if (state === 'wrong') return errorOutcome(400, WRONG_SHARES)
  if (state === 'complete') {
    node.condition = 'normal'
    node.keyOperations = createKeyOperations()
    if (node.awaitsFirstUnseal) campaignAtOnce(turn)
    node.awaitsFirstUnseal = false
  }
  return sealStatus(node)
}

/** Creates new key shares and a root token. The cluster's stored data is kept. */
function initialize(context: RequestContext): Outcome {
  const { turn, data } = context
  const { node, crypto } = turn
  const { secret_shares = 0, secret_threshold = 0, pgp_keys = [], ...recovery } = fieldsOf(data, INIT_FIELDS)
  const misplaced = Object.entries(recovery).flatMap(([name, value]) => ((value ?? 0) === 0 ? [] : [name]))
  if (misplaced.length > 0)
    return errorOutcome(400, `parameters ${misplaced.join(',')} not applicable to seal type shamir`)
  if (pgp_keys.length > 0) return errorOutcome(400, PGP_NOT_SIMULATED)
  const config: SealConfig = { shares: secret_shares, threshold: secret_threshold, nonce: randomUuid(crypto) }
  const error = sealError(config)
  if (error !== null) return errorOutcome(400, `invalid seal configuration: ${error}`)
  if (isInitialized(node)) return errorOutcome(400, 'Vault is already initialized')
  if (node.role !== 'active') return errorOutcome(400, NOT_THE_LEADER)
  put(context, SEAL_KEY, config)
  const rootToken = mintRootToken(turn, context.request.id, null)
  node.condition = 'sealed'
  return { kind: 'plain', status: 200, body: { ...shareLists(sharesOf(crypto, config)), root_token: rootToken } }
}

export const PGP_NOT_SIMULATED = 'PGP keys are not simulated: omit them'
const NOT_THE_LEADER =
  'the node only pretends to be uninitialized, and is not the Raft leader: initialize the node that is, and join this one'
