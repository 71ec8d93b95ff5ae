/** What an aborted or endless program leaves behind for the test runner and for later runs. */

import { simulate, type SimulatedCluster, type SimulateOptions } from '@fourtwelve/test-cluster/fixture'
import { EventEmitter, getEventListeners, on, once } from 'node:events'
import { createServer, request } from 'node:http'
import { connect, type AddressInfo } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'

type Wait = (cluster: SimulatedCluster) => Promise<unknown>

const ping = async (url: string) => (await fetch(`${url}/v1/sys/leader`)).json()
const ignore = () => undefined
const repeat =
  (step: Wait): Wait =>
  async (cluster) => {
    for (;;) await step(cluster)
  }

/** Runs a program that is aborted after one simulated second. */
async function abort(program: Wait): Promise<void> {
  const controller = new AbortController()
  const run = simulate({ signal: controller.signal }, (cluster) => {
    setTimeout(() => controller.abort('enough'), 1_000)
    return program(cluster)
  })
  await expect(run).rejects.toMatchObject({ name: 'AbortError', cause: 'enough' })
}

const exceed = (limits: SimulateOptions['limits'], program: Wait) =>
  expect(simulate({ limits }, program)).rejects.toThrow('the program does not end')

const FINITE_WAITS: Record<string, Wait> = {
  'a timer': () => sleep(5_000),
  'its sleep': (cluster) => cluster.sleep('5s'),
  'a deadline': async () => {
    for (const end = Date.now() + 60_000; Date.now() < end;) await sleep(1_000)
  },
  'a response': ({ pause, address }) => pause('n1').then(() => ping(address('n1'))),
  'endless polls': repeat(({ url }) => ping(url).then(() => sleep(300))),
}
const PATIENT_WAITS: Record<string, Wait> = {
  'a deadline of a day, with a retry every 100 ms': async ({ url }) => {
    for (const end = Date.now() + 86_400_000; Date.now() < end; await sleep(100)) await ping(url).catch(ignore)
  },
  'a thousand short waits': async () => {
    for (let left = 1_000; left > 0; left--) await sleep(100)
  },
  '40 workers with five retries': ({ url }) =>
    Promise.all(
      Array.from({ length: 40 }, async () => {
        for (let left = 6; left > 0; left--) await sleep(1_100).then(() => ping(url).catch(ignore))
      }),
    ),
}
const ENDLESS_WAITS: Record<string, Wait> = {
  'a promise that never settles': () => new Promise(ignore),
  'endless retries': repeat(({ url }) =>
    ping(url).then(
      () => sleep(300),
      () => sleep(300),
    ),
  ),
  'sleeps whose errors it ignores': repeat((cluster) => cluster.sleep('300ms').catch(ignore)),
}
const WAITS = { ...FINITE_WAITS, ...ENDLESS_WAITS }

describe.each<[string, (program: Wait) => Promise<unknown>]>([
  ['an abort', abort],
  ['limits.time', (program) => exceed({ time: '1s' }, (cluster) => Promise.all([program(cluster), sleep(2_000)]))],
])('after %s', (_, cutShort) => {
  test.each(Object.entries({ ...FINITE_WAITS, ...PATIENT_WAITS }))(
    'the finally block of a program that waits for %s runs',
    async (_name, wait) => {
      let isCleanedUp = false
      await cutShort((cluster) => wait(cluster).finally(() => (isCleanedUp = true)))
      expect(isCleanedUp).toBe(true)
    },
  )

  test.each(Object.keys(WAITS))('the service of a program that waits for %s is closed', async (name) => {
    const service = createServer()
    const closed = once(service, 'close')
    await cutShort(async (cluster) => {
      await once(service.listen(0, '127.0.0.1'), 'listening')
      connect((service.address() as AddressInfo).port, '127.0.0.1')
        .on('error', ignore)
        .on('data', ignore)
      await WAITS[name](cluster)
    })
    expect(service.listening).toBe(false)
    // A server emits `close` only when its connections have ended too.
    await closed
  })

  test.each(Object.keys(WAITS))('a shared request loop works, although its first user waited for %s', async (name) => {
    const get = createQueue()
    await cutShort((cluster) => get(cluster.url).then(() => WAITS[name](cluster)))
    for (let run = 0; run < 2; run++) {
      const requests = await simulate({}, async (cluster) => {
        await get(cluster.url)
        await cluster.sleep('10m')
        await get(cluster.url)
        return cluster.requests()
      })
      expect(requests.map(({ status }) => status)).toEqual([200, 200])
    }
  })

  test('a shared request loop works, although it was between two retries', async () => {
    const get = createQueue()
    await cutShort(({ kill, address }) => kill('n1').then(() => get(address('n1'))))
    expect(await simulate({}, ({ url }) => get(url))).toHaveProperty('ha_enabled', true)
  })
})

/** Returns a client that sends its requests from one loop, which starts at the first request. */
function createQueue(): (url: string) => Promise<unknown> {
  const jobs: (() => Promise<void>)[] = []
  let wake: (() => void) | undefined
  const retry = (url: string, left: number): Promise<unknown> =>
    ping(url).catch((error) => (left === 0 ? Promise.reject(error) : sleep(700).then(() => retry(url, left - 1))))
  const work = repeat(() => jobs.shift()?.() ?? new Promise<void>((done) => (wake = done)))
  return (url) =>
    new Promise((resolve, reject) => {
      jobs.push(() => retry(url, 5).then(resolve, reject))
      if (wake === undefined) void work()
      else wake()
    })
}

test('a run that waits for the lock of an endless program names that program', async () => {
  const controller = new AbortController()
  let isLocked = false
  const holdLock = () =>
    simulate({ signal: controller.signal }, async () => {
      isLocked = true
      controller.abort()
      for (;;) await sleep(100)
    })
  await expect(holdLock()).rejects.toHaveProperty('name', 'AbortError')
  const later = simulate({ limits: { time: '1s' } }, async () => {
    while (isLocked as boolean) await sleep(100)
  })
  await expect(later).rejects.toThrow(/^An earlier simulation at holdLock .*simulate-unwinding.* was aborted/m)
})

test('a shared request loop works although other code has a tick pending', async () => {
  const jobs = new EventEmitter()
  const work = async () => {
    for await (const [url, done] of on(jobs, 'job')) request(url, (reply) => reply.resume().on('end', done)).end()
  }
  const get = (url: string) => {
    if (jobs.listenerCount('job') === 0) void work()
    return new Promise((done) => jobs.emit('job', `${url}/v1/sys/leader`, done))
  }
  await exceed({ time: '1s' }, ({ url }) => get(url).then(() => sleep(2_000)))
  process.nextTick(ignore)
  expect(await simulate({}, ({ url, requests }) => get(url).then(requests))).toMatchObject([{ status: 200 }])
})

test('a program that retries without a pause sends nothing to a later run, however long that lasts', async () => {
  await exceed(
    { requests: 20 },
    repeat(({ url }) => ping(url).catch(ignore)),
  )
  const requests = await simulate({}, async (cluster) => {
    await ping(cluster.url)
    await cluster.sleep('20m')
    return cluster.requests()
  })
  expect(requests).toHaveLength(1)
})

test.each<[string, Wait]>([
  ['sleep', (cluster) => cluster.sleep('5s')],
  [
    'waitUntilApplied',
    async ({ hold, url, token, waitUntilApplied }) => {
      await hold('n1')
      await fetch(`${url}/v1/secret/data/a`, {
        method: 'POST',
        headers: { 'X-Vault-Token': token },
        body: '{"data":{}}',
      })
      await waitUntilApplied('n1')
    },
  ],
])('a pending %s rejects with an AbortError', async (_, wait) => {
  let error: unknown
  await abort((cluster) => wait(cluster).catch((thrown) => (error = thrown)))
  expect(error).toMatchObject({ name: 'AbortError', cause: 'enough' })
})

test('an abort from outside ends a single long wait in which no time can be skipped', async () => {
  const controller = new AbortController()
  let start = (): void => undefined
  void new Promise<void>((done) => (start = done)).then(() => setTimeout(() => controller.abort(), 20))
  const run = simulate({ signal: controller.signal, limits: { time: '1000d' } }, async (cluster) => {
    await cluster.kill('n1')
    start()
    await cluster.sleep('999d')
  })
  await expect(run).rejects.toHaveProperty('name', 'AbortError')
})

test('many calls share one listener of their signal, and all of them notice the abort', async () => {
  const controller = new AbortController()
  let listeners = 0
  const calls = Array.from({ length: 20 }, () =>
    simulate({ signal: controller.signal }, async () => {
      await sleep(1)
      listeners = getEventListeners(controller.signal, 'abort').length
      controller.abort()
    }).catch(({ name }) => name),
  )
  expect(await Promise.all(calls)).toEqual(Array(20).fill('AbortError'))
  expect(listeners).toBe(1)
})
