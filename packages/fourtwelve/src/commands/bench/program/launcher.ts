/**
 * Runs the user's command through the process in launcher-process.ts.
 * Invariant: when `run` has settled, or this process has exited, the command and its children have ended.
 */

import { createMarker, trackProcessTree } from '@fourtwelve/grader/process-tree'
import { UserError } from '@fourtwelve/text'
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import type { Ending, Launch, LaunchResult } from './launcher-process.ts'

const ENTRY = new URL('./launcher-process.js', import.meta.url)

export interface Launcher {
  /** Rejects with the reason of the signal if it is aborted, and with UserError if the command cannot be started. */
  run(launch: Launch): Promise<Ending>
  stop(): Promise<void>
}

export function startLauncher(signal: AbortSignal): Launcher {
  const marker = createMarker()
  // The launcher gets its own process group, so that Ctrl-C does not end it before it has stopped the command.
  const child = fork(fileURLToPath(ENTRY), {
    execArgv: [],
    env: { ...process.env, NODE_OPTIONS: undefined, [marker]: '1' },
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    detached: process.platform !== 'win32',
  })
  const tree = trackProcessTree(child, marker, process.platform !== 'win32')
  const kill = (): void => tree.signal('SIGKILL')
  // This listener goes first, because the command must be dead before other exit listeners restore the user's files.
  process.prependOnceListener('exit', kill)
  // If a message cannot be sent, the launcher has ended, which `ended` reports.
  const send = (message: Launch | 'stop'): void => void child.send(message, () => undefined)
  const interrupt = (): void => send('stop')
  signal.addEventListener('abort', interrupt)
  const ended = once(child, 'exit').then(
    () => ({ error: 'the process that starts the command was ended, perhaps by the command itself' }),
    (error: unknown) => ({ error: `the process that starts the command cannot run: ${String(error)}` }),
  )
  return {
    async run(launch) {
      signal.throwIfAborted()
      const answered = new Promise<LaunchResult>((resolve) => child.once('message', resolve))
      send({ ...launch, env: { ...launch.env, [marker]: '1' } })
      const result = await Promise.race([answered, ended])
      if ('error' in result) kill()
      signal.throwIfAborted()
      if ('error' in result) throw new UserError(result.error)
      return result
    },
    async stop() {
      signal.removeEventListener('abort', interrupt)
      kill()
      await ended
      process.off('exit', kill)
    },
  }
}
