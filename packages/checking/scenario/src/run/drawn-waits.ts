/** Applies the waits between retries that were drawn for a job of an unlucky run. */

import { computeWait } from '@fourtwelve/client'
import type { Cluster } from '@fourtwelve/runtime-contract'
import type { DrawnJob } from '../model/unlucky-run.ts'
import type { Session } from '../requests/operation.ts'

/**
 * Returns a copy of the session whose retries wait as the sampler has drawn them. A wait ends at `preferredRetryTime`
 * if the client's policy allows that. Otherwise `jitter` decides its length, or else the session's random stream.
 */
export function withDrawnJitter(session: Session, { jitter, preferredRetryTime }: DrawnJob, cluster: Cluster): Session {
  const { retry } = session.policy
  const chooseJitter = (tries: number): number => {
    if (retry.kind !== 'none' && preferredRetryTime !== undefined) {
      const [min, max] = [computeWait(retry, tries, 0), computeWait(retry, tries, 1)]
      const share = (preferredRetryTime - cluster.now() - min) / (max - min)
      if (share >= 0 && share < 1) return share
    }
    return jitter ?? session.random.unit()
  }
  return { ...session, chooseJitter }
}
