/**
 * Each scenario here gets the verdict that names its folder, and the words in the text file beside it. To rewrite those
 * files, run this test with `-u`, and then read the difference.
 */

import { readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { describe, expect, test } from 'vitest'
import { command } from '../../../packages/fourtwelve/test/memory-io.ts'

describe.each([
  ['pass', 0],
  ['fail', 3],
  ['unknown', 2],
])('%s', (folder, exitCode) => {
  const place = join(import.meta.dirname, folder)
  const names = readdirSync(place)
  const read = (name) => readFileSync(join(place, name), 'utf8')
  const traces = names.filter((name) => name.endsWith('.csv')).map((name) => [resolve(name), read(name)])

  test.each(names.filter((name) => name.endsWith('.yaml')))('%s', async (name) => {
    const files = { [name]: read(name), ...Object.fromEntries(traces) }
    const { code, out } = await command(['run', name], { files })
    const verdict = out.slice(out.search(/^(?:note:|warning:|hint:|PASS|FAIL|UNKNOWN)/m))
    await expect(verdict).toMatchFileSnapshot(join(place, name.replace(/yaml$/, 'txt')))
    expect(code).toBe(exitCode)
    const printed = /see what fails: npx fourtwelve (.*)/.exec(out)?.[1]
    if (printed !== undefined) expect((await command(printed.split(' '), { files })).code).toBe(exitCode)
  })
})
