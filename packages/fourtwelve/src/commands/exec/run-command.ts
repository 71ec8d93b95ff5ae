/** Runs the user's command for `fourtwelve exec`, attached to the user's terminal, and forwards signals to it. */

import { createMarker, trackProcessTree } from '@fourtwelve/grader/process-tree'
import { systemError, UserError } from '@fourtwelve/text'
import spawn from 'cross-spawn'
import { constants } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { deliverSignals } from '../../terminal/signals.ts'

export type Words = readonly [file: string, ...rest: string[]]

/**
 * How long the command's child processes may outlive it after fourtwelve was interrupted, before they are killed. This
 * gives Terraform time to write its state.
 */
const SURVIVOR_MS_MAX = 5_000
const POLL_INTERVAL_MS = 50
/**
 * The signals that a terminal sends to both fourtwelve and the user's command. They are not forwarded to the command if
 * standard input is a terminal.
 */
const TERMINAL_SIGNALS: ReadonlySet<NodeJS.Signals> = new Set(['SIGINT', 'SIGQUIT', 'SIGBREAK'])

const isFromTerminal = (signal: NodeJS.Signals): boolean => TERMINAL_SIGNALS.has(signal) && process.stdin.isTTY

export const codeOfSignal = (signal: NodeJS.Signals): number => 128 + constants.signals[signal]

/**
 * Runs the command and returns its exit code, or 128 plus the signal's number if a signal has ended it. If fourtwelve
 * was interrupted by a signal, this function also waits up to `SURVIVOR_MS_MAX` for the command's child processes to
 * end, and then kills them.
 */
export async function runCommand(
  [file, ...rest]: Words,
  env: NodeJS.ProcessEnv,
  signal: Promise<NodeJS.Signals>,
): Promise<number> {
  const marker = createMarker()
  // This `spawn` comes from a library, because the `spawn` of Node.js cannot start .cmd files such as `npx` and `mvn`
  // on Windows.
  const child = spawn(file, rest, { env: { ...env, [marker]: '1' }, stdio: 'inherit' })
  const tree = trackProcessTree(child, marker, false)
  const kill = (): void => tree.signal('SIGKILL')
  // A second signal makes fourtwelve exit at once. This listener runs first, so that the command is killed before other
  // exit listeners restore the user's files.
  process.prependOnceListener('exit', kill)
  void signal.then((name) => {
    if (!isFromTerminal(name)) tree.signalCommand(name)
  })
  try {
    const code = await new Promise<number>((resolve, reject) => {
      child.once('error', (error) => reject(new UserError(`${file} cannot be started: ${systemError(error)}`)))
      child.once('exit', (own, by) => resolve(own ?? codeOfSignal(by ?? 'SIGKILL')))
    })
    // If Ctrl-C ended the command, this process gets the same signal at about the same time. Wait for its delivery
    // before checking for an interruption.
    await deliverSignals()
    const interruption = await Promise.race([signal, Promise.resolve(null)])
    if (interruption !== null) {
      // Signal the command's child processes too, because a shell exits on a signal without forwarding it.
      if (!isFromTerminal(interruption)) tree.signal(interruption)
      const end = performance.now() + SURVIVOR_MS_MAX
      while (tree.hasSurvivors() && performance.now() < end) await sleep(POLL_INTERVAL_MS)
      kill()
    }
    return code
  } finally {
    process.off('exit', kill)
  }
}
