/**
 * This client retries a read without waiting. From its first error, busy threads leave it almost no CPU time.
 * It needs Linux, where a priority belongs to one thread, and it must be bound to one CPU.
 */

import { once } from 'node:events'
import { get } from 'node:http'
import { constants, setPriority } from 'node:os'
import { Worker } from 'node:worker_threads'

const BUSY_THREADS = 4
const isBusy = new Int32Array(new SharedArrayBuffer(4))
const SPIN = `Atomics.wait(require('node:worker_threads').workerData, 0, 0); for (;;);`

async function read() {
  const headers = { 'X-Vault-Token': process.env.VAULT_TOKEN }
  const [response] = await once(get(`${process.env.VAULT_ADDR}/v1/secret/data/app`, { headers }), 'response')
  await response.toArray()
  return response.statusCode
}

for (let started = 0; started < BUSY_THREADS; started++)
  await once(new Worker(SPIN, { eval: true, workerData: isBusy }), 'online')
while ((await read()) !== 200) {
  setPriority(constants.priority.PRIORITY_LOW)
  Atomics.store(isBusy, 0, 1)
  Atomics.notify(isBusy, 0)
}
process.exit(0)
