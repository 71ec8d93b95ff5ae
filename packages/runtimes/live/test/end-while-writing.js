// Ends threads while they write to LMDB, and exits with 0 if all of them have ended. A hang cannot be ended from inside
// the process, so the tests run this program. Arguments: the folder, the work, the ending, and the number of threads.
import { join } from 'node:path'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import { isMainThread, parentPort } from 'node:worker_threads'
import { createRunningTime } from '../dist/machine/running-time.js'
import { openLmdbStorage } from '../dist/storage/lmdb-storage.js'
import { packRow } from '../dist/storage/rows.js'
import { endOnFailedWrite } from '../dist/storage/write-errors.js'
import { startNodeThread } from '../dist/threads/node-thread.js'

const LARGE = 'x'.repeat(900_000)
const ignore = () => undefined
const place = (index) => ({ index, term: 1, chain: 0 })
const rowAt = (index, text) => packRow([{ index, changes: [{ key: 'k', value: { text } }] }])

const WORKS = {
  'large writes'(storage) {
    for (let index = 1; index <= 8; index++) storage.append(rowAt(index, LARGE))
  },
  'a large checkpoint'(storage) {
    const writer = storage.beginCheckpoint(place(0))
    for (let slice = 0; slice < 8; slice++) writer.slice([[`k${slice}`, { text: LARGE }]])
  },
  async 'the removal of old rows'(storage) {
    for (let index = 1; index <= 1500; index++) storage.append(rowAt(index, ''))
    await storage.beginCheckpoint(place(1500)).finish()
  },
  'a vote after a row'(storage) {
    storage.append(rowAt(1, ''))
    storage.saveHardState({ term: 2, votedFor: 'n1' })
  },
  async 'small rows around a large one'(storage) {
    const large = rowAt(5, LARGE.repeat(10))
    for (let index = 1; ; index++) {
      storage.append(index === 5 ? large : rowAt(index, ''))
      await nextTurn()
    }
  },
  // This thread ignores the command to exit, as one in a long turn does, so it is terminated.
  async 'votes between large writes'(storage) {
    const row = rowAt(1, LARGE)
    for (let term = 1; ; term++) {
      storage.append(row)
      // The queue opens a commit, and lmdb starts its writer, during these turns.
      for (let turn = 0; turn < 3; turn++) await nextTurn()
      storage.saveHardState({ term, votedFor: null })
    }
  },
}

async function write({ extra: { folder, work, ending }, exitGuard }) {
  endOnFailedWrite(folder)
  const storage = openLmdbStorage(folder, 'durable', ignore, exitGuard)
  await storage.install(place(0), [])
  parentPort.postMessage({ kind: 'ready' })
  await WORKS[work](storage)
  // The thread ends in the turn in which the queue passes the writes to lmdb.
  await nextTurn()
  if (ending === 'crashes') throw new Error('a crash')
  process.exit()
}

async function runThread(extra) {
  const setup = { id: 'n0', runningTime: { numbers: createRunningTime(1), thread: 0 } }
  // The error of a thread can overtake its message that it is ready, so both ways of ending are printed.
  return startNodeThread(new URL(import.meta.url), { setup, extra }, ignore, ignore, ignore, console.log).catch(
    console.log,
  )
}

if (isMainThread) {
  const [folder, work, ending, count] = process.argv.slice(2)
  const threads = await Promise.all(
    Array.from({ length: Number(count) }, (_, nth) => runThread({ folder: join(folder, `${nth}`), work, ending })),
  )
  if (ending === 'is killed') await Promise.all(threads.map((thread) => thread.kill()))
  if (ending === 'ends with its process') await sleep(100).then(() => process.exit())
} else parentPort.once('message', (data) => void write(data))
