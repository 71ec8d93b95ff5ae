import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { installOnce } from './installing.ts'

test('a second caller waits for the installation of the first, and does not repeat it', async () => {
  const name = randomUUID()
  let finished = 0
  const install = () => installOnce(name, () => sleep(5).then(() => finished++)).then(() => finished)
  expect(await Promise.all([install(), install()])).toEqual([1, 1])
})

test('every caller gets the error of a failed installation', async () => {
  const name = randomUUID()
  await expect(installOnce(name, () => Promise.reject(new Error('no pip')))).rejects.toThrow('no pip')
  await expect(installOnce(name, () => Promise.resolve())).rejects.toThrow('no pip')
})
