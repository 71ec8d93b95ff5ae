/** `npm run bench:service-times` measures the CPU time of a real Vault for each kind of request. It needs Linux. */

import { median } from '@fourtwelve/benchmark/measuring/result'
import { stopProcesses } from '@fourtwelve/benchmark/servers/processes'
import { startRealCluster, VAULT, versionOf } from '@fourtwelve/benchmark/servers/raft-cluster'
import { generateKeyPairSync, sign } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { writeResult } from '../result.ts'

const ROUNDS = 5
/** Linux counts CPU time in ticks of 10 ms, so a round of 50 ticks is exact to 2%. */
const TICK_MICROS = 10_000
const ROUND_MICROS = 50 * TICK_MICROS

const { active: server } = await startRealCluster(VAULT, { standbys: 0 })
const cpuMicros: Record<string, number> = {}

async function send(path: string, token: string, body?: object): Promise<string> {
  const response = await fetch(`${server.address}/v1/${path}`, {
    headers: { 'X-Vault-Token': token },
    ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
  })
  const text = await response.text()
  if (!response.ok) throw new Error(`${path} returned ${response.status}: ${text}`)
  return text
}

function readCpuMicros(): number {
  const [user, system] = readFileSync(`/proc/${server.pid}/stat`, 'utf8').split(' ').slice(13, 15)
  return (Number(user) + Number(system)) * TICK_MICROS
}

async function measure(name: string, request: () => Promise<string>): Promise<void> {
  // The first login of a user also creates an entity.
  await request()
  const times: number[] = []
  while (times.length < ROUNDS) {
    const before = readCpuMicros()
    let requests = 0
    for (; readCpuMicros() - before < ROUND_MICROS; requests++) await request()
    times.push(Math.round((readCpuMicros() - before) / requests))
  }
  cpuMicros[name] = median(times)
  console.log(`${name.padEnd(24)} ${median(times)} µs (${Math.min(...times)} to ${Math.max(...times)})`)
}

const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
const now = Math.floor(Date.now() / 1000)
const unsigned = [{ alg: 'RS256' }, { sub: 'job', aud: 'vault', iat: now, exp: now + 3600 }]
  .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
  .join('.')
const jwt = `${unsigned}.${sign('sha256', Buffer.from(unsigned), privateKey).toString('base64url')}`

const configure = (path: string, body: object): Promise<string> => send(path, server.token, body)
await configure('sys/mounts/secret', { type: 'kv-v2' })
await configure('sys/policy/ci', { policy: 'path "secret/*" { capabilities = ["create", "read", "update"] }' })
for (const type of ['userpass', 'approle', 'jwt']) await configure(`sys/auth/${type}`, { type })
await configure('auth/jwt/config', { jwt_validation_pubkeys: [publicKey.export({ type: 'spki', format: 'pem' })] })

for (const type of ['service', 'batch']) {
  const role = { token_type: type, token_policies: ['ci'], token_ttl: '20m' }
  await configure(`auth/userpass/users/${type}`, { ...role, password: 'pw' })
  await configure(`auth/approle/role/${type}`, { ...role, role_id: type })
  await configure(`auth/approle/role/${type}/custom-secret-id`, { secret_id: 'id' })
  await configure(`auth/jwt/role/${type}`, { ...role, role_type: 'jwt', user_claim: 'sub', bound_audiences: ['vault'] })
  await measure(`userpass login, ${type}`, () => send(`auth/userpass/login/${type}`, '', { password: 'pw' }))
  await measure(`approle login, ${type}`, () => send('auth/approle/login', '', { role_id: type, secret_id: 'id' }))
  await measure(`jwt login, ${type}`, () => send('auth/jwt/login', '', { role: type, jwt }))
}

const login = await send('auth/jwt/login', '', { role: 'service', jwt })
const token = (JSON.parse(login) as { auth: { client_token: string } }).auth.client_token
await measure('write', () => send('secret/data/app', token, { data: { color: 'blue' } }))
await measure('read', () => send('secret/data/app', token))
await stopProcesses()
writeResult('service-times', { server: versionOf(VAULT), cpuMicros })
