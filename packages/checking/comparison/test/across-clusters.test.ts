import { compareAcrossClusters, listMitigations, parseMitigation } from '@fourtwelve/comparison'
import { expect, it } from 'vitest'
import { load, run } from './run-comparison.ts'

it('batch tokens without a parent, and the index of the Go client, work across clusters', async () => {
  const { token, secret } = await compareAcrossClusters(
    [...listMitigations(load('job')), parseMitigation('writers-index')],
    load('job'),
    run,
  )
  expect([...token]).toEqual(['batch', 'batch+read-your-writes', 'batch+fast-read-your-writes'])
  expect([...secret]).toEqual([
    'read-your-writes',
    'read-your-writes-retry-5',
    'fast-read-your-writes',
    'conditional-forward',
    'batch+read-your-writes',
    'batch+fast-read-your-writes',
    'writers-index',
  ])
})
