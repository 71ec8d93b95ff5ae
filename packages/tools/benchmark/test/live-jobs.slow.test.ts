import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { expect, onTestFinished, test } from 'vitest'
import { BIN } from '../../../fourtwelve/test/start-process.ts'
import { runLiveJobs, startJobCluster, stopJobCluster } from '../dist/forwarding/live-jobs.js'

test('jobs that start faster than the cluster serves them create their tokens over at most 64 connections', async () => {
  const cluster = await startJobCluster(BIN, 1, false, 0)
  onTestFinished(() => stopJobCluster(cluster))
  const sockets = new Set()
  const record = ({ request, socket }) => request.method === 'POST' && sockets.add(socket)
  subscribe('undici:client:sendHeaders', record)
  onTestFinished(() => void unsubscribe('undici:client:sendHeaders', record))

  const rows = await runLiveJobs(() => cluster, { rate: 1e9, jobs: 20 })
  expect(rows.at(-1)).toMatchObject([{ name: 'active-only' }, { failed: 0 }])
  expect(sockets.size).toBe(64)
})
