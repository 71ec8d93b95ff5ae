/** The load balancer of a live cluster needs neither the test's thread nor a quick response from a node. */

import { startCluster } from 'fourtwelve'
import { spawnSync } from 'node:child_process'
import { expect, onTestFinished, test, vi } from 'vitest'
import { send } from '../../../../test/kit/requests.ts'
import { WAIT_TIMEOUT_MS } from '../../../../test/kit/timeouts.ts'
import useEveryWait from './use-every-wait.cjs'

/** Blocks this thread until a child process has written a secret, and returns the node that received the write. */
function writeFromChild(url: string, token: string, notOn = ''): string {
  const program = `
    const [url, token, notOn] = process.argv.slice(1)
    for (;; await new Promise((done) => setTimeout(done, 20))) {
      const options = { method: 'POST', headers: { 'X-Vault-Token': token }, body: '{"data":{}}' }
      const response = await fetch(url + '/v1/secret/data/app', { ...options, signal: AbortSignal.timeout(500) }).catch(() => null)
      const node = response?.headers.get('X-Fourtwelve-Node')
      if (!response?.ok || node === notOn) continue
      console.log(node)
      break
    }`
  const words = ['--input-type=module', '--eval', program, url, token, notOn]
  return spawnSync(process.execPath, words, { encoding: 'utf8', timeout: WAIT_TIMEOUT_MS }).stdout.trim()
}

test.each(['plain', 'perfstandbyok', 'worst-case'] as const)(
  '%s answers, and follows a failover, while the thread of the test is blocked',
  async (balancer) => {
    await using cluster = await startCluster({ balancer, config: { election_timeout: '500ms' } })
    expect(writeFromChild(cluster.url, cluster.token)).toMatch(/^n\d$/)
    await cluster.pause('n0')
    expect(writeFromChild(cluster.url, cluster.token, 'n0')).toMatch(/^n[12]$/)
  },
)

test.each([
  ['vault', 'plain', 'sys/health'],
  ['vault', 'perfstandbyok', 'sys/health?perfstandbyok=true'],
  ['openbao', 'plain', 'sys/health'],
  ['openbao', 'standbyok', 'sys/health?standbyok=true'],
] as const)('in %s, %s follows what %s returns in each condition', async (dialect, balancer, check) => {
  await using cluster = await startCluster({ dialect, balancer, standbys: 1 })
  await cluster.condition('n0', 'sealed')
  const ofVault = dialect === 'vault' ? (['dr-secondary', 'overloaded'] as const) : []
  for (const condition of ['sealed', 'uninitialized', 'plain-standby', 'normal', ...ofVault] as const) {
    await cluster.condition('n1', condition)
    const { status } = await send(cluster.address('n1'), check)
    const route = async () => {
      const { headers, body } = await send(cluster.url, 'sys/mounts', { redirect: 'manual' })
      return headers.get('X-Fourtwelve-Node') ?? body.errors
    }
    await expect
      .poll(route, { message: condition })
      .toEqual(status === 200 ? 'n1' : [`no healthy node: n0 returned 503, n1 returned ${status}`])
  }
})

test('a killed node is left out until it has restarted and is healthy', async () => {
  await using cluster = await startCluster({ balancer: 'perfstandbyok', lag: '0s' })
  const listNodes = async () => {
    const responses = await Promise.all([1, 2, 3].map(() => send(cluster.url, 'sys/seal-status')))
    return new Set(responses.map(({ headers }) => headers.get('X-Fourtwelve-Node')))
  }
  await cluster.kill('n1')
  await expect.poll(listNodes).toEqual(new Set(['n0', 'n2']))
  await cluster.restart('n1')
  await expect.poll(listNodes).toEqual(new Set(['n0', 'n1', 'n2']))
})

test('a node that works through a queue of slow requests stays healthy', async () => {
  await using cluster = await startCluster({ balancer: 'plain', standbys: 1 })
  const post = async (path: string, body: object) =>
    (await send(cluster.url, path, { token: cluster.token, body, redirect: 'manual' })).status
  await post('sys/mounts/transit', { type: 'transit' })
  await post('transit/keys/release', { type: 'rsa-2048' })
  const batch = { batch_input: Array.from({ length: 100 }, () => ({ input: 'YQ==' })) }
  let isDone = false
  const signing = Promise.all(Array.from({ length: 30 }, () => post('transit/sign/release', batch)))
  void signing.finally(() => (isDone = true))
  const writes = []
  await expect.poll(() => writes.push(post('secret/data/app', { data: {} })) && isDone).toBe(true)
  expect(new Set([...(await signing), ...(await Promise.all(writes))])).toEqual(new Set([200]))
})

test("a cluster starts, waits and stops under vitest's fake timers", async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  await useEveryWait(startCluster)
  expect(vi.getTimerCount()).toBe(0)
})
