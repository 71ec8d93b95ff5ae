/** `fourtwelve explain [TEXT|FILE|-]...` */

import { conclude, explain, Explainer, formatExplanation, isEmpty, listMessages } from '@fourtwelve/explain'
import { explainMistake } from '@fourtwelve/files'
import { exactJson, formatScreen, PLAIN, textWidth, wrapLines } from '@fourtwelve/text'
import type { Command } from 'commander'
import { startActivity, watchReading } from '../../terminal/activity.ts'
import type { CommandContext } from '../../terminal/command.ts'
import { EXIT } from '../../terminal/exit-codes.ts'
import { textStyle } from '../../terminal/output.ts'
import { streamInputs, type StreamedInput } from '../../inputs/read-inputs.ts'

const EXAMPLES = `
Examples:
  $ fourtwelve explain 'required index state not present'
  $ fourtwelve explain job.log
  $ fourtwelve explain haproxy.log haproxy.log.1.gz
  $ curl -s "$STANDBY/v1/sys/leader" | fourtwelve explain job.log -

Standard input keeps a token out of the shell history. The output never shows a whole token.
Works offline. Exit codes: 0 explained, 2 nothing recognized, 4 a file cannot be read.
`

const NOTHING =
  'The text has no Vault token, X-Vault-Index header, status of a node, or known error. ' +
  'Known errors are those around lag and failovers. Paste the whole message of the client, or the output of curl -v.'

/** Explains why nothing was found. A single word with a dot or a slash is probably a mistyped file name. */
function describeNothing(inputs: readonly StreamedInput[]): string {
  const [mistake] = inputs.flatMap(({ name, head }) => {
    if (head?.trim() === '' && inputs.length === 1) return `There is nothing to explain: ${name} is empty.`
    if (head !== null) return explainMistake(name, head) ?? []
    return /^\S*[./]\S+$/.test(name)
      ? `No file of that name can be read, so the name was taken as text. ${NOTHING}`
      : []
  })
  return mistake ?? NOTHING
}

/** Somebody who types only a status asks about Vault's, whereas a status in a pasted text may be any service's. */
const isBareStatus = (inputs: readonly string[]): boolean =>
  /^(?:(?:HTTP|status|error) )?[45]\d\d$/i.test(inputs.join(' '))

export function addExplainCommand(program: Command, { io, finish }: CommandContext): void {
  program
    .command('explain')
    .description(
      "Reads a client's error message, a log, the output of curl -v or JSON, and finds Vault's errors, tokens, index headers and node statuses in it. " +
        'Says what each means, whether lag can cause it, and whether a retry is safe. In an access log of HAProxy, ' +
        'nginx, Envoy or an ALB, it counts the statuses by node, path and minute.',
    )
    .argument('[input...]', 'text, a file, or - for standard input (default: -)')
    .option(
      '--json',
      'print one JSON object: distances, errors, unrecognized, access_log, nodes, tokens, indexes, and more',
    )
    .addHelpText('after', EXAMPLES)
    .action(async (inputs: readonly string[], { json }: { readonly json?: true }) => {
      const explainer = new Explainer()
      // No progress line appears before the first input, because the user may be about to paste that input.
      const activity = startActivity(io)
      const streamed = await streamInputs(
        inputs.length === 0 ? ['-'] : inputs,
        explainer,
        watchReading('explaining', activity),
      ).finally(activity.end)
      const explanation = explainer.explain()
      const style = textStyle(io.stdout, io.env)
      const isTyped = isBareStatus(inputs) && streamed.every(({ head }) => head === null)
      const shown = isTyped ? explain(`Vault: status ${inputs.join(' ').slice(-3)}`) : explanation
      const text = formatExplanation(shown, PLAIN.bold)
      // Headlines are painted after wrapping, because their control sequences would count as text.
      const findings = wrapLines(text || describeNothing(streamed), textWidth(io.stdout))
        .split('\n')
        .map((line) => (text !== '' && /^\S/.test(line) ? style.bold(line) : line))
      const screen = formatScreen(
        { subject: [], results: [findings, listMessages(shown, style)], ...conclude(shown) },
        style,
      )
      io.stdout.write(json === true ? `${exactJson(explanation)}\n` : screen)
      finish(isEmpty(explanation) ? EXIT.inconclusive : EXIT.pass)
    })
}
