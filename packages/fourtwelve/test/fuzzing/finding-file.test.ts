import { expect, test } from 'vitest'
import { writeFinding } from '../../dist/fuzzing/finding-file.js'
import { memoryIo } from '../memory-io.ts'

test('a finding replaces no earlier one, which the user may have edited, and is written only once', () => {
  const earlier = { 'failures/a-1.yaml': 'edited', 'failures/a-1.2.yaml': 'edited, too' }
  const io = memoryIo({ files: earlier })
  const write = () => writeFinding({ invariant: 'a', seed: 1, scenario: 'found' }, null, 'failures', io).repro
  expect([write(), write()]).toEqual(Array(2).fill('npx fourtwelve run failures/a-1.3.yaml'))
  expect(Object.fromEntries(io.files)).toEqual({ ...earlier, 'failures/a-1.3.yaml': 'found' })
})
