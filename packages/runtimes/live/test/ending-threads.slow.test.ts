/** A thread that ends while it writes to LMDB does exit, and leaves a disk that loads. */

import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { launchForTest } from '../../../../test/kit/programs.ts'
import { runs } from '../../../../test/kit/random-runs.ts'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'
import { openLmdbStorage } from '../dist/storage/lmdb-storage.js'
import type { NodeStorage } from '../dist/storage/node-storage.js'
import { stateOnDisk } from './disk-state.ts'

const PROGRAM = join(import.meta.dirname, 'end-while-writing.js')

/** Returns the disk of the first thread. If a thread hangs, the test times out. */
async function endDuring(work: string, ending: string, threads = 1): Promise<NodeStorage> {
  const folder = createFolder('fourtwelve-ending-')
  const { ended } = launchForTest([process.execPath, PROGRAM, folder, work, ending, `${threads}`])
  expect(await ended).toMatchObject({ code: 0, errors: '' })
  return openFirstDisk(folder)
}

function openFirstDisk(folder: string): NodeStorage {
  const storage = openLmdbStorage(join(folder, '0'), 'nosync', () => undefined)
  onTestFinished(() => storage.close())
  return storage
}

// These threads hang without lmdb's option `batchStartThreshold`.
test.each([
  ['exits', 'large writes', 0],
  ['crashes', 'a large checkpoint', 0],
  ['exits', 'the removal of old rows', 1500],
])('a thread that %s during %s ends', async (ending, work, head) => {
  expect(stateOnDisk(await endDuring(work, ending))?.head).toBe(head)
})

// These threads hang without the exit guard.
test.each(['is killed', 'ends with its process'])('a thread that %s while it saves a vote ends', async (ending) => {
  for (let round = 0; round < runs(1); round++)
    expect(stateOnDisk(await endDuring('votes between large writes', ending, 4))).not.toBeNull()
})

test.skipIf(lacksOnWindows('ulimit'))('a failed commit names its cause, and no later row is written', async () => {
  const folder = createFolder('fourtwelve-ending-')
  const command = [process.execPath, PROGRAM, folder, 'small rows around a large one', 'fails', '1']
  const { out } = await launchForTest(['sh', '-c', 'ulimit -f 8001; exec "$@"', 'sh', ...command]).ended
  expect(out).toMatch(/cannot write to .* \((Input\/output error|File too large)/)
  expect(stateOnDisk(openFirstDisk(folder))?.head).toBeLessThan(5)
})

test('the hard state survives a crash without the row that was queued before it', async () => {
  const storage = await endDuring('a vote after a row', 'exits')
  expect(storage.load()?.hardState).toEqual({ term: 2, votedFor: 'n1' })
  expect(stateOnDisk(storage)?.head).toBe(0)
})
