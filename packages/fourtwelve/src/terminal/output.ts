/** Colors and progress on a terminal. */

import { PLAIN, showControlCharacters, type Paint, type TextStyle } from '@fourtwelve/text'
import { WriteStream } from 'node:tty'
import type { Io, Output } from './io.ts'

const CSI = '\u001B['

/** Our own control sequences begin with this random prefix, which no file or response can imitate. */
const OWN_PREFIX = `${CSI}${Math.random().toString().slice(2)};`

/** Matches the start of a line such as `::error::` or `::add-mask::`, which GitHub Actions would run as a command. */
const WORKFLOW_COMMAND = /^([ \t]*)(?=::[a-z-]+(?: .*)?::)/gim

/**
 * Wraps the output of all commands. It makes control characters in users' text visible, and escapes commands for GitHub
 * Actions with a backslash.
 */
export const guardOutput = (output: Output): Output => ({
  ...output,
  controlPrefix: OWN_PREFIX,
  write: (text) =>
    output.write(
      text
        .replaceAll(WORKFLOW_COMMAND, '$1\\')
        .split(clearLine(OWN_PREFIX))
        .map((line) => line.split(OWN_PREFIX).map(showControlCharacters).join(CSI))
        .join(clearLine(CSI)),
    ),
})

/** Node.js decides whether a terminal has colors. A pipe or a file gets colors only if FORCE_COLOR asks for them. */
export function textStyle({ isTerminal, columns, controlPrefix = CSI }: Output, env: Io['env']): TextStyle {
  const { FORCE_COLOR } = env
  // FORCE_COLOR is passed alone, because it overrides NO_COLOR, and Node.js prints a warning if it sees both.
  const hasColors =
    (isTerminal || Boolean(FORCE_COLOR)) &&
    WriteStream.prototype.hasColors(FORCE_COLOR === undefined ? env : { FORCE_COLOR })
  if (!hasColors) return { ...PLAIN, columns }
  const paint = (on: number, off: number): Paint => {
    const [start, end] = [`${controlPrefix}${on}m`, `${controlPrefix}${off}m`]
    return (text) => start + text.replaceAll(end, end + start) + end
  }
  return {
    columns,
    bold: paint(1, 22),
    dim: paint(2, 22),
    red: paint(31, 39),
    green: paint(32, 39),
    yellow: paint(33, 39),
  }
}

export interface ProgressLine {
  readonly isVisible: boolean
  /** Calls `text` only if the line is due for an update. */
  update(text: () => string): void
  /** Clears the line. */
  end(): void
}

const UPDATE_INTERVAL_MS = 200
const clearLine = (prefix: string = CSI): string => `\r${prefix}K`

/**
 * Prints `beginning` on standard error at once, and starts a line below it that shows the progress of a long command.
 * The progress is shown only on a terminal, and not in CI.
 */
export function startProgressLine(
  { stderr, env, now }: Pick<Io, 'stderr' | 'env' | 'now'>,
  beginning?: string,
): ProgressLine {
  const isVisible = stderr.isTerminal && (env['CI'] ?? '') === '' && env['TERM'] !== 'dumb'
  if (beginning !== undefined) stderr.write(`${beginning}\n`)
  let updated: number | null = null
  return {
    isVisible,
    update(text) {
      if (!isVisible || (updated !== null && now() - updated < UPDATE_INTERVAL_MS)) return
      updated = now()
      // A line that wraps could not be cleared.
      stderr.write(`${clearLine(stderr.controlPrefix)}${text().slice(0, stderr.columns - 1)}`)
    },
    end() {
      if (updated !== null) stderr.write(clearLine(stderr.controlPrefix))
      updated = null
    },
  }
}

const BAR_WIDTH = 20

/** Draws a bar such as `[####....]`. `done` is the finished share, from 0 to 1. */
export const progressBar = (done: number): string =>
  `[${'#'.repeat(Math.floor(done * BAR_WIDTH)).padEnd(BAR_WIDTH, '.')}]`
