/** A socket's idle timeout follows simulated time, even if Node.js uses the same timer object for it again. */

import { AsyncResource } from 'node:async_hooks'
import { once } from 'node:events'
import { connect, Socket } from 'node:net'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import { simulate } from '@fourtwelve/test-cluster/fixture'
import { expect, test } from 'vitest'

/** Returns the simulated milliseconds at which the socket timed out. */
const listTimeouts = (use: (socket: Socket) => unknown) =>
  simulate({}, async ({ url }) => {
    await (await fetch(`${url}/v1/sys/seal-status`)).text()
    const { hostname, port } = new URL(url)
    const socket = connect(Number(port), hostname).on('data', () => undefined)
    await once(socket, 'connect')
    const start = Date.now()
    const times: number[] = []
    await use(socket.on('timeout', () => times.push(Date.now() - start)))
    await sleep(1_000)
    socket.destroy()
    return times
  })

/** Lets real time pass, as a slow machine does, and gives real timers a chance to fire. */
async function stall() {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30)
  await nextTurn()
  await nextTurn()
}

test.each([
  [500, 100, [100]],
  [100, 500, [500]],
  [100, 0, []],
  [100, 2 ** 31 - 1, []],
])('a timeout of %i ms is replaced by one of %i ms', async (first, second, times) => {
  expect(await listTimeouts((socket) => socket.setTimeout(first).setTimeout(second))).toEqual(times)
})

test('a write restarts the timeout', async () => {
  const times = await listTimeouts(async (socket) => {
    socket.setTimeout(100)
    await sleep(60)
    socket.write('G')
  })
  expect(times).toEqual([160])
})

test('real time fires neither a replaced timeout, nor one that is restarted after it has fired', async () => {
  const times = await listTimeouts(async (socket) => {
    socket.setTimeout(500).setTimeout(10)
    await stall()
    await sleep(50)
    socket.write('G')
    await stall()
  })
  expect(times).toEqual([10, 60])
})

test("the program's activity restarts a timeout that other code has moved to the real clock", async () => {
  const socket = new Socket()
  const setTimeoutOutside = AsyncResource.bind(() => socket.setTimeout(60_000))
  const key = Object.getOwnPropertySymbols(socket).find(({ description }) => description === 'timeout')
  await listTimeouts(async () => {
    socket.setTimeout(500)
    const timer = setTimeoutOutside()[key]
    const startedAt = timer._idleStart
    await stall()
    socket._unrefTimer()
    expect(timer._idleStart).toBeGreaterThan(startedAt)
  }).finally(() => socket.destroy())
})
