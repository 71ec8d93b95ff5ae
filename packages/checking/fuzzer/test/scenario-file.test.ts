import { writeScenarioFile } from '@fourtwelve/fuzzer'
import { readScenarioValue } from '@fourtwelve/scenario'
import { expect, test } from 'vitest'

test('a field that is named << is written so that it is not read as a merge key', () => {
  const file = { steps: [{ post: 'secret/data/a', node: 'n0', body: { '<<': { a: '<<' } } }] }
  expect(readScenarioValue(writeScenarioFile(file), [])).toEqual(file)
})
