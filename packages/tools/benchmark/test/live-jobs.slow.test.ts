import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { BIN } from '../../../fourtwelve/test/start-process.ts'
import { eventually } from '../../../../test/kit/waiting.ts'
import { markFailover } from '../dist/forwarding/failovers.js'
import { measureLags } from '../dist/forwarding/first-read.js'
import { runLiveJob, setLag, startJobCluster, stopJobCluster } from '../dist/forwarding/job-cluster.js'
import { runLiveJobs, warmUp } from '../dist/forwarding/live-jobs.js'
import { MITIGATIONS } from '../dist/forwarding/mitigations.js'
import { CLIENT_PRESETS } from '@fourtwelve/client'

/** All 800 jobs are due at once, and no machine serves them within 20 ms. */
const TOO_FAST = { rate: 1e9, jobs: 100 }

let clusters
beforeAll(async () => {
  const cluster = await startJobCluster(BIN, 1, false)
  clusters = { usual: cluster, forwarding: cluster }
  return () => stopJobCluster(cluster)
})

/** Returns a list that grows by the socket of each request that creates a token. */
function watchCreations() {
  const sockets = []
  const record = ({ request, socket }) => request.path.endsWith('/token/create') && sockets.push(socket)
  subscribe('undici:client:sendHeaders', record)
  onTestFinished(() => void unsubscribe('undici:client:sendHeaders', record))
  return sockets
}

test('jobs that start faster than the cluster serves them create their tokens over at most 64 connections', async () => {
  const sockets = watchCreations()
  const rows = await runLiveJobs(clusters, { rate: 1e9, jobs: 20 }, { givesUp: false })
  expect(rows.at(-1)).toMatchObject([{ name: 'active-only' }, { failed: 0, hasFailedOver: false }])
  expect(new Set(sockets).size).toBe(64)
})

test('the warm-up runs the same number of jobs on any machine', async () => {
  const sockets = watchCreations()
  expect(await warmUp(clusters, 32)).toBeGreaterThan(0)
  expect(sockets).toHaveLength(2 * 32)
})

test('a rate that is too high is lowered, and all lags are measured at the lower one', async () => {
  const stages = []
  const slower = { rate: 20, jobs: 1 }
  const { pace, rows } = await measureLags(clusters, [0, 5], [TOO_FAST, slower], (...words) => stages.push(words))
  expect(pace).toEqual(slower)
  expect(rows.map(({ lagMs }) => lagMs)).toEqual([...Array(8).fill(0), ...Array(8).fill(5)])
  expect(stages.map(([name, detail]) => `${/\d+/.exec(name)?.[0]} ${detail.replaceAll(/\D/g, '')}`)).toEqual([
    '0 1000000000',
    '0 20',
    '5 20',
  ])
})

test('if even the lowest rate is too high, its rows are complete and marked as overloaded', async () => {
  const { pace, rows } = await measureLags(clusters, [0], [TOO_FAST], () => {})
  expect([pace, rows.length]).toEqual([TOO_FAST, 8])
  expect(rows.at(-1).live).toMatchObject({ isOverloaded: true, isP99Disturbed: true, p99Ms: expect.any(Number) })
})

test('a job reports the waits that its mitigation has caused', async () => {
  const { usual } = clusters
  const run = (wanted) => {
    const mitigation = MITIGATIONS.find(({ name }) => name === wanted)
    return runLiveJob(usual, mitigation, CLIENT_PRESETS[mitigation.preset], performance.now())
  }
  await setLag(usual, 100)
  await usual.process.inject('hold', { link: 'all' })
  const [batch, forwarded, retried] = await Promise.all(['batch', 'conditional-forward', 'go'].map(run))
  expect(batch).toMatchObject({ isDone: true, waitedMs: 0 })
  expect(forwarded).toMatchObject({ isForwarded: true, waitedMs: 100 })
  expect(retried).toMatchObject({ isDone: false, rejections: 3 })
  // Only the Go client's first wait, of at most 1.5 s, is due to the lag. The held standby causes its second wait.
  expect(retried.waitedMs).toBeLessThanOrEqual(1500)
  await setLag(usual, 3_600_000)
  expect((await run('go')).waitedMs).toBeGreaterThanOrEqual(3000)
})

test('a step-down marks the rows, is no reason for a lower rate, and explains a failed request', async () => {
  const cluster = await startJobCluster(BIN, 2, true)
  onTestFinished(() => stopJobCluster(cluster))
  expect(await markFailover([cluster.active], async () => [{}])).toEqual([{ hasFailedOver: false }])
  const failing = markFailover([cluster.active], async () => {
    await cluster.process.inject('step-down', { node: 'n0' })
    await eventually(async () => expect(await cluster.hasFailedOver()).toBe(true))
    throw new Error('503')
  })
  await expect(failing).rejects.toThrow('The active node changed')
  const rows = await runLiveJobs({ usual: cluster, forwarding: cluster }, { rate: 1e9, jobs: 20 }, { givesUp: true })
  expect(rows.map(([, { hasFailedOver }]) => hasFailedOver)).toEqual(Array(8).fill(true))
})
