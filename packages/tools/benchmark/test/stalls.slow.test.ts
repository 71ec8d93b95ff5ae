/** Stalls or kills the clusters of the benchmark while it measures them. */

import { UserError } from '@fourtwelve/text'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test, vi } from 'vitest'
import { measureForwarding } from '../dist/index.js'

// Real servers would add rows to the table one-request.
vi.hoisted(() => Object.assign(process.env, { VAULT: 'no-vault', BAO: 'no-bao' }))

const BIN = fileURLToPath(new URL('../../../../node_modules/.bin/fourtwelve', import.meta.url))
const OPTIONS = { lags: [0], standbys: 1, rate: 50, jobs: 5, tokenStandbys: [1], rounds: 1, reads: 1, cores: 1 }
/** With Vault's default election timeout, an active node steps down after 2.5 s. */
const STALL_MS = 3000
/** The benchmark has started to send load by the time that it opens this many connections. */
const CONNECTIONS_BEFORE_FAULT = 20

function listen(channel, listener) {
  subscribe(channel, listener)
  onTestFinished(() => void unsubscribe(channel, listener))
}

function measureWithFault(only, inject) {
  const clusters = []
  let connections = 0
  listen('child_process', ({ process }) => clusters.push(process))
  listen('net.client.socket', () => {
    if (++connections === CONNECTIONS_BEFORE_FAULT) for (const cluster of clusters) inject(cluster)
  })
  return measureForwarding({ ...OPTIONS, only }, { bin: BIN, onStage() {} })
}

test.each([
  ['first-read', ({ firstRead }) => firstRead.rows, 8],
  ['one-request', ({ oneRequest }) => oneRequest, 3],
  ['token-types', ({ tokenTypes }) => tokenTypes, 2],
])('the table %s is complete after a stall of its clusters', async (table, listRows, length) => {
  const stall = vi.fn((cluster) => {
    cluster.kill('SIGSTOP')
    setTimeout(() => cluster.kill('SIGCONT'), STALL_MS)
  })
  expect(listRows(await measureWithFault(table, stall))).toHaveLength(length)
  expect(stall).toHaveBeenCalled()
})

test.each(['first-read', 'one-request', 'token-types'])(
  'a killed cluster of %s is no internal error',
  async (table) => {
    const result = measureWithFault(table, (cluster) => cluster.kill('SIGKILL'))
    await expect(result).rejects.toThrow(UserError)
    await expect(result).rejects.toThrow(/failed.*If the machine is busy/)
  },
)
