import { ALL_MUTANTS, testMutants } from '@fourtwelve/mutants'
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'

test('no task starts after a thread has failed', async () => {
  let started = 0
  const runTask = async (): Promise<null> => {
    if (++started === 1) throw new Error('the thread failed')
    return null
  }
  const options = { seed: 1, seeds: 1, baselineSeeds: 0, jobs: 2, shrinks: false, onProgress: () => {}, runTask }
  await expect(testMutants(ALL_MUTANTS, options)).rejects.toThrow('the thread failed')
  await setImmediate()
  expect(started).toBe(2)
})
