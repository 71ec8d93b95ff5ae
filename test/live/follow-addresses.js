/**
 * A client that follows each kind of address that a node hands out. As a program, it uses VAULT_ADDR and prints the
 * result as JSON.
 */

import { readFileSync } from 'node:fs'
import http from 'node:http'
import https from 'node:https'
import { text } from 'node:stream/consumers'

export async function followAddresses({ url, token, ca }) {
  async function send(address, method = 'GET', headers = {}) {
    const { request } = address.startsWith('https:') ? https : http
    const response = await new Promise((resolve, reject) =>
      request(address, { method, ca, agent: false, headers: { 'X-Vault-Token': token, ...headers } }, resolve)
        .on('error', reject)
        .end(method === 'GET' ? undefined : '{"data":{"color":"red"}}'),
    )
    const body = JSON.parse((await text(response)) || '{}')
    return { status: response.statusCode, location: response.headers.location, body }
  }
  const isActive = async (address) => (await send(`${address}/v1/sys/leader`)).body.is_self
  const { leader_address: leader } = (await send(`${url}/v1/sys/leader`)).body
  const written = await send(`${leader}/v1/secret/data/app`, 'POST')
  const { nodes } = (await send(`${url}/v1/sys/ha-status`)).body.data
  const active = {}
  for (const { hostname, api_address } of nodes) active[hostname] = await isActive(api_address)
  const standby = nodes.find(({ active_node }) => !active_node).api_address
  const { location } = await send(`${standby}/v1/sys/ha-status`, 'GET', { 'X-Vault-No-Request-Forwarding': 'true' })
  return {
    leader: [await isActive(leader), written.status],
    active,
    redirect: location && [location.startsWith(`${leader}/`), (await send(location)).status],
  }
}

if (process.argv[1] === import.meta.filename) {
  const { VAULT_ADDR: url, VAULT_TOKEN: token, VAULT_CACERT: caFile } = process.env
  console.log(JSON.stringify(await followAddresses({ url, token, ca: caFile && readFileSync(caFile) })))
}
