/** A node acknowledges what its log writer reports as flushed, so no report may come before the disk has the entry. */

import { setImmediate, setTimeout } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { until } from '../../../../test/kit/waiting.ts'
import { openLmdbStorage } from '../dist/storage/lmdb-storage.js'
import { createLogWriter } from '../dist/storage/log-writer.js'
import { entry, place } from './entries.ts'

const EMPTY_STATE = { raft: { log: { firstIndex: 1, lastIndex: 0, applied: 0 } }, store: new Map() }

/** Each of the `reports` has the reported index, and the index of the snapshot that the disk had at that time. */
async function openLog() {
  const reports = []
  const storage = openLmdbStorage(createFolder('fourtwelve-log-'), 'nosync', (through) => log.flushed(through))
  onTestFinished(() => storage.close())
  await storage.install(place(0, 0), [])
  const log = createLogWriter(EMPTY_STATE, storage, null, (through) =>
    reports.push({ through, snapshot: storage.load().index }),
  )
  const appendRows = (...indexes) => {
    for (const index of indexes) {
      log.append([entry(index, 'a', { index })])
      log.endTurn()
    }
  }
  return { log, reports, appendRows }
}

test('the rows of one commit get one report', async () => {
  const { reports, appendRows } = await openLog()
  appendRows(1, 2, 3)
  await until(() => reports.length > 0)
  expect(reports).toEqual([{ through: 3, snapshot: 0 }])
})

test('a truncation lowers the report of an unfinished commit', async () => {
  const { log, reports, appendRows } = await openLog()
  appendRows(1, 2, 3)
  log.truncate(1)
  await until(() => reports.length > 0)
  expect(reports).toEqual([{ through: 1, snapshot: 0 }])
})

test('an unfinished commit does not report the index of the snapshot that replaces its rows', async () => {
  const { log, reports, appendRows } = await openLog()
  appendRows(1, 2, 3)
  // The commit opens at the end of this turn, and takes no more writes after the next.
  await Promise.resolve()
  await setImmediate()
  await setImmediate()
  log.install({ ...place(2, 7), values: [] })
  await until(() => reports.some(({ snapshot }) => snapshot === 2))
  expect(reports).toEqual([{ through: 2, snapshot: 2 }])
})

test('a slow disk does not report the rows that a snapshot has replaced', async () => {
  const { log, reports } = await openLog()
  log.slow(1_000)
  log.flushed(3)
  log.install({ ...place(2, 7), values: [] })
  await setTimeout(5)
  await until(() => reports.some(({ through }) => through === 2))
  expect(reports).toEqual([{ through: 2, snapshot: 2 }])
})
