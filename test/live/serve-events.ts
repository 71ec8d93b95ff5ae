/** Runs `fourtwelve serve` for one test of event notifications, and ends it with that test. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished } from 'vitest'

const COMMAND = fileURLToPath(new URL('../../packages/fourtwelve/bin/fourtwelve.js', import.meta.url))
export const TOKEN_HEADER = { 'X-Vault-Token': 'root' }

interface ReadyFile {
  readonly addresses: Readonly<Record<string, string>>
  readonly vault_addr: string
  readonly control: string
  readonly ca_file?: string | null
}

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

export async function serve(...flags: readonly string[]): Promise<ServedCluster> {
  const words = ['serve', '--port=0', '--json', '--root-token=root', '--lag=0ms', '--storage=memory', ...flags]
  const child = spawn(process.execPath, [COMMAND, ...words], { stdio: ['ignore', 'pipe', 'inherit'] })
  const exited = new Promise<number | null>((resolve) => child.once('exit', resolve))
  const stop = (): Promise<number | null> => {
    child.kill('SIGTERM')
    return exited
  }
  onTestFinished(async () => void (await stop()))
  const [line] = (await once(createInterface(child.stdout), 'line')) as [string]
  const ready = JSON.parse(line) as ReadyFile
  const address = (node: string): string => ready.addresses[node] ?? ''
  return {
    url: ready.vault_addr,
    caFile: ready.ca_file ?? '',
    address,
    send: (method, path, body) => call(method, `${address('n0')}/v1/${path}`, body),
    control: (path, body) => call(body === undefined ? 'GET' : 'POST', `${ready.control}/${path}`, body),
    stop,
  }
}

async function call(method: string, url: string, body?: object): Promise<string> {
  const reply = await fetch(url, {
    method,
    headers: TOKEN_HEADER,
    body: body === undefined ? null : JSON.stringify(body),
  })
  const text = await reply.text()
  expect(reply.ok, text).toBe(true)
  return text
}
