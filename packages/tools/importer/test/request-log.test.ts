import { expect, test } from 'vitest'
import { RequestLog } from '../dist/log/request-log.js'
import { makeToken, readSecret } from './made-up-log.ts'

test('a full log keeps its earliest requests whole, in whatever order they come', () => {
  const [log, token] = [new RequestLog(8), makeToken('app')]
  const requests = [7, 1, 6, 2, 5, 3, 4, 8, 9].map((second) => readSecret(token, second * 1_000, 'a', second))
  const add = (lines: readonly string[]) => lines.map((line) => log.add(JSON.parse(line)))
  add(requests.slice(0, 7).map(([request]) => request))
  expect(log.isCutOff).toBe(false)
  add([...requests.slice(7).flat(), ...requests.slice(0, 7).map(([, response]) => response)])
  add(readSecret(token, 0, 'a', 10))
  expect(log.isCutOff).toBe(true)
  expect(Array.from(log.settle().rows, (row) => log.at(row).version)).toEqual([10, 1, 2, 3, 4])
})
