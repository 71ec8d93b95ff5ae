/**
 * Recognizes which known client program or library has sent a request.
 *
 * Invariant: if the evidence is not conclusive, the result is `other`.
 */

import { recognizeUserAgent, selectPrograms, type ProgramName } from '@fourtwelve/client'
import type { GradedClient } from '@fourtwelve/report'
import { basename } from 'node:path'
import type { Arrival } from './gateway/exchanges.ts'

/**
 * Returns the name of the client that sent a request, judging by its User-Agent and the running processes. `words` is
 * the graded command line, and `output` is what that command has printed.
 */
export function recognizeClient(
  { userAgent, processes }: Pick<Arrival, 'userAgent' | 'processes'>,
  words: readonly string[],
  output: string,
): GradedClient {
  if (userAgent === 'node') return 'node'
  const running = processes.length > 0 ? processes : listCommands(words)
  const evidence = `${running.map((each) => each.join(' ')).join('\n')}\n${output}`
  const [framework] = selectPrograms(({ signs }) => signs?.userAgent.test(userAgent) && signs.text.test(evidence))
  const program = framework ?? recognizeUserAgent(userAgent) ?? 'other'
  if (program !== 'go') return program
  // All Go programs send the same User-Agent, so look at the process names. An Agent or a Proxy counts as `other`,
  // because it has its own retry settings.
  const named = running.map(([file = '', verb = '']) => ({ name: basename(file, '.exe'), verb }))
  if (named.some(({ verb }) => verb === 'agent' || verb === 'proxy')) return 'other'
  const [command] = selectPrograms(({ commands }) => named.some(({ name }) => commands?.includes(name)))
  return command ?? (named.some(({ name, verb }) => name === 'go' && /^(?:run|test)$/.test(verb)) ? 'go' : 'other')
}

/** Returns the name under which `compare` and the JSON of `grade` know a client. */
export const findProgram = (client: GradedClient): ProgramName => (client === 'node' ? 'other' : client)

/** Returns whether a client is written in Go. The User-Agent decides for a client that was not recognized. */
export const isGoProgram = (client: GradedClient, userAgent: string): boolean =>
  client === 'other'
    ? recognizeUserAgent(userAgent) === 'go'
    : ['go', 'cli', 'terraform', 'gitlab', 'operator'].includes(client)

/**
 * Guesses the running commands from the graded command line, on systems where processes cannot be listed. Returns each
 * pair of adjacent words as a possible program and its first argument, including the words in a `sh -c` script.
 */
function listCommands(words: readonly string[]): readonly (readonly string[])[] {
  const all = words.flatMap((word) => word.split(/[\s;&|()=]+/))
  return all.slice(0, Math.max(1, all.length - 1)).map((_, at) => all.slice(at, at + 2))
}
