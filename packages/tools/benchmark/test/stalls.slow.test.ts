/** Stalls or kills the clusters of the benchmark while it measures them. */

import { UserError } from '@fourtwelve/text'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { expect, onTestFinished, test, vi } from 'vitest'
import { BIN } from '../../../fourtwelve/test/start-process.ts'
import { measureForwarding } from '../dist/index.js'
import { CONNECTIONS } from '../dist/measuring/load.js'

// These names hide any installed Vault or OpenBao, so that the benchmark starts only clusters of fourtwelve.
vi.hoisted(() => Object.assign(process.env, { VAULT: 'no-vault', BAO: 'no-bao' }))

const OPTIONS = { tokenStandbys: [1], rounds: 1, reads: 1, cores: 1 }
/** The stall is longer than the 2.5 s after which the active node would step down, if a stall counted as silence. */
const STALL_MS = 4000

function listen(channel, listener) {
  subscribe(channel, listener)
  onTestFinished(() => void unsubscribe(channel, listener))
}

/** Calls `listener` with the number of each load that begins. A load opens all its connections at once. */
function listenForLoads(listener) {
  let [loads, connections] = [0, 0]
  listen('net.client.socket', () => {
    queueMicrotask(() => (connections = 0))
    if (++connections === CONNECTIONS) listener(++loads)
  })
}

/** Runs the part of the benchmark that `only` names, and calls `inject` on each cluster process after the warm-up. */
function measureWithFault(only, inject) {
  const clusters = []
  listen('child_process', ({ process }) => clusters.push(process))
  const injectOnce = () => clusters.splice(0).forEach(inject)
  let stage = ''
  listen('net.client.socket', () => {
    if (stage.includes('measuring')) injectOnce()
  })
  listenForLoads((load) => {
    // The first load is the warm-up, which has no stage of its own.
    if (stage.includes('token types') && load === 2) injectOnce()
  })
  return measureForwarding({ ...OPTIONS, only }, { bin: BIN, onStage: (name) => (stage = name) })
}

function stall(cluster) {
  cluster.kill('SIGSTOP')
  setTimeout(() => cluster.kill('SIGCONT'), STALL_MS)
}

test.each([
  ['one-request', ({ oneRequest }) => oneRequest.map((row) => row.hasStalled), 3],
  ['token-types', ({ tokenTypes }) => tokenTypes.map((row) => row.hasStalled), 2],
])('after a stall, %s has all rows and marks the affected one', async (table, listMarks, rows) => {
  const marks = listMarks(await measureWithFault(table, stall))
  expect(marks).toHaveLength(rows)
  expect(marks[0]).toBe(true)
})

test.each(['one-request', 'token-types'])('%s throws UserError if its cluster is killed', async (table) => {
  const result = measureWithFault(table, (cluster) => cluster.kill('SIGKILL'))
  await expect(result).rejects.toThrow(UserError)
  await expect(result).rejects.toThrow(/failed.*If the machine is busy/)
})
