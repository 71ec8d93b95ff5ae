/**
 * The client-side timeouts of the operations of one session.
 * All operations have the same timeout, so the first that started is the first that is due, and one timer is enough.
 */

import { timeLeft, type ClientPolicy } from '@fourtwelve/client'
import type { Cluster } from '@fourtwelve/runtime-contract'
import { micros, type Micros } from '@fourtwelve/protocol'

export interface Deadlines {
  /** Starts the timeout of an operation. Returns a function that cancels it. */
  begin(timedOut: () => void): () => void
}

export function createDeadlines(cluster: Pick<Cluster, 'now' | 'after'>, policy: ClientPolicy): Deadlines {
  const timeout = timeLeft(policy, micros(0))
  if (timeout === null) return { begin: () => () => undefined }
  /** The deadlines of the running operations, earliest first. */
  const open = new Set<{ readonly at: Micros; readonly timedOut: () => void }>()
  let isTimerSet = false

  const setTimer = (): void => {
    const [first] = open
    if (isTimerSet || first === undefined) return
    isTimerSet = true
    cluster.after(micros(Math.max(0, first.at - cluster.now())), () => {
      isTimerSet = false
      for (const deadline of open) {
        if (deadline.at > cluster.now()) break
        open.delete(deadline)
        deadline.timedOut()
      }
      setTimer()
    })
  }

  return {
    begin(timedOut) {
      const deadline = { at: micros(cluster.now() + timeout), timedOut }
      open.add(deadline)
      setTimer()
      return () => open.delete(deadline)
    },
  }
}
