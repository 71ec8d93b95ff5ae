/** HAProxy in front of some nodes, in each way in which it can handle TLS. */

import type { Snippet } from '@fourtwelve/comparison'
import { get, type IncomingMessage } from 'node:http'
import { get as getWithTls, type RequestOptions } from 'node:https'
import { saveFile } from '../../kit/folders.ts'
import { freePort, startServer } from '../../kit/real-servers.ts'

export interface Setup {
  readonly mode: 'http' | 'tcp'
  /** With `again`, HAProxy opens its own TLS connections to the nodes. */
  readonly tls: 'none' | 'again' | 'passthrough'
}

/** Does what the comment in the lines tells a user with this setup to do. */
export function followComment({ text }: Snippet, { tls }: Setup) {
  if (tls === 'none') return text.replace(/^#.*no TLS, remove this line:\n.*/m, '')
  return tls === 'passthrough' ? text.replace(/^#.*passthrough, uncomment this line.*\n# /m, '') : text
}

export async function startHaproxy(nodes: readonly string[], ca: string | null, { mode, tls }: Setup, lines: string) {
  const caFile = saveFile('ca.pem', ca ?? '')
  const address = `127.0.0.1:${await freePort()}`
  // `inter` also limits a check's TLS handshake, so a short one would mark healthy nodes as down on a busy machine.
  const options = `inter 1s fastinter 200ms downinter 200ms ${tls === 'again' ? `ssl ca-file ${caFile}` : ''}`
  const { printed } = await startServer((ready) => {
    const config = `
defaults
  mode ${mode}
  balance roundrobin
  timeout connect 10s
  timeout check 10s
  timeout client 5m
  timeout server 5m
frontend ready
  mode http
  bind ${ready}
  http-request return status 200
frontend clients
  bind ${address}
  default_backend vault
backend vault
${lines.replace('/etc/haproxy/vault-ca.pem', caFile)}
${nodes.map((node, at) => `  server n${at} ${new URL(node).host} ${options}`).join('\n')}
`
    return ['haproxy', '-db', '-f', saveFile('haproxy.cfg', config)]
  })
  return {
    /** The servers whose check has failed. */
    listDown: () =>
      Array.from(printed.errors.matchAll(/Server vault\/(\w+) is DOWN/g), ([, name]) => String(name)).toSorted(),
    /** On a new connection, unless `more` has an agent. */
    async read(path: string, more: RequestOptions = {}) {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        const [send, scheme] = tls === 'passthrough' ? [getWithTls, 'https'] : [get, 'http']
        send(`${scheme}://${address}/v1/${path}`, { agent: false, ca: ca ?? [], ...more }, resolve).on('error', reject)
      })
      return { status: response.statusCode, headers: response.headers, text: (await response.toArray()).join('') }
    },
  }
}
