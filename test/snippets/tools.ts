/** Runs real tools for one test. They get a folder of their own and none of this machine's settings for Vault. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, vi } from 'vitest'

export type Environment = Readonly<Record<string, string | undefined>>

const WAIT_MS_MAX = 45_000

export const eventually = <T>(attempt: () => T | Promise<T>) =>
  vi.waitFor(attempt, { timeout: WAIT_MS_MAX, interval: 30 })

function createFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-lines-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

export function saveFile(name: string, text: string) {
  const file = join(createFolder(), name)
  writeFileSync(file, text)
  return file
}

/** Starts a program, and kills it at the end of the test. */
export function start([program = '', ...words]: readonly string[], environment: Environment = {}) {
  const { PATH, RUBYLIB, GEM_PATH } = process.env
  const folder = createFolder()
  // Without an address of D-Bus, the vault binary can start a daemon that outlives it.
  const env = { PATH, RUBYLIB, GEM_PATH, HOME: folder, DBUS_SESSION_BUS_ADDRESS: '/dev/null', ...environment }
  const child = spawn(program, words, { cwd: folder, env })
  const printed = { out: '', errors: '' }
  child.stdout.on('data', (text) => (printed.out += String(text)))
  child.stderr.on('data', (text) => (printed.errors += String(text)))
  const ended = once(child, 'close').then(() => ({ ...printed, code: child.exitCode }))
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await ended
  })
  return { child, printed, ended }
}

export const runShell = (script: string, environment: Environment) => start(['sh', '-c', script], environment).ended

/** Starts a server on a free port, and returns its URL once it answers for an unsealed Vault. */
export async function startServer(writeCommand: (address: string) => readonly string[]) {
  const probe = createServer().listen(0, '127.0.0.1')
  await once(probe, 'listening')
  const address = `127.0.0.1:${(probe.address() as AddressInfo).port}`
  await once(probe.close(), 'close')
  const { printed } = start(writeCommand(address))
  await eventually(async () => {
    const response = await fetch(`http://${address}/v1/sys/health?perfstandbyok=true`).catch(() => null)
    if (response?.ok !== true) throw new Error(`the server does not answer: ${printed.errors}`)
  })
  return { url: `http://${address}`, printed }
}

export async function startVault() {
  const { url, printed } = await startServer((address) =>
    `vault server -dev -dev-root-token-id=root -dev-listen-address=${address}`.split(' '),
  )
  await eventually(() => expect(printed.out).toContain('Root Token'))
  return url
}

export async function send(url: string, path: string, token: string, body?: object, headers = {}) {
  const response = await fetch(`${url}/v1/${path}`, {
    headers: { 'X-Vault-Token': token, ...headers },
    ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
  })
  const text = await response.text()
  const json = JSON.parse(text || '{}') as {
    data: Record<string, unknown>
    auth: { client_token: string; lease_duration: number }
  }
  return { ...json, text, status: response.status }
}
