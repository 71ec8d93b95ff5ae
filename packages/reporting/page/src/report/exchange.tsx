/** A request and its response as text: what somebody finds in a log. */

import type { JSX } from 'preact'
import { statusLine } from '../recording/exchange-text.ts'
import type { RecordedRequest, Recording } from '../recording/recording.ts'

interface ExchangeProps {
  readonly request: RecordedRequest
  readonly recording: Recording
}

export function Exchange({ request, recording }: ExchangeProps): JSX.Element {
  const { node, required, text } = request
  const { request: sent, response } = text ?? knownParts(request)
  const lines = sent.split('\n')
  /** The header that requires the index. */
  const requires = lines.findLastIndex((line) => /^X-Vault-(Index|Token): /.test(line))
  return (
    <>
      <div class="exchange">
        <figure>
          <figcaption>to {node}</figcaption>
          <pre>
            {lines.map((line, at) => (
              <span key={at}>
                {line}
                {at === requires && required > 0 ? <i>{`  entry #${required}`}</i> : null}
                {'\n'}
              </span>
            ))}
          </pre>
        </figure>
        <figure>
          <figcaption>its answer</figcaption>
          <pre>{response}</pre>
        </figure>
      </div>
      {text === undefined ? <p class="small">{whyIncomplete(recording)}</p> : null}
    </>
  )
}

/** Reconstructs a request and its response whose headers and bodies were not recorded. */
function knownParts({ method, path, status, error }: RecordedRequest): NonNullable<RecordedRequest['text']> {
  const body = error === '' ? '' : `\n${JSON.stringify({ errors: [error] })}`
  return {
    request: `${method} /v1/${path}`,
    response: status === 0 ? `no response: ${error}` : statusLine(status) + body,
  }
}

const whyIncomplete = ({ requests }: Recording): string =>
  requests.some(({ text }) => text !== undefined)
    ? 'Headers and bodies are left out here: the run has too many requests for one file. Those of failed jobs come first.'
    : 'A history has no headers and bodies.'
