/** Runs the user's command for `fourtwelve exec`, attached to the user's terminal, and forwards signals to it. */

import { createMarker, trackProcessTree, type ProcessTree } from '@fourtwelve/grader/process-tree'
import { describeFailedStart, UserError } from '@fourtwelve/text'
import spawn from 'cross-spawn'
import { constants } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { deliverSignals } from '../../terminal/signals.ts'

export type Words = readonly [file: string, ...rest: string[]]

/** How long a child process may outlive the command before it gets a signal. A `tee` needs that time to finish. */
const LINGER_MS_MAX = 1_000
/** How long a child process may take to end after the signal. This gives Terraform time to write its state. */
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
 * Runs the command and returns its exit code, or 128 plus the signal's number if a signal has ended it. The command's
 * child processes are ended too, because they could otherwise write the user's files after those have been restored.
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
      child.once('error', (error) => reject(new UserError(describeFailedStart(file, error))))
      child.once('exit', (own, by) => resolve(own ?? codeOfSignal(by ?? 'SIGKILL')))
    })
    // If Ctrl-C ended the command, this process gets the same signal at about the same time. Wait for its delivery
    // before checking for an interruption.
    await deliverSignals()
    const interruption = await Promise.race([signal, Promise.resolve(null)])
    if (interruption === null && (await endsWithin(tree, LINGER_MS_MAX))) return code
    // The child processes need a signal of their own, because a shell exits on a signal without forwarding it.
    if (interruption === null || !isFromTerminal(interruption)) tree.signal(interruption ?? 'SIGTERM')
    await endsWithin(tree, SURVIVOR_MS_MAX)
    kill()
    return code
  } finally {
    process.off('exit', kill)
  }
}

async function endsWithin(tree: ProcessTree, ms: number): Promise<boolean> {
  for (const end = performance.now() + ms; tree.hasSurvivors(); await sleep(POLL_INTERVAL_MS))
    if (performance.now() >= end) return false
  return true
}
