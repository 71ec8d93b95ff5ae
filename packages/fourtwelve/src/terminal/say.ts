/**
 * Prints the messages of `exec` and `grade`, with a prefix that sets them apart from the output of the user's command.
 */

import { textWidth, wrapText } from '@fourtwelve/text'
import type { Output } from './io.ts'

/**
 * Prints a wrapped message with the prefix `fourtwelve: `. Each path or command in `verbatim` gets an unwrapped line of
 * its own, so that it can be copied.
 */
export function say(stderr: Output, message: string, ...verbatim: readonly string[]): void {
  const lines = [...wrapText(`fourtwelve: ${message}`, textWidth(stderr)), ...verbatim.map((line) => `  ${line}`)]
  stderr.write(`${lines.join('\n')}\n`)
}
