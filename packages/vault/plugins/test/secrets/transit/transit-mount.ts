/** A transit mount, for tests. */

import type { JsonObject, Method, ServerConfig, VaultReply } from '@fourtwelve/protocol'
import { oneNode, type OneNode } from '../../../../node/test/one-node.ts'

export const encode = (text: string): string => Buffer.from(text).toString('base64')
export const BLUE = encode('blue')
export const OPEN = { exportable: true, allow_plaintext_backup: true }

/** The bytes after `vault:v1:`. */
export const payloadOf = (text: string): Buffer => Buffer.from(text.split(':')[2], 'base64')

export interface Transit {
  readonly node: OneNode
  ask(path: string, body?: JsonObject, method?: Method): VaultReply
  /** Returns `data`, and throws for an error. A request with a body is a write. */
  data(path: string, body?: JsonObject): JsonObject
  /** Returns the status and the errors as one text. */
  error(path: string, body?: JsonObject, method?: Method): string
}

export function mountTransit(config?: ServerConfig): Transit {
  const node = oneNode(config)
  node.ask('POST', 'sys/mounts/transit', { type: 'transit' })
  const ask: Transit['ask'] = (path, body, method = body === undefined ? 'GET' : 'POST') =>
    node.ask(method, `transit/${path}`, body)
  return {
    node,
    ask,
    data(path, body) {
      const reply = ask(path, body)
      if (reply.status >= 300) throw new Error(`${path}: ${JSON.stringify(reply.body)}`)
      return reply.body?.['data']
    },
    error(path, body, method) {
      const reply = ask(path, body, method)
      return `${reply.status} ${(reply.body.errors as string[]).join(' | ')}`
    },
  }
}
