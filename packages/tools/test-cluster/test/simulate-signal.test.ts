import { anyConditions, simulate, type SimulatedCluster } from '@fourtwelve/test-cluster/fixture'
import fc from 'fast-check'
import { execFile } from 'node:child_process'
import { getEventListeners, once } from 'node:events'
import { existsSync } from 'node:fs'
import { Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'

const limits = { time: '10000d', requests: 1e9, timers: 1e9 }
const checkHealth = async ({ url }: SimulatedCluster) => (await fetch(`${url}/v1/sys/health`)).json()
async function pollForever(cluster: SimulatedCluster): Promise<never> {
  for (;;)
    await checkHealth(cluster).then(
      () => sleep(1),
      () => sleep(1),
    )
}

describe('the signal of Vitest', () => {
  test.fails('ends a property that times out', { timeout: 200 }, async ({ signal }) => {
    await fc.assert(
      fc.asyncProperty(anyConditions(), (conditions) => simulate({ ...conditions, limits, signal }, pollForever)),
      { seed: 1 },
    )
  })

  test('lets the next test pass, without any request of the earlier program', async ({ signal }) => {
    const requests = await simulate({ signal }, async (cluster) => {
      await checkHealth(cluster)
      await sleep(1_000)
      return cluster.requests()
    })
    expect(requests).toHaveLength(1)
  })

  let attempts = 0
  test('can be replaced by a controller of the test, which also works with retry', { retry: 1 }, async () => {
    const controller = new AbortController()
    onTestFinished(() => controller.abort())
    const { signal } = controller
    if (attempts++ > 0) return expect(await simulate({ signal }, checkHealth)).toHaveProperty('initialized', true)
    void simulate({ limits, signal }, pollForever).catch(String)
    throw new Error('the first attempt fails while its simulation runs')
  })
})

test('an abort rejects as in Node.js, restores clocks and sockets, and writes no report', async () => {
  const listGlobals = () => [Date, Math.random, Socket.prototype.connect]
  const before = listGlobals()
  const report = join(createFolder('fourtwelve-signal-'), 'failure.html')
  const controller = new AbortController()
  const aborted = simulate({ limits, report, signal: controller.signal }, (cluster) => {
    setTimeout(() => controller.abort('enough'), 5)
    return pollForever(cluster)
  })
  await expect(aborted).rejects.toMatchObject({ name: 'AbortError', code: 'ABORT_ERR', cause: 'enough' })
  expect(listGlobals()).toEqual(before)
  expect(existsSync(report)).toBe(false)
})

test('an aborted program that a child process resumes leaves no request and no timer in the next run', async () => {
  const controller = new AbortController()
  const child = execFile(process.execPath, ['-e', 'process.stdin.resume()'])
  let late: Promise<unknown> | undefined
  let timer: NodeJS.Timeout | undefined
  const aborted = simulate({ signal: controller.signal }, (cluster) => {
    controller.abort()
    return (late = once(child, 'close').then(() => {
      timer = setTimeout(() => undefined, 60_000)
      return checkHealth(cluster).catch(({ cause }) => cause.code)
    }))
  })
  await expect(aborted).rejects.toThrow('aborted')
  const result = await simulate({}, async (cluster) => {
    await checkHealth(cluster)
    await sleep(10)
    child.stdin?.end()
    // A child process of this run keeps simulated time still, so that the idle connection stays in the pool.
    const own = execFile(process.execPath, ['-e', 'process.stdin.resume()'])
    const code = await late
    own.stdin?.end()
    await checkHealth(cluster)
    return [code, cluster.requests().length]
  }).finally(() => clearTimeout(timer))
  // The late request gets the pooled connection, or on Node.js 26 tries to open one outside the simulation.
  expect(result).toEqual([expect.stringMatching(/^(ECONNRESET|ENOTFOUND|EAI_AGAIN)$/), 2])
})

test('a call that is aborted before its turn rejects without running, and the others keep their order', async () => {
  const [first, second] = [new AbortController(), new AbortController()]
  const [skipped, last] = [vi.fn(checkHealth), vi.fn(checkHealth)]
  const running = simulate({ limits, signal: first.signal }, pollForever)
  const waiting = [second.signal, AbortSignal.abort()].map((signal) => simulate({ signal }, skipped).catch(String))
  const { signal: unused } = new AbortController()
  const result = simulate({ signal: unused }, last)
  await waiting[1]
  second.abort()
  expect(await waiting[0]).toBe('AbortError: simulate: the operation was aborted')
  expect(last).not.toHaveBeenCalled()
  first.abort()
  await expect(running).rejects.toThrow('aborted')
  expect(await result).toHaveProperty('initialized', true)
  expect(skipped).not.toHaveBeenCalled()
  expect(getEventListeners(unused, 'abort')).toEqual([])
})

test.each([null, 'stop', new AbortController()])('rejects the signal %o', async (signal) => {
  await expect(simulate({ signal }, checkHealth)).rejects.toThrow('simulate: signal: must be an AbortSignal')
})
