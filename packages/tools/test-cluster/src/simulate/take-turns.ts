/** Runs the calls of `simulate` one after the other, because clients share connection pools. */

import { realTime } from '@fourtwelve/live/real-time'
import { throwIfAborted, watchAbort } from '../fixture/abort.ts'
import { warn } from '../fixture/read-cluster-options.ts'
import { runOutside } from './process/scope.ts'

const SILENT_WAIT_MAX_MS = 5_000
const WARNING = `simulate: this call has waited ${SILENT_WAIT_MAX_MS / 1000}s for an earlier simulation, because only one runs at a time. If the test of that simulation has timed out, pass each test's signal, as in simulate({ signal }, program).`

/** The calls that have not ended. Only the first is running, and each of the others is a function that starts it. */
const calls = new Set<() => void>()
/** All calls that wait at the same time share one warning. */
let hasWarned = false

export async function runInTurn<Result>(signal: AbortSignal | undefined, run: () => Promise<Result>): Promise<Result> {
  throwIfAborted('simulate', signal)
  let start = (): void => undefined
  const turn = new Promise<void>((resolve) => (start = resolve))
  try {
    if (calls.add(start).size > 1) {
      const cancels = [watchAbort(signal, start), realTime.after(SILENT_WAIT_MAX_MS, warnOnce)]
      await turn
      for (const cancel of cancels) cancel()
    }
    throwIfAborted('simulate', signal)
    return await run()
  } finally {
    calls.delete(start)
    const [next] = calls
    if (next === undefined) hasWarned = false
    else next()
  }
}

function warnOnce(): void {
  if (!hasWarned) runOutside(() => warn(WARNING))
  hasWarned = true
}
