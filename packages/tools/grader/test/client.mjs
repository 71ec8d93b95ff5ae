/**
 * A client whose behavior the JSON of its argument chooses. It logs in, writes a secret and reads it, and exits with 1
 * at the first error.
 */

import { existsSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'

const {
  steps = ['login', 'write', 'read'],
  retries = 0,
  jobRetries = 0,
  waitMs = 100,
  growth = 2,
  // The status 0 stands for a broken connection.
  retried = [0, 412, 429, 500, 502, 503],
  sendsIndex = false,
  inconsistent,
  readers = 1,
  ignoresErrors = false,
  logsInAgain = false,
  pollsForWrite = false,
  refusesWarnings = false,
  tokenType = 'service',
  hasRunFile,
} = JSON.parse(process.argv[2] ?? '{}')

let token = process.env.VAULT_TOKEN
let index

async function send(method, path, body) {
  for (let attempt = 0; ; attempt++) {
    const headers = {
      'X-Vault-Token': token,
      ...(sendsIndex && index && { 'X-Vault-Index': index }),
      ...(inconsistent && { 'X-Vault-Inconsistent': inconsistent }),
    }
    const response = await fetch(`${process.env.VAULT_ADDR}/v1/${path}`, {
      method,
      headers,
      ...(body && { body: JSON.stringify(body) }),
    }).catch(() => Response.error())
    const text = await response.text()
    index = response.headers.get('X-Vault-Index') ?? index
    if (refusesWarnings && text.includes('"warnings":[')) throw new Error(text)
    if (response.ok || ignoresErrors) return JSON.parse(text || '{}')
    if (attempt === retries || !retried.includes(response.status)) throw new Error(text)
    if (waitMs > 0) await sleep(waitMs * growth ** attempt)
    if (logsInAgain) await STEPS.login()
  }
}

async function read() {
  const { data } = await send('GET', 'secret/data/app')
  if (pollsForWrite && data.data.color !== 'red') await sleep(200).then(read)
}

const STEPS = {
  async login() {
    token = (await send('POST', 'auth/userpass/login/ci', { password: 'pw' })).auth?.client_token
  },
  async child() {
    token = (await send('POST', 'auth/token/create', { policies: ['app'], type: tokenType })).auth.client_token
  },
  write: () => send('POST', 'secret/data/app', { data: { color: 'red' } }),
  read: () => Promise.all(Array.from({ length: readers }, read)),
  create: () => send('POST', 'secret/data/new', { data: { color: 'red' } }),
  createRandom: () => send('POST', `secret/data/${crypto.randomUUID()}`, { data: { color: 'red' } }),
  mount: () => send('POST', 'sys/mounts/other', { type: 'kv-v2' }),
  readMount: () => send('GET', 'other/config'),
  renewAside: () =>
    fetch(`${process.env.VAULT_ADDR}/v1/auth/token/renew-self`, { method: 'PUT', headers: { 'X-Vault-Token': token } }),
  list: () => send('GET', 'secret/metadata/?list=true'),
  pauseIfRefused: () => sleep(token === undefined ? 600_000 : 0),
  pause: () => sleep(1_100),
  /** Leaves a read after 1 ms, as a client with a short timeout does, and repeats it. The baseline is in time. */
  async impatientRead() {
    if (!existsSync(hasRunFile)) return read().then(() => writeFileSync(hasRunFile, ''))
    const { hostname, port } = new URL(process.env.VAULT_ADDR)
    const socket = connect(Number(port), hostname)
    const request = `GET /v1/secret/data/app HTTP/1.1\r\nHost: vault\r\nX-Vault-Token: ${token}\r\n\r\n`
    await new Promise((sent) => socket.write(request, sent))
    await sleep(1)
    socket.destroy()
    await sleep(20)
    await read()
  },
  preflight: () => send('GET', 'sys/internal/ui/mounts/secret/app'),
  health: () => send('GET', 'sys/health'),
}

async function runJob(attempt) {
  try {
    for (const step of steps) await STEPS[step]()
  } catch (error) {
    if (attempt === jobRetries) throw error
    await runJob(attempt + 1)
  }
}

await runJob(0)
