/** Tables of requests that a node must refuse, and short forms of requests for their setup. */

import type { JsonObject, JsonValue, Method, VaultReply } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import type { OneNode } from './one-node.ts'
import { part, writesOf } from './reply-parts.ts'

/** A method and a path, such as `GET sys/mounts`. A path alone is a POST. */
type RequestLine = string

/** Sends a request, by default with the root token. */
export function send(node: OneNode, line: RequestLine, body?: JsonObject, token?: string | null): VaultReply {
  const [path = '', method = 'POST'] = line.split(' ').toReversed()
  return node.ask(method as Method, path, body, token)
}

/** Sends a request that must succeed, and returns the `data` of its response, or else its `auth` or its whole body. */
export function succeed(node: OneNode, line: RequestLine, body?: JsonObject, token?: string | null): JsonObject {
  const reply = send(node, line, body, token)
  if (reply.status >= 300) throw new Error(`${line} failed: ${JSON.stringify(reply)}`)
  return (part(reply, 'data') ?? part(reply, 'auth') ?? reply.body ?? {}) as JsonObject
}

/** Sends a request that must succeed, and returns one text of its response. */
export function fetchText(node: OneNode, field: string, line: RequestLine, body?: JsonObject): string {
  const text = succeed(node, line, body)[field]
  if (typeof text !== 'string') throw new Error(`the response to ${line} has no text in ${field}`)
  return text
}

/** Formats an error as Vault does when it wraps the error in a list. */
export const listed = (error: string): string => `1 error occurred:\n\t* ${error}\n\n`

/** Returns the status, followed by the errors. */
export const summarize = (reply: VaultReply): readonly JsonValue[] => [
  reply.status,
  ...((part(reply, 'errors') ?? []) as readonly JsonValue[]),
]

type Refusal = readonly [line: RequestLine, body: JsonObject, status: number, error?: string]

/** Adds a test for each row. The rows share the node, so each test also checks that its request writes nothing. */
export function testRefusals(node: OneNode, rows: readonly Refusal[], token?: string | null): void {
  for (const [line, body, ...expected] of rows)
    test(`${line} ${JSON.stringify(body).slice(0, 120)} gets ${expected[0]}`, () => {
      const writes = writesOf(node, () => expect(summarize(send(node, line, body, token))).toEqual(expected))
      expect(writes).toBe(0)
    })
}
