/** An HTTP client that sends any bytes, valid or not. A library would refuse most of what these tests send. */

import { connect, type Socket } from 'node:net'
import { WAIT_TIMEOUT_MS } from '../../../../test/kit/timeouts.ts'

export interface RawResponse {
  readonly status: number
  /** Names in lower case. Of a repeated header, the last value. */
  readonly headers: ReadonlyMap<string, string>
  readonly body: string
}

/** Sends bytes and waits until there are `count` responses, or until the server closes the connection. */
export function exchange(port: number, sent: string | readonly string[], count = 1): Promise<readonly RawResponse[]> {
  const socket = connect(port, '127.0.0.1')
  socket.setNoDelay(true)
  const responses = readResponses(socket, count)
  void sendParts(socket, typeof sent === 'string' ? [sent] : sent)
  return responses
}

/** One write in each turn of the event loop, so that the server reads them one by one. */
async function sendParts(socket: Socket, parts: readonly string[]): Promise<void> {
  for (const part of parts) {
    if (socket.destroyed) return
    socket.write(part, 'latin1')
    await new Promise((resolve) => setImmediate(resolve))
  }
}

/** Reads `count` responses and closes the connection. Rejects after WAIT_TIMEOUT_MS. */
export function readResponses(socket: Socket, count: number): Promise<readonly RawResponse[]> {
  return new Promise((resolve, reject) => {
    const responses: RawResponse[] = []
    let unparsed = ''
    const timer = setTimeout(() => {
      socket.destroy()
      reject(
        new Error(`no response after ${WAIT_TIMEOUT_MS} ms; received: ${JSON.stringify([...responses, unparsed])}`),
      )
    }, WAIT_TIMEOUT_MS)
    const settle = (): void => {
      clearTimeout(timer)
      socket.destroy()
      resolve(responses)
    }
    socket.on('data', (bytes) => {
      const parsed = parseResponses(unparsed + bytes.toString('latin1'))
      responses.push(...parsed.responses)
      unparsed = parsed.rest
      if (responses.length >= count) settle()
    })
    socket.on('close', settle)
    socket.on('error', () => undefined)
  })
}

/** Returns the complete responses, and the text after them. A response without Content-Length has no body. */
function parseResponses(received: string): { responses: RawResponse[]; rest: string } {
  const responses: RawResponse[] = []
  let rest = received
  for (;;) {
    const end = rest.indexOf('\r\n\r\n')
    if (end === -1) return { responses, rest }
    const [line = '', ...fields] = rest.slice(0, end).split('\r\n')
    const headers = new Map(
      fields.map((field) => [
        field.slice(0, field.indexOf(':')).toLowerCase(),
        field.slice(field.indexOf(':') + 1).trim(),
      ]),
    )
    const length = Number(headers.get('content-length') ?? 0)
    if (rest.length < end + 4 + length) return { responses, rest }
    const status = Number(line.split(' ')[1])
    if (status !== 100) responses.push({ status, headers, body: rest.slice(end + 4, end + 4 + length) })
    rest = rest.slice(end + 4 + length)
  }
}

/** A request with Host, and with Content-Length if it has a body. */
export function raw(line: string, headers: Readonly<Record<string, string>> = {}, body = ''): string {
  const fields = Object.entries({
    Host: 'vault.example',
    ...headers,
    ...(body === '' ? {} : { 'Content-Length': String(Buffer.byteLength(body, 'latin1')) }),
  })
  return `${line} HTTP/1.1\r\n${fields.map(([name, value]) => `${name}: ${value}\r\n`).join('')}\r\n${body}`
}
