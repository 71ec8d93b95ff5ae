import { FAULT_NAMES } from '@fourtwelve/runtime-contract'
import { expect, test } from 'vitest'
import { FAULT_KEYS } from './rows.ts'

test('every fault of the catalog has rows, or a reason why it harms no job', () => {
  expect(Object.keys(FAULT_KEYS).toSorted()).toEqual(FAULT_NAMES.toSorted())
})
