/** The real `vault events subscribe` and the real Vault Proxy get event notifications from a live cluster. */

import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { startCluster } from 'fourtwelve'
import { describe, expect, onTestFinished, test } from 'vitest'
import { lacks } from '../skip.ts'

const VAULT2 = process.env['VAULT2'] ?? 'vault2'
const PATIENT = { timeout: 30_000, interval: 50 }
const SECRET = '/v1/secret/data/app'

async function start(options: Parameters<typeof startCluster>[0]) {
  const cluster = await startCluster({ standbys: 1, lag: '0ms', config: { version: '1.20.0+ent' }, ...options })
  const home = mkdtempSync(join(tmpdir(), 'fourtwelve-events-'))
  onTestFinished(async () => {
    await cluster.stop()
    rmSync(home, { recursive: true, force: true })
  })
  const headers = { 'X-Vault-Token': cluster.token }
  const write = (color: string) =>
    fetch(cluster.address('n0') + SECRET, { method: 'POST', headers, body: JSON.stringify({ data: { color } }) })
  const run = (program: string, words: readonly string[], env: Record<string, string> = {}): (() => string) => {
    const child = spawn(program, words, { env: { PATH: process.env['PATH'], HOME: home, ...env } })
    let output = ''
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (part: Buffer) => (output += part.toString()))
    onTestFinished(() => void child.kill('SIGKILL'))
    return () => output
  }
  return { cluster, home, headers, write, run }
}

describe.skipIf(lacks('vault', 'version') || lacks(VAULT2, 'version'))('event notifications', () => {
  test('`vault events subscribe` prints a write on the active node, a standby and the load balancer', async () => {
    const { cluster, write, run } = await start({ balancer: 'worst-case' })
    const outputs = [cluster.address('n0'), cluster.address('n1'), cluster.url].map((address) =>
      run('vault', ['events', 'subscribe', 'kv*'], { VAULT_ADDR: address, VAULT_TOKEN: cluster.token }),
    )
    // The command does not report that it has subscribed, so the write is repeated.
    const printed = expect.stringMatching(/"data_path":"secret\/data\/app".*"vault_index":.*"kv-v2\/data-write"/)
    await expect
      .poll(() => write('red').then(() => outputs.map((output) => output())), PATIENT)
      .toEqual([printed, printed, printed])
  })

  test.each([
    { proxy: '1.19.0', forwarding: false, cached: 'old' },
    { proxy: '1.19.0', forwarding: true, cached: 'new' },
    { proxy: '2.0.1', forwarding: false, cached: 'new' },
    { proxy: '2.0.1', forwarding: true, cached: 'new' },
  ])('Proxy $proxy with forwarding $forwarding caches the $cached secret', async ({ proxy, forwarding, cached }) => {
    const { cluster, home, headers, write, run } = await start({
      replication: { allow_forwarding_via_header: forwarding, best_effort_wal_wait_duration: '10ms' },
    })
    await write('old')
    await cluster.waitUntilApplied('all')
    const socketPath = join(home, 'socket')
    writeFileSync(join(home, 'token'), cluster.token)
    writeFileSync(
      join(home, 'proxy.hcl'),
      `vault { address = "${cluster.address('n1')}" }
       auto_auth {
         method "token_file" { config = { token_file_path = "${join(home, 'token')}" } }
       }
       cache { cache_static_secrets = true }
       listener "unix" {
         address = "${socketPath}"
         tls_disable = true
       }`,
    )
    const log = run(proxy === '2.0.1' ? VAULT2 : 'vault', ['proxy', '-log-level=trace', `-config=${home}/proxy.hcl`])
    const read = () =>
      new Promise<string>((resolve, reject) => {
        request({ socketPath, path: SECRET, headers }, (reply) => resolve(text(reply)))
          .on('error', reject)
          .end()
      })
    // The Proxy handles events in order, so it has finished with all earlier ones when it logs this one.
    const sendMarker = async (name: string): Promise<boolean> => {
      await fetch(`${cluster.address('n0')}${SECRET}-${name}`, { method: 'POST', headers, body: '{"data":{}}' })
      return log().includes(`app-${name}`)
    }
    await expect.poll(() => sendMarker('before'), PATIENT).toBe(true)
    await expect.poll(read, PATIENT).toContain('"old"')

    // The standby stays behind until it has answered the Proxy's read with a 412, or until that read is over.
    await cluster.hold('n1', { rejections: 1 })
    await write('new')
    await expect.poll(() => sendMarker('after'), PATIENT).toBe(true)
    await cluster.release('n1')
    await cluster.waitUntilApplied('all')
    expect(await read()).toContain(`"${cached}"`)
  })
})
