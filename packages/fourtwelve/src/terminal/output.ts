/** Colors and progress on a terminal. */

import type { TextStyle } from '@fourtwelve/report/text'
import picocolors from 'picocolors'
import type { Io, Output } from './io.ts'

/** NO_COLOR disables colors, FORCE_COLOR enables them. Otherwise only terminals get them, and not in CI. */
export function textStyle({ isTerminal, columns }: Output, env: Io['env']): TextStyle {
  const isSet = (name: string): boolean => (env[name] ?? '') !== ''
  const hasColors = isSet('FORCE_COLOR') || (isTerminal && env['TERM'] !== 'dumb' && !isSet('CI'))
  return { ...picocolors.createColors(hasColors && !isSet('NO_COLOR')), columns }
}

export interface ProgressLine {
  /** Calls `text` only if the line is due for an update. */
  update(text: () => string): void
  /** Clears the line. */
  end(): void
}

const UPDATE_INTERVAL_MS = 200
const CLEAR_LINE = '\r\u001B[K'

/**
 * A line on standard error that shows the progress of a long command. Only on a terminal, and not in CI: there,
 * `beginning` is printed once.
 */
export function startProgressLine(
  { stderr, env, now }: Pick<Io, 'stderr' | 'env' | 'now'>,
  beginning?: string,
): ProgressLine {
  const isVisible = stderr.isTerminal && (env['CI'] ?? '') === '' && env['TERM'] !== 'dumb'
  if (!isVisible && beginning !== undefined) stderr.write(`${beginning}\n`)
  let updated: number | null = null
  return {
    update(text) {
      if (!isVisible || (updated !== null && now() - updated < UPDATE_INTERVAL_MS)) return
      updated = now()
      // A line that wraps could not be cleared.
      stderr.write(`${CLEAR_LINE}${text().slice(0, stderr.columns - 1)}`)
    },
    end() {
      if (updated !== null) stderr.write(CLEAR_LINE)
      updated = null
    },
  }
}

const BAR_WIDTH = 20

/** `[####....]` for a share of the work that is done. */
export const progressBar = (done: number): string =>
  `[${'#'.repeat(Math.floor(done * BAR_WIDTH)).padEnd(BAR_WIDTH, '.')}]`
