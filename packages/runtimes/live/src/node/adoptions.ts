/**
 * Passes a foreign snapshot from a node to the thread that started the cluster, which alone can replace all nodes. That
 * thread can be blocked, for example by a test that waits for the restore in `spawnSync`.
 *
 * Invariant: either the starting thread takes a request, or the node withdraws it. A restore that has failed is
 * therefore never performed later.
 */

import { isSuccessStatus } from '@fourtwelve/protocol'
import type { SendResult } from '@fourtwelve/runtime-contract'
import type { ForeignCluster } from '@fourtwelve/vault-node'
import { packPairs } from '../storage/rows.ts'

export interface Adoption extends Omit<ForeignCluster, 'values'> {
  /** `pairs` holds the snapshot's keys and values, as `packPairs` encodes them. */
  readonly pairs: Uint8Array
}

export interface AdoptionRequest {
  readonly adoption: Adoption
  /** Both threads pass `claim` to `claimRequest`, which decides whether the request is taken or withdrawn. */
  readonly claim: Int32Array
}

/** Returns true for the first thread that calls it. */
export const claimRequest = (claim: Int32Array): boolean => Atomics.exchange(claim, 0, 1) === 0

const CLAIM_SECONDS_MAX = 10
const BLOCKED = `the thread that started the cluster was blocked for ${CLAIM_SECONDS_MAX} s, and nothing was restored: send this request asynchronously, for example with execFile instead of spawnSync`
const IN_PROGRESS = 'another snapshot is being restored: wait for its response'

/** Receives null if the cluster was replaced, and otherwise the reason why it was not. */
type OnAdopted = (error: string | null) => void

export interface Adoptions {
  request(foreign: ForeignCluster, done: OnAdopted): void
  readonly finish: OnAdopted
}

/** Wraps the callback of a restore, so that a success reaches the client only when the cluster has been replaced. */
export const holdUntilAdopted =
  (adoptions: Adoptions, foreign: ForeignCluster, respond: (result: SendResult) => void) =>
  (result: SendResult): void => {
    if (result.kind !== 'reply' || !isSuccessStatus(result.value.reply.status)) return respond(result)
    adoptions.request(foreign, (error) => {
      if (error === null) return respond(result)
      const reply = { ...result.value.reply, status: 500, body: { errors: [error] } }
      respond({ kind: 'reply', value: { ...result.value, reply } })
    })
  }

/** A node has at most one request in progress, because each holds a copy of a snapshot. */
export function createAdoptions(post: (request: AdoptionRequest) => void): Adoptions {
  let waiting: { readonly done: OnAdopted; readonly timer: NodeJS.Timeout } | null = null
  const finish: OnAdopted = (error) => {
    if (waiting === null) return
    const { done, timer } = waiting
    waiting = null
    clearTimeout(timer)
    done(error)
  }
  return {
    request({ values, ...identity }, done) {
      if (waiting !== null) return done(IN_PROGRESS)
      const claim = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
      post({ adoption: { ...identity, pairs: packPairs(values) }, claim })
      const withdraw = (): void => {
        if (claimRequest(claim)) finish(BLOCKED)
      }
      waiting = { done, timer: setTimeout(withdraw, CLAIM_SECONDS_MAX * 1000) }
    },
    finish,
  }
}
