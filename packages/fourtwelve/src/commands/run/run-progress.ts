/** Shows how far a long run has come. */

import { formatDuration, micros, seconds, wholeSeconds, type Micros } from '@fourtwelve/protocol'
import { sumPlannedTime, type Scenario } from '@fourtwelve/scenario'
import type { Io } from '../../terminal/io.ts'
import { startProgressLine, type ProgressLine } from '../../terminal/output.ts'

const QUIET_MS = 2_000
/** Without a terminal, progress is printed only if the elapsed or remaining time reaches this, since a log keeps it. */
const LOGGED_REST_MS = 30_000

export async function showRunProgress<T>(
  scenario: Scenario,
  io: Io,
  run: (onProgress: (time: Micros) => void) => Promise<T>,
): Promise<T> {
  const began = io.now()
  const planned = micros(sumPlannedTime(scenario))
  /** The speed is measured from the first progress, because the start of a live cluster takes time too. */
  let first: { readonly elapsed: number; readonly time: Micros } | undefined
  let line: ProgressLine | undefined
  try {
    return await run((time) => {
      const elapsed = io.now() - began
      first ??= { elapsed, time }
      if (elapsed < QUIET_MS || time <= first.time) return
      const rest = ((elapsed - first.elapsed) * (planned - time)) / (time - first.time)
      if (!io.stderr.isTerminal && Math.max(rest, elapsed) < LOGGED_REST_MS) return
      const goal = rest > 0 ? ` of ${formatDuration(planned)}` : ''
      const text = `${scenario.name}: at ${formatDuration(seconds(wholeSeconds(time)))}${goal}. Ctrl-C stops the run.`
      if (line === undefined) {
        line = startProgressLine(io)
        if (!line.isVisible) io.stderr.write(`${text}\n`)
      }
      line.update(() => text)
    })
  } finally {
    line?.end()
  }
}
