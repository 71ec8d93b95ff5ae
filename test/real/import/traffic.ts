/** The same requests for a real Vault and for fourtwelve, each with an audit device. */

import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { saveFile } from '../../kit/folders.ts'
import { send } from '../../kit/requests.ts'

export const ROOT = 'root'
export const DEPLOY_PAUSE_MS = 150

/** Returns the audit log of jobs that use transit in each way. */
export async function recordTransit(url: string) {
  const post = async (token: string, path: string, body: object = {}) => {
    const response = await send(url, path, { token, body })
    if (!response.ok) throw new Error(`${path}: ${response.text}`)
    return response
  }
  const [input, plaintext] = ['Ymx1ZQ==', 'Ymx1ZQ==']
  await post(ROOT, 'sys/policies/acl/app', { policy: 'path "crypto/*" { capabilities = ["create", "update"] }' })
  await post(ROOT, 'sys/mounts/crypto', { type: 'transit' })
  await post(ROOT, 'sys/auth/userpass', { type: 'userpass' })
  await post(ROOT, 'crypto/keys/releases', { type: 'ecdsa-p256' })
  const old = (await post(ROOT, 'crypto/encrypt/orders', { plaintext })).data
  type Use = (path: string, body?: object) => Promise<Record<string, string>>
  const jobs: Record<string, (use: Use, nth: number) => Promise<unknown>> = {
    reader: async (use) => [await use('decrypt/orders', old), await use('rewrap/orders', old)],
    rotator: async (use) => [
      await use('keys/orders/rotate'),
      await use('decrypt/orders', await use('encrypt/orders', { plaintext })),
    ],
    signer: async (use) => [
      await use('verify/releases', { input, ...(await use('sign/releases/sha2-256', { input })) }),
      await use('hmac/orders', { input }),
    ],
    tenant: async (use, nth) => [await use(`keys/tenant-${nth}`), await use(`datakey/wrapped/tenant-${nth}`)],
    upsert: async (use, nth) => use(`decrypt/user-${nth}`, await use(`encrypt/user-${nth}`, { plaintext })),
  }
  for (const user of Object.keys(jobs))
    await post(ROOT, `auth/userpass/users/${user}`, { password: 'a', token_policies: ['app'], token_type: 'batch' })
  const file = saveFile('audit.log', '')
  await post(ROOT, 'sys/audit/file', { type: 'file', options: { file_path: file } })
  for (const [user, job] of Object.entries(jobs))
    for (const nth of [1, 2]) {
      const token = (await post('', `auth/userpass/login/${user}`, { password: 'a' })).auth.client_token
      await job(async (path, body) => (await post(token, `crypto/${path}`, body)).data, nth)
    }
  return readFileSync(file, 'utf8')
}

/** Returns the text of the audit log, and every token that the server has issued. */
export async function recordTraffic(url: string) {
  const tokens: string[] = []
  const record = async (token: string, method: string, path: string, body?: object, headers = {}) => {
    const { body: answer } = await send(url, path, {
      method,
      token,
      body,
      headers: { 'User-Agent': 'python-requests/2.32.3', ...headers },
    })
    tokens.push(...[answer.auth?.client_token, answer.wrap_info?.token].filter(Boolean))
    return answer
  }
  const put = (path: string, body: object) => record(ROOT, 'PUT', path, body)
  await put('sys/policies/acl/app', {
    policy: ['secret/*', 'legacy/*', 'auth/token/create']
      .map((path) => `path "${path}" { capabilities = ["create", "read", "update", "delete", "list"] }`)
      .join('\n'),
  })
  await put('sys/mounts/legacy', { type: 'kv' })
  await put('sys/auth/machines', { type: 'approle' })
  await put('sys/auth/people', { type: 'userpass' })
  await put('auth/people/users/ada', { password: 'correct-horse', token_policies: ['app'] })
  for (const [role, type] of Object.entries({ ci: 'batch', deploy: 'service' })) {
    await put(`auth/machines/role/${role}`, {
      role_id: role,
      token_policies: ['app'],
      token_type: type,
      token_ttl: '1h',
    })
    await put(`auth/machines/role/${role}/custom-secret-id`, { secret_id: 'battery-staple' })
  }
  await put('secret/data/registry', { data: { password: 'hunter2' } })
  await put('legacy/b', { password: 'hunter2' })
  const file = saveFile('audit.log', '')
  await put('sys/audit/file', { type: 'file', options: { file_path: file } })

  const logIn = async (path: string, body: object) => (await record('', 'POST', path, body)).auth.client_token
  const logInAs = (role: string) => logIn('auth/machines/login', { role_id: role, secret_id: 'battery-staple' })
  for (let job = 0; job < 6; job += 1) await record(await logInAs('ci'), 'GET', 'secret/data/registry')
  for (let job = 0; job < 3; job += 1) {
    const token = await logInAs('deploy')
    await sleep(DEPLOY_PAUSE_MS)
    await record(token, 'POST', `secret/data/release-${job}`, { data: { password: 'hunter2' } })
    await record(token, 'GET', `secret/data/release-${job}?version=1`)
    await record(token, 'POST', 'auth/token/revoke-self')
    await record(token, 'GET', 'secret/data/registry')
  }
  const { data } = await put('auth/machines/role/deploy/secret-id', {})
  await logIn('auth/machines/login', { role_id: 'deploy', secret_id: data.secret_id })
  await record('', 'POST', 'auth/people/login/ada', { password: 'wrong' })
  const token = await logIn('auth/people/login/ada', { password: 'correct-horse' })
  await record(token, 'GET', 'secret/data/missing')
  await record(token, 'LIST', 'secret/metadata')
  await record(token, 'PUT', 'legacy/a', { value: 'hunter2' })
  await record(token, 'PUT', 'legacy/a', { value: 'hunter2' })
  await record(token, 'DELETE', 'legacy/a')
  await record(token, 'GET', 'sys/audit')
  await record(token, 'POST', 'auth/token/renew-self')
  const child = await record(token, 'POST', 'auth/token/create', {})
  await record(child.auth.client_token, 'GET', 'secret/data/registry')
  const wrapped = await record(token, 'GET', 'legacy/b', undefined, { 'X-Vault-Wrap-TTL': '60' })
  await record(wrapped.wrap_info.token, 'POST', 'sys/wrapping/unwrap')
  return { file, text: readFileSync(file, 'utf8'), tokens }
}
