#!/usr/bin/env node
/**
 * Stands in for the program `vault` or `bao`, so that the handling of `--real-server` is tested without either. It has
 * a storage, a seal, mounts, leases and a quota. real-server.slow.test.ts tests the same code with the real programs.
 *
 * VERSION is what `version` prints. What the server does outside of itself is appended to the file EVENTS.
 */

import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'

const [, , verb, configFlag, mode] = process.argv
if (verb === 'version') {
  console.log(process.env.VERSION)
  process.exit(0)
}

const config = JSON.parse(readFileSync(configFlag.replace('-config=', ''), 'utf8'))
const port = Number(config.listener.tcp.address.split(':')[1])
if (process.env.START_ERROR !== undefined) {
  if (process.env.STRANGER !== undefined) await holdPortAsStranger()
  report('failed start')
  console.log(process.env.START_ERROR)
  process.exit(1)
}

const file = `${(config.storage.file ?? config.storage.raft).path}/data`
const stored = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : { writes: '', mounts: {}, entries: {} }
const { mounts, entries } = stored
const OTP = 'one-time'
let isSealed = true

function report(event) {
  appendFileSync(process.env.EVENTS, `${event}\n`)
}

/** Answers on the port for a while, as another Vault would that has taken the port first. */
async function holdPortAsStranger() {
  createServer((request, response) => {
    report(`a stranger got ${request.url}`)
    response.end('{}')
  }).listen(port, '127.0.0.1')
  await sleep(200)
}

/** The file grows with each write, so a change shows even where file times are coarse. */
function write(object, key, value) {
  if (value === undefined) delete object[key]
  else object[key] = value
  stored.writes += '.'
  writeFileSync(file, JSON.stringify(stored))
  return [204]
}

function list(prefix) {
  const below = Object.keys(entries).filter((key) => key.startsWith(prefix))
  const keys = [...new Set(below.map((key) => /^[^/]*\/?/.exec(key.slice(prefix.length))[0]))]
  return keys.length === 0 ? [404] : [200, { data: { keys } }]
}

function serveRecovery(method, path, body, token) {
  if (path === 'sys/generate-recovery-token/attempt') return [200, { nonce: 'nonce', otp: OTP }]
  if (path === 'sys/generate-recovery-token/update' && body.key === 'key' && body.nonce === 'nonce')
    return [
      200,
      {
        encoded_token: Buffer.from('recovery')
          .map((byte, at) => byte ^ OTP.charCodeAt(at))
          .toString('base64'),
      },
    ]
  if (token !== 'recovery') return [403]
  const key = path.replace('sys/raw/', '')
  if (method !== 'DELETE') return list(key)
  report(`erased ${key}`)
  return write(entries, key, undefined)
}

function serveSystem(method, path, body) {
  if (path === 'sys/mounts') return [200, { data: mounts }]
  if (path.startsWith('sys/mounts/') && method !== 'GET')
    return write(mounts, `${path.split('/')[2]}/`, { type: body.type ?? 'kv', uuid: path.split('/')[2] })
  if (path.startsWith('sys/leases/lookup/')) return list(path.replace('sys/leases/lookup/', 'sys/expire/id/'))
  if (path !== 'sys/leases/revoke') return null
  if (body.lease_id.includes('stuck')) return [500, { errors: ['the database is down'] }]
  report(`revoked ${body.lease_id}`)
  return write(entries, `sys/expire/id/${body.lease_id}`, undefined)
}

function serveData(method, path, body, isList) {
  if (path === 'auth/token/create-orphan' && body.id.includes('.')) return [400, { errors: ['a dot in the ID'] }]
  if (/\/login|^auth\/token\/(?:create|renew)/.test(path)) {
    write(entries, 'token', true)
    return [200, { auth: { client_token: body.id ?? `hvs.${stored.writes.length}` } }]
  }
  if (path.includes('/creds/')) {
    write(entries, `sys/expire/id/${path}`, true)
    return [200, { lease_id: path }]
  }
  const key = mounts[`${path.split('/')[0]}/`] === undefined ? path : `logical/${path}`
  // Like transit, this creates a key at its first use, and has a random part in each response.
  if (path.includes('/encrypt/')) {
    if (entries[key] === undefined) write(entries, key, true)
    return [200, { data: { ciphertext: Math.random(), version: entries[`${key}/version`]?.n ?? 1 } }]
  }
  if (isList) return list(key.replace(/\/?$/, '/'))
  if (method === 'GET') return entries[key] === undefined ? [404] : [200, { data: entries[key] }]
  return write(entries, key, method === 'DELETE' ? undefined : body)
}

function serve({ method, headers }, path, body, isList) {
  if (path === 'sys/seal-status') return [200, { sealed: isSealed }]
  if (mode === '-recovery') return serveRecovery(method, path, body, headers['x-vault-token'])
  if (path === 'sys/init') return write(entries, 'core/key', true) && [200, { keys: ['key'], root_token: 'own' }]
  if (path === 'sys/unseal') isSealed = body.key !== 'key' || entries['core/key'] === undefined
  if (isSealed) return [503, { errors: ['Vault is sealed'] }]
  if (path === 'sys/unseal' || path === 'sys/health') return [200, { standby: false, cluster_id: 'cluster' }]
  if (path === 'sys/leader') return [200, { raft_committed_index: config.storage.raft && stored.writes.length }]
  const hasQuota = Object.keys(entries).some((key) => key.startsWith('sys/quotas/'))
  if (hasQuota && headers['x-forwarded-for'] === '127.0.0.1') return [429]
  if (path === 'inspect') return [200, { pid: process.pid, headers, config, variables: Object.keys(process.env) }]
  if (path === 'crash') process.exit(1)
  if (headers['x-vault-token'] === undefined) return [403]
  return serveSystem(method, path, body) ?? serveData(method, path, body, isList)
}

createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url, 'http://vault')
  const text = String(await buffer(request))
  const body = text.startsWith('{') ? JSON.parse(text) : {}
  const [status, answer = {}] = serve(request, decodeURI(pathname.slice('/v1/'.length)), body, searchParams.has('list'))
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(answer))
}).listen(port, '127.0.0.1', () => console.log('==> Vault server started! Log data will stream in below:'))
