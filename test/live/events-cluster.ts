/** Runs `fourtwelve serve` for one test of event notifications, and ends it with that test. */

import { expect, onTestFinished } from 'vitest'
import { send, type Reply } from '../kit/requests.ts'
import { serve } from '../kit/serve.ts'

export const TOKEN_HEADER = { 'X-Vault-Token': 'root' }

export interface ServedCluster {
  readonly url: string
  readonly caFile: string
  address(node: string): string
  /** Sends a request with the root token to n0, expects a success, and returns the body. */
  send(method: string, path: string, body?: object): Promise<string>
  /** Calls the control API, with POST if there is a body. */
  control(path: string, body?: object): Promise<string>
  /** Sends SIGTERM, and returns the exit code. */
  stop(): Promise<number | null>
}

export async function serveForEvents(...flags: readonly string[]): Promise<ServedCluster> {
  const { ready, end } = await serve({}, '--root-token=root', '--lag=0ms', '--storage=memory', ...flags)
  const stop = (): Promise<number | null> => end('SIGTERM')
  onTestFinished(async () => {
    await stop()
  })
  const address = (node: string): string => ready.addresses[node] ?? ''
  return {
    url: ready.vault_addr,
    caFile: ready.ca_file ?? '',
    address,
    send: (method, path, body) => send(address('n0'), path, { method, token: 'root', body }).then(expectSuccess),
    control: (path, body) => send(ready.control, `/${path}`, { body }).then(expectSuccess),
    stop,
  }
}

function expectSuccess({ ok, text }: Reply): string {
  expect(ok, text).toBe(true)
  return text
}
