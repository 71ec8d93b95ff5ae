import { LAG_ERRORS_MAX } from '@fourtwelve/scenario'
import { expect, test } from 'vitest'
import { limitRows } from '../dist/scenario/lag-errors.js'

const makeRows = (length: number) =>
  Array.from({ length }, (_, at) => ({ pause: `${at}ms`, own_write: true, simulated_as: [{ client: 'ci' }] }))

test('rows within the limit stay as they are', () => {
  expect(limitRows(makeRows(LAG_ERRORS_MAX))).toEqual(makeRows(LAG_ERRORS_MAX))
})

test.each([
  [{ own_write: true }, true],
  [{}, false],
])('the last row stands for a row %j that is cut off, and no simulation can close it', (cut, isOwnWrite) => {
  const rows = makeRows(LAG_ERRORS_MAX)
  expect(limitRows([...rows, cut])).toEqual([
    ...rows.slice(0, -1),
    { pause: `${LAG_ERRORS_MAX - 1}ms`, own_write: isOwnWrite, simulated_as: [] },
  ])
})
