/** Polls the status of one address. Without `--write`, that is the whole measurement. */

import { checkCutOff, readStatus } from '@fourtwelve/real-cluster'
import { setTimeout as sleep } from 'node:timers/promises'
import { CUT_OFF_CODE } from '../saved/saved-probe.ts'
import { hasReader, noteFailure, noteStatus, type Watch, type Watched } from './watch.ts'

/** A node that is polled only for its role is polled up to this many times less often. */
const ROLE_ONLY_FACTOR = 12
const ROLE_ONLY_MS_MAX = 2_000
export const AFTER_ERROR_MS = 250

/** Sleeps for `ms`, or until the signal aborts. The promise never rejects. */
export const pause = (ms: number, signal: AbortSignal): Promise<void> =>
  sleep(Math.max(0, ms), undefined, { signal }).catch(() => undefined)

/**
 * Returns a random time from 0.6 to 1.6 times `ms`. With less jitter, a round-robin load balancer would bias all
 * samples in the same way.
 */
export const vary = (ms: number): number => ms * (0.6 + Math.random())

export async function pollStatus(watch: Watch, node: Watched, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const began = performance.now()
    const status = await readStatus(node, watch.server, signal)
    // After a quota has ended the probe, the last known roles still serve for the removal of the key.
    if (signal.aborted || watch.quota.readStop() !== null) return
    if ('error' in status) {
      noteFailure(node, status.error)
      node.role = null
      await pause(AFTER_ERROR_MS, signal)
      continue
    }
    noteStatus(watch, node, status)
    const isMeasured = watch.method === 'index' && (status.isActive || node.servesReads)
    const roleOnlyMs = Math.min(ROLE_ONLY_MS_MAX, watch.intervalMs * ROLE_ONLY_FACTOR)
    const interval = isMeasured || !hasReader(watch) ? watch.intervalMs : roleOnlyMs
    await pause(began + vary(interval) - performance.now(), signal)
  }
}

/** Notes whether a standby that serves no reads is cut off, which `sys/leader` does not show. */
export async function noteCutOff(watch: Watch, node: Watched, signal: AbortSignal): Promise<void> {
  if (signal.aborted || node.role !== 'standby' || node.servesReads) return
  if (await checkCutOff(node, watch.server, signal)) noteFailure(node, CUT_OFF_CODE)
}
