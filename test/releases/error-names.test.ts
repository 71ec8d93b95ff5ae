/** Scripts match the names in the JSON of `explain`, so no name of a release may get lost (CONTRIBUTING.md). */

import { explain } from '@fourtwelve/explain'
import { describe, expect, test } from 'vitest'
import { KNOWN_ERRORS } from '../../packages/tools/explain/dist/catalog/known-errors.js'
import { readValues, RELEASES } from './releases.ts'

describe.each(RELEASES.slice(RELEASES.indexOf('16d3840')))('release %s', (release) => {
  const { all, byText } = readValues(release).errors

  test('has no error whose name is gone', () => {
    expect(all.filter((name) => !KNOWN_ERRORS.some((error) => error.name === name))).toEqual([])
  })

  test('has given each text the name that it has today', () => {
    // Release 1.2.0 renamed errors of 1.1.0, before this test existed.
    const field = release === '16d3840' ? 'legacy_name' : 'name'
    const today = Object.keys(byText).map((text) => [text, explain(text).errors[0]?.[field]])
    expect(Object.fromEntries(today)).toEqual(byText)
  })
})

test.each(RELEASES.slice(RELEASES.indexOf('f4222ad')))('each error has the `page` that it had in %s', (release) => {
  const today = KNOWN_ERRORS.map(({ name, page }) => `${name}=${page}`)
  expect(readValues(release).errors.pages?.filter((page) => !today.includes(page))).toEqual([])
})

test.each([
  ['Code: 503. Errors:\n\n* upstream connect error or disconnect', 'no-response', 'unavailable'],
  ['Code: 502. Errors:\n\n* upstream connect error or disconnect', 'no-response', 'no-response'],
  ['503\n\n<html><title>503 Service Unavailable</title></html>', 'proxy-unavailable', 'unavailable'],
  ['[WARN] core: error rotating keys: err="cannot write to readonly storage"', 'background-write', 'readonly-storage'],
  ['[INFO]  storage.raft: election won: tally=2', 'election-won', null],
])('%j is named %s, and in 1.1.0 %s', (text, name, legacy_name) => {
  expect(explain(text).errors).toMatchObject([{ name, legacy_name }])
})
