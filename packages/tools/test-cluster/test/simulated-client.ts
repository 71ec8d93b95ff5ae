/** A small Vault client for the tests of `simulate`. */

import { setTimeout as sleep } from 'node:timers/promises'

export const given = {
  policies: { app: 'path "secret/*" { capabilities = ["read", "create", "update", "list"] }' },
  users: { ci: { password: 'pw', token_policies: ['app'] } },
  secrets: { 'secret/data/app': { count: 0 } },
}

interface Client {
  logIn(): Promise<string>
  read(token: string): Promise<number>
  write(token: string, count: number): Promise<void>
}

/** It waits 250 ms before its first retry, and twice as long before each next one. */
export function createClient(url: string, retries = 0): Client {
  const send = async (path: string, token: string, body?: object) => {
    const options = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }
    for (let retry = 0; ; retry++) {
      const response = await fetch(`${url}/v1/${path}`, { ...options, headers: { 'X-Vault-Token': token } }).catch(
        () => null,
      )
      if (response?.ok) return JSON.parse(await response.text())
      if (retry === retries) throw new Error(`Vault returned ${response?.status ?? 'nothing'}`)
      await sleep(250 * 2 ** retry)
    }
  }
  return {
    logIn: async () => (await send('auth/userpass/login/ci', '', { password: 'pw' })).auth.client_token,
    read: async (token) => (await send('secret/data/app', token)).data.data.count,
    write: async (token, count) => {
      await send('secret/data/app', token, { data: { count } })
    },
  }
}

export async function readAsNewUser(url: string, retries = 0): Promise<number> {
  const client = createClient(url, retries)
  return client.read(await client.logIn())
}
