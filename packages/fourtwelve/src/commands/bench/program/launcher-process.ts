/**
 * The entry point of the process that starts and times the user's command. This process is kept small, because starting
 * a child takes longer the more memory its parent has.
 */

import { startClient, type Words } from '@fourtwelve/grader/client-process'
import { UserError } from '@fourtwelve/text'

export interface Launch {
  readonly words: Words
  readonly env: NodeJS.ProcessEnv
  readonly timeoutMs: number
}

export interface Ending {
  readonly ms: number
  /** The exit code is null if the command was stopped. */
  readonly code: number | null
  /** The last part of the command's output. */
  readonly output: string
}

export type LaunchResult = Ending | { readonly error: string }

let stopCommand = (): void => undefined
/**
 * The shortest time that starting a child has taken so far, usually about 2 ms. It is subtracted from each run, because
 * it is a cost of Node.js and not of the command. The run's own start time is not used, because on a busy machine, the
 * command can have run for a while when `startClient` returns.
 */
let quickestStartMs = Infinity

async function launch({ words, env, timeoutMs }: Launch): Promise<LaunchResult> {
  const stopped = new Promise<null>((resolve) => (stopCommand = () => resolve(null)))
  const timer = setTimeout(stopCommand, timeoutMs)
  const began = performance.now()
  const client = startClient(words, env)
  quickestStartMs = Math.min(quickestStartMs, performance.now() - began)
  try {
    const code = await Promise.race([client.exited, stopped])
    const ms = performance.now() - began - quickestStartMs
    return { ms, code, output: await client.stop() }
  } catch (error) {
    if (!(error instanceof UserError)) throw error
    await client.stop()
    return { error: error.message }
  } finally {
    clearTimeout(timer)
  }
}

process.on('message', (message: Launch | 'stop') => {
  if (message === 'stop') stopCommand()
  else void launch(message).then((result) => process.send?.(result))
})
// If fourtwelve ends, even by SIGKILL, this process exits, which kills a command that still runs.
process.on('disconnect', () => process.exit())
