/** Bytes that no client library sends, but curl and old clients do: a real Vault and fourtwelve answer them alike. */

import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { connect as connectTls } from 'node:tls'
import { startCluster } from 'fourtwelve'
import { expect, onTestFinished, test } from 'vitest'
import { createFolder } from '../../kit/folders.ts'
import { startVault } from '../../kit/real-servers.ts'
import { lacks } from '../../kit/skip.ts'

const TOKEN = 'root'
const request = (line: string, body = '') =>
  `${line} HTTP/1.1\r\nHost: x\r\nX-Vault-Token: ${TOKEN}\r\nContent-Length: ${body.length}\r\n\r\n${body}`
const LAST = 'GET /v1/sys/health HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n'
const write = (method: string, after: string) => `${request(`${method} /v1/cubbyhole/a`, '{"a":1}')}${after}`

/** One character for each byte. */
const OVER_TLS: Record<string, string> = {
  'UTF-8 in a query': request('GET /v1/sys/health?a=\xc3\xa9'),
  'UTF-8 in a path is the same as its escapes':
    request('POST /v1/cubbyhole/\xc3\xa9', '{"a":1}') + request('GET /v1/cubbyhole/%C3%A9'),
  'UTF-8 in an unclean path': request('GET /v1/cubbyhole//\xc3\xa9?a=\xc3\xa9'),
  'an unprintable character in a path': request('GET /v1/cubbyhole/\xe2\x80\x8b'),
  'a byte that is no UTF-8 in a path': request('GET /v1/cubbyhole/\xe9'),
  'a byte that is no UTF-8 in a query': request('GET /v1/sys/health?a=\xe9'),
  'DEL in a query': request('GET /v1/sys/health?a=\x7f'),
  'an empty line before the first request': '\r\n',
  ...Object.fromEntries(
    ['POST', 'PUT'].flatMap((method) =>
      ['\n', '\r', '\r\n', '\r\n\r\n', '\n\n\n\n\n', '\r\n\r\n\r\n'].map((after) => [
        `${JSON.stringify(after)} after a ${method}`,
        write(method, after),
      ]),
    ),
  ),
}
const PLAIN_METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'OPTIONS', 'DELETE', 'PATCH', 'LIST']

/** Everything that the server sends until it closes the connection. */
async function exchange(port: number, ca: string | null, bytes: string) {
  const socket = ca === null ? connect(port, '127.0.0.1') : connectTls({ port, host: '127.0.0.1', ca })
  let received = ''
  socket.on('data', (piece: Buffer) => (received += piece.toString('latin1'))).on('error', () => {})
  socket.write(bytes, 'latin1')
  await new Promise((resolve) => socket.on('close', resolve))
  return received
}

async function run(port: number, ca: string) {
  const answers: Record<string, unknown> = {}
  for (const [name, bytes] of Object.entries(OVER_TLS))
    answers[name] = (await exchange(port, ca, bytes + LAST)).match(/HTTP\/1\.1 \d+/g)
  for (const method of PLAIN_METHODS) {
    // Where Go closes the connection, OpenSSL sends an alert of TLS first.
    const received = await exchange(port, null, request(`${method} /v1/sys/health`))
    answers[`${method} without TLS`] = received.startsWith('HTTP') ? received : 'no response'
  }
  return answers
}

async function startTlsVault() {
  const folder = createFolder('fourtwelve-tls-')
  const port = Number(new URL(await startVault({ tlsFolder: folder })).port)
  return { port, ca: readFileSync(join(folder, 'vault-ca.pem'), 'utf8') }
}

test.skipIf(lacks('vault', 'version'))('raw UTF-8, line ends after a body, and plain HTTP to a TLS port', async () => {
  const [vault, cluster] = await Promise.all([
    startTlsVault(),
    startCluster({ standbys: 0, tls: true, rootToken: TOKEN }),
  ])
  onTestFinished(() => cluster.stop())
  const real = await run(vault.port, vault.ca)
  expect(real['UTF-8 in a query']).toEqual(['HTTP/1.1 200', 'HTTP/1.1 200'])
  expect(await run(Number(new URL(cluster.url).port), cluster.ca ?? '')).toEqual(real)
})
