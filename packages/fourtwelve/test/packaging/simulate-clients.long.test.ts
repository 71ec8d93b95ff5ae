/**
 * `simulate` in the packed package, with the clients that docs/guides/property-tests.md names, on each version of
 * Node.js.
 */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { folder, installNode, installPacked, run } from './packed-package.ts'

/** Prints the shortest lag at which each client fails. The proxy of the environment must see no request. */
const PROGRAM = `
import { once } from 'node:events'
import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import axios from 'axios'
import fc from 'fast-check'
import { anyConditions, simulate } from 'fourtwelve'
import got from 'got'
import HashiVault from 'hashi-vault-js'
import nodeVault from 'node-vault'
import * as undici from 'undici'

const proxy = createServer((_, reply) => reply.writeHead(418).end())
await once(proxy.listen(0, '127.0.0.1').unref(), 'listening')
process.env.http_proxy = process.env.https_proxy = 'http://127.0.0.1:' + proxy.address().port

const given = {
  policies: { app: 'path "secret/*" { capabilities = ["list"] }' },
  users: { ci: { password: 'pw', token_policies: ['app'] } },
  secrets: { 'secret/data/app': { color: 'blue' } },
}
const path = '/v1/secret/metadata'
const options = (token) => ({ method: 'LIST', headers: { 'X-Vault-Token': token } })
const LISTS = {
  fetch: async (url, token) => (await (await fetch(url + path, options(token))).json()).data,
  undici: async (url, token) => (await (await undici.request(url + path, options(token))).body.json()).data,
  axios: async (url, token) => (await axios(url + path, { ...options(token), timeout: 100 })).data.data,
  got: async (url, token) => (await got(url + path, { ...options(token), timeout: { request: 100 } }).json()).data,
  'node-vault': async (endpoint, token) => (await nodeVault({ endpoint, token }).list('secret/metadata')).data,
  'hashi-vault-js': (url, token) => new HashiVault({ baseUrl: url + '/v1', rootPath: 'secret' }).listKVSecrets(token),
}
for (const [name, list] of Object.entries(LISTS))
  for (const tls of [false, true]) {
    const program = async ({ url }) => {
      const { auth } = await nodeVault({ endpoint: url }).userpassLogin({ username: 'ci', password: 'pw' })
      await sleep(300)
      return (await list(url, auth.client_token)).keys[0] === 'app'
    }
    const property = fc.asyncProperty(anyConditions(), (conditions) => simulate({ ...conditions, tls, given }, program))
    console.log(name, (await fc.check(property, { seed: 1 })).counterexample[0].lag)
  }`

beforeAll(async () => {
  await installPacked('fast-check@4', 'undici@7', 'axios@1', 'got@14', 'node-vault@0.12', 'hashi-vault-js@0.5')
  writeFileSync(join(folder, 'clients.mjs'), PROGRAM)
})

test.each(['20.19', '22', '24'])('on Node.js %s, each fails at one millisecond more than its wait', async (version) => {
  const { code, out } = await run('node --no-deprecation clients.mjs', [await installNode(version)])
  const names = ['fetch', 'undici', 'axios', 'got', 'node-vault', 'hashi-vault-js']
  expect(out).toBe(names.map((name) => `${name} 301ms\n`.repeat(2)).join(''))
  expect(code).toBe(0)
})
