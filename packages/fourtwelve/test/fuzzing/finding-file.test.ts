import { expect, test } from 'vitest'
import { writeFinding } from '../../dist/fuzzing/finding-file.js'
import { trackResults } from '../../dist/terminal/results.js'
import { memoryIo } from '../memory-io.ts'

test('a finding replaces no earlier one, which the user may have edited, and is written only once', () => {
  const earlier = { 'failures/a-1.yaml': 'edited', 'failures/a-1.2.yaml': 'edited, too' }
  const machine = memoryIo({ files: earlier })
  const io = { ...machine, results: trackResults(machine) }
  const write = () => writeFinding({ invariant: 'a', seed: 1, scenario: 'found' }, null, 'failures', io).repro
  expect([write(), write()]).toEqual(Array(2).fill('npx fourtwelve run failures/a-1.3.yaml'))
  expect(Object.fromEntries(io.files)).toEqual({ ...earlier, 'failures/a-1.3.yaml': 'found' })
})
