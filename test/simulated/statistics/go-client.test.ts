import { expect, test } from 'vitest'
import { survivalErrors } from './go-client.ts'

test('the Go client reads with a new token as often as its waits are longer than the lag', async () => {
  expect((await survivalErrors(300)).join('\n')).toBe('')
})
