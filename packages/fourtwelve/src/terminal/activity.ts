/**
 * Shows what a command is doing while it prints nothing else: in one line on a terminal, and in occasional lines in a
 * log.
 */

import type { Io, Output } from './io.ts'
import { startProgressLine } from './output.ts'

/** `doing` names the phase, and `describe` says how far it has come. Call this function at least every second. */
export type ShowActivity = (doing: string, describe?: () => string) => void

interface Activity {
  /** Output through this Io clears the progress line on a terminal, and postpones the next progress line in a log. */
  readonly io: Io
  readonly show: ShowActivity
  readonly end: () => void
}

/**
 * If the output is not a terminal, progress is printed after this many milliseconds without output. A new phase is
 * reported sooner than the progress of the same phase.
 */
const LOG_AFTER_MS = { newPhase: 3_000, samePhase: 30_000 }
/** On a terminal, the progress line is redrawn this long after other output, so that it does not flicker. */
const REDRAW_AFTER_MS = 500
const BYTES_PER_MB = 1_000_000

/**
 * Starts reporting a command's progress. The text `beginning` is printed at once, even if the output is not a terminal.
 */
export function startActivity(io: Io, beginning?: string): Activity {
  const line = startProgressLine(io, beginning)
  const began = io.now()
  let printedAt: number | null = null
  let logged: string | null = null
  const watch = (output: Output): Output => ({
    ...output,
    write(text) {
      line.end()
      printedAt = io.now()
      output.write(text)
    },
  })
  const watched = { ...io, stdout: watch(io.stdout), stderr: watch(io.stderr) }
  const show: ShowActivity = (doing, describe) => {
    const silence = io.now() - (printedAt ?? began)
    const write = (): string => (describe === undefined ? doing : `${doing}: ${describe()}`)
    if (line.isVisible) {
      if (printedAt === null || silence >= REDRAW_AFTER_MS) line.update(write)
    } else if (silence >= LOG_AFTER_MS[doing === logged ? 'samePhase' : 'newPhase']) {
      logged = doing
      watched.stderr.write(`[${Math.floor((io.now() - began) / 1000)}s] ${write()}\n`)
    }
  }
  return { io: watched, show, end: () => line.end() }
}

/** Returns an Io that shows how much the command has read through it. */
export function watchReading(doing: string, { io, show }: Activity): Io {
  let read = 0
  const count = (chunk: Uint8Array): Uint8Array => {
    read += chunk.length
    if (read >= BYTES_PER_MB) show(doing, () => `${Math.round(read / BYTES_PER_MB)} MB read`)
    return chunk
  }
  return {
    ...io,
    *readChunks(path) {
      for (const chunk of io.readChunks(path)) yield count(chunk)
    },
    async *readInputChunks() {
      for await (const chunk of io.readInputChunks()) yield count(chunk)
    },
  }
}

/** Runs `work`, and shows the text `doing` as its progress until `work` ends or shows another text. */
export async function showActivity<T>(
  doing: string,
  io: Io,
  work: (io: Io, show: ShowActivity) => T | Promise<T>,
): Promise<T> {
  const activity = startActivity(io)
  activity.show(doing)
  try {
    return await work(watchReading(doing, activity), activity.show)
  } finally {
    activity.end()
  }
}
