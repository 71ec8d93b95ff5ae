import { expect, test } from 'vitest'
import { survivalErrors } from './go-client.ts'

test('the Go client reads with a new token as often as its waits are longer than the lag, within 0.02', async () => {
  expect((await survivalErrors(10_000)).join('\n')).toBe('')
})
