/** Twins over HTTP: a real OpenBao, and a live cluster. */

import type { TestCluster } from 'fourtwelve'
import { request as sendHttp } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect } from 'vitest'
import type { RealCluster } from '../../kit/real-servers.ts'
import { eventually } from '../../kit/waiting.ts'
import { RELEASE_MS, type Reply, type Request, type Twin } from './twin.ts'

/** `fetch` would join the lines of a header. The nodes need `enable_response_header_raft_node_id`. */
function send(address: string, rootToken: string, request: Request): Promise<Reply> {
  const { method, path, token = rootToken, body } = request
  const headers = Object.entries({
    'X-Vault-Token': token,
    'X-Vault-Index': request.index,
    'X-Vault-Inconsistent': request.inconsistent,
    'X-Vault-Forward': request.forward,
    'X-Vault-No-Request-Forwarding': request.noForwarding,
    'X-Vault-Wrap-TTL': request.wrapTtl,
    'X-Vault-Inline-Auth-Path': request.login?.path,
    ...Object.fromEntries(
      Object.entries(request.login?.body ?? {}).map(([key, value]) => [
        `X-Vault-Inline-Auth-Parameter-${key}`,
        Buffer.from(JSON.stringify({ key, value })).toString('base64url'),
      ]),
    ),
    'Content-Type': method === 'PATCH' ? 'application/merge-patch+json' : null,
  })
  return new Promise((resolve, reject) => {
    const sent = sendHttp(`${address}/v1/${path}`, { method }, (response) => {
      const header = (name: string) => (response.headers[name] as string | undefined) ?? null
      text(response).then(
        (content) =>
          resolve({
            status: response.statusCode,
            body: header('content-type') === 'application/json' && content !== '' ? JSON.parse(content) : null,
            index: header('x-vault-index'),
            retryAfter: header('retry-after'),
            by: header('x-vault-raft-node-id') === 'n0' ? 'active' : 'standby',
          }),
        reject,
      )
    })
    for (const [name, value] of headers) if (value != null) sent.setHeader(name, [value].flat().map(String))
    sent.on('error', reject).end(method === 'GET' || method === 'DELETE' ? undefined : JSON.stringify(body))
  })
}

function overHttp(active: string, standby: string, rootToken: string, faults: Omit<Twin, 'send'>): Twin {
  return {
    ...faults,
    async send(to, request) {
      const reply = send(to === 'active' ? active : standby, rootToken, request)
      if (request.releases === true) await sleep(RELEASE_MS).then(() => faults.release())
      return reply
    },
  }
}

export function createRealTwin(cluster: RealCluster, at: number): Twin {
  const [active, standby] = [cluster.active, cluster.node(at)]
  const readApplied = async ({ address }: typeof active): Promise<number> =>
    (await send(address, '', { method: 'GET', path: 'sys/leader', inconsistent: ['fail'] })).body.raft_applied_index
  return overHttp(active.address, standby.address, active.token, {
    async hold() {
      const wanted = await readApplied(active)
      await eventually(async () => expect(await readApplied(standby)).toBeGreaterThanOrEqual(wanted))
      // A standby loads new mounts after it has applied them.
      const listMounts = async ({ address }: typeof active) => {
        const ask = (path: string) => send(address, active.token, { method: 'GET', path, inconsistent: ['fail'] })
        return [(await ask('sys/mounts')).body.data, (await ask('sys/auth')).body.data].map((table) =>
          Object.keys(table ?? {}),
        )
      }
      const mounts = await listMounts(active)
      await eventually(async () => expect(await listMounts(standby)).toEqual(mounts))
      standby.hold()
    },
    release: () => Promise.resolve(standby.release()),
    async killOthers() {
      await Promise.all(cluster.nodes.filter((node) => node !== standby).map((node) => node.kill()))
    },
  })
}

export const createLiveTwin = (cluster: TestCluster): Twin =>
  overHttp(cluster.address('n0'), cluster.address('n1'), cluster.token, {
    async hold() {
      await cluster.waitUntilApplied('n1')
      await cluster.hold('n1')
    },
    async release() {
      await cluster.release('n1')
    },
    async killOthers() {
      await cluster.kill('n2')
      await cluster.kill('n0')
    },
  })
