/** Finds the line of a program's output that states its error, which is often followed by a stack trace. */

import { oneLine, truncate } from '@fourtwelve/text'

const ERROR_LENGTH_MAX = 400
/** Matches an error of Vault's Go client, which spreads the request, the status and the cause over several lines. */
const GO_CLIENT_ERROR =
  /Error making API request\.\s+(?:Namespace: .*\s+)?URL: .*\s+(Code: \d+\.) (?:Errors|Raw Message):\s*(?:\* \d+ errors? occurred:\s+)?(?:\* )?/g
const GO_STACK = /^goroutine \d+ \[.*(?:\n.*\n\t.*)*/gm
/** Matches the source line that Node.js quotes for an uncaught error, with the carets below it. */
const QUOTED_SOURCE = /^.*\n[ \t]*\^+$/gm
/** Matches what runtimes and build tools print after the program's own error. */
const TRAILER =
  /^(?:\W*$|\s+at |Node\.js v\d|\(Use `node |exit status \d|\[signal |make(?:\[\d+\])?: |npm (?:ERR!|error)|FAIL(?:\t|$)|note: run with)/
const ERROR = /error|exception|fatal|panic:|failed|^curl: |Code: \d{3}/i

/** Returns the last unindented line that names an error, or else the last line of the program's own, if any. */
export function findErrorLine(output: string): string | null {
  const lines = output
    .replaceAll(GO_CLIENT_ERROR, '$1 ')
    .replaceAll(GO_STACK, '')
    .replaceAll(QUOTED_SOURCE, '')
    .split('\n')
    .filter((line) => !TRAILER.test(line))
  const line = lines.findLast((each) => /^\S/.test(each) && ERROR.test(each)) ?? lines.at(-1)
  return line === undefined ? null : truncate(oneLine(line).trim(), ERROR_LENGTH_MAX)
}
