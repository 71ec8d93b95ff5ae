import { expect, test } from 'vitest'
import { client, CONFIG, startGrade } from './run-grade.ts'

test('the grade of an unknown client without retries fits into 30 lines, and ends with its verdict', async () => {
  const { code, out } = await startGrade(['--config', CONFIG, '--client', 'other'], client(), {
    ...process.env,
    COLUMNS: '80',
  }).ended
  const lines = out.trimEnd().split('\n')
  expect(code).toBe(1)
  expect(lines.length, out).toBeLessThanOrEqual(30)
  expect(lines.filter(({ length }) => length > 80)).toEqual([])
  expect(lines.at(-1)).toMatch(/^FAIL {2}The client fails \d of 7 trials/)
})
