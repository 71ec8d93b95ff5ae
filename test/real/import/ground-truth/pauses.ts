/** Freezes the process of a node again and again, as an overloaded machine or a slow disk does. */

import { setTimeout as sleep } from 'node:timers/promises'
import { makeRandom } from '../../../../packages/tools/importer/test/made-up-log.ts'

/** The longest pause is well below the leader's lease of 2.5 s, so no pause causes an election. */
const PAUSE_MS = { min: 200, max: 1_300 }
const RUNNING_MS = { min: 400, max: 1_400 }

/** Pauses the process at random times until `work` has ended. */
export async function pauseDuring(pid: number, work: () => Promise<void>): Promise<void> {
  const random = makeRandom(1)
  const wait = ({ min, max }: typeof PAUSE_MS) => sleep(min + random() * (max - min))
  const ended = new AbortController()
  const keepPausing = async () => {
    while (!ended.signal.aborted) {
      process.kill(pid, 'SIGSTOP')
      await wait(PAUSE_MS)
      process.kill(pid, 'SIGCONT')
      await wait(RUNNING_MS)
    }
  }
  const pausing = keepPausing()
  try {
    await work()
  } finally {
    ended.abort()
    await pausing
  }
}
