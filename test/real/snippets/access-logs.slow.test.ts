/** Real load balancers write their default formats in front of a standby that lags, and the commands count them. */

import { startCluster } from 'fourtwelve'
import { readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { command } from '../../../packages/fourtwelve/test/memory-io.ts'
import { saveFile } from '../../kit/folders.ts'
import { startServer } from '../../kit/real-servers.ts'
import { leaveToLong } from '../../kit/long-tests.ts'
import { send } from '../../kit/requests.ts'
import { lacks } from '../../kit/skip.ts'

interface Balancer {
  readonly url: string
  readonly readLog: () => string
}

const startHaproxy =
  (option: string) =>
  async (hosts: readonly string[]): Promise<Balancer> => {
    const { url, printed } = await startServer((address) => {
      const config = `
global
  log stdout local0
listen vault
  bind ${address}
  mode ${option === 'tcplog' ? 'tcp' : 'http'}
  log global
  ${option === '' ? '' : `option ${option}`}
  balance roundrobin
  timeout connect 10s
  timeout client ${option === 'tcplog' ? '1s' : '1m'}
  timeout server 1m
${hosts.map((host, at) => `  server n${at} ${host}\n`).join('')}`
      return ['haproxy', '-db', '-f', saveFile('haproxy.cfg', config)]
    })
    return { url, readLog: () => printed.out }
  }

const startNginx =
  (format: string) =>
  async (hosts: readonly string[]): Promise<Balancer> => {
    const log = saveFile('access.log', '')
    const { url } = await startServer((address) => {
      const config = `
daemon off; master_process off; pid nginx.pid; events {}
http {
  ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path temp;`).join(' ')}
  log_format with_node '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent '
    '"$http_referer" "$http_user_agent" $upstream_addr';
  access_log ${log} ${format};
  upstream vault { ${hosts.map((host) => `server ${host};`).join(' ')} }
  server { listen ${address}; location / { proxy_pass http://vault; } }
}`
      return ['nginx', '-p', dirname(log), '-e', 'stderr', '-c', saveFile('nginx.conf', config)]
    })
    return { url, readLog: () => readFileSync(log, 'utf8') }
  }

const REQUESTS = 6

/** Sends requests with a token that n1 lacks, and counts the 412s that the client gets. */
async function sendThrough(start: (hosts: readonly string[]) => Promise<Balancer>) {
  const cluster = await startCluster({ standbys: 1 })
  onTestFinished(() => cluster.stop())
  const hosts = ['n0', 'n1'].map((node) => new URL(cluster.address(node)).host)
  const { url, readLog } = await start(hosts)
  await cluster.hold('n1')
  const { auth } = await send(cluster.address('n0'), 'auth/token/create', {
    token: cluster.token,
    body: { policies: ['default'] },
  })
  let refused = 0
  for (let at = 0; at < REQUESTS; at++)
    refused += Number((await send(url, 'auth/token/lookup-self', { token: auth.client_token })).status === 412)
  const run = (...argv: readonly string[]) => command(argv, { files: { 'lb.log': readLog() } })
  return { hosts, refused, run }
}

async function expectCounts(
  start: (hosts: readonly string[]) => Promise<Balancer>,
  names: 'server' | 'address' | 'none',
) {
  const { hosts, refused, run } = await sendThrough(start)
  expect(refused).toBe(REQUESTS / 2)
  const [active, standby] = names === 'server' ? ['n0', 'n1'] : hosts
  const nodes =
    names === 'none'
      ? []
      : [
          { name: standby, count: refused, requests: refused },
          { name: active, count: 0 },
        ]
  await expect
    .poll(async (): Promise<unknown> => JSON.parse((await run('explain', 'lb.log', '--json')).out))
    .toMatchObject({
      errors: [{ name: 'index-not-present', count: refused }],
      access_log: {
        requests: REQUESTS,
        statuses: [
          { status: 200 },
          { status: 412, share: 0.5, nodes, top_paths: [{ name: '/v1/auth/token/lookup-self' }] },
        ],
      },
    })
  expect((await run('import', 'lb.log')).out).toContain(`observed: { requests: ${REQUESTS}, http_412: ${refused} }`)
}

describe.skipIf(lacks('haproxy', '-v'))('HAProxy', () => {
  it.each(['httplog', 'httplog clf'])('with option %s', (option) => expectCounts(startHaproxy(option), 'server'))

  it.each(['tcplog', ''])('logs no status with the option "%s", and both commands say so', async (option) => {
    const { run } = await sendThrough(startHaproxy(option))
    await expect
      .poll(() => run('explain', 'lb.log'))
      .toMatchObject({ code: 2, out: expect.stringContaining('httplog') })
    expect(await run('import', 'lb.log')).toMatchObject({ code: 4, err: expect.stringContaining('httplog') })
  })
})

leaveToLong(() => {
  describe.skipIf(lacks('nginx', '-v'))('nginx', () => {
    it('in its default format', () => expectCounts(startNginx('combined'), 'none'))
    it('with $upstream_addr', () => expectCounts(startNginx('with_node'), 'address'))
  })
})
