/** `bench --check` does not pass a file whose harm its live runs have missed, or that no threshold counts. */

import { describe, expect, test } from 'vitest'
import { searchRows } from '../../kit/search-rows.ts'
import { ask, ROWS, UNCOUNTED } from './rows.ts'

const CHECK = 'bench --mitigation none --check'

describe('rare conditions', () => {
  const rare = ROWS.filter(({ timing }) => timing === 'rare')
  test.each(searchRows(rare.length, rare))('$name', async ({ word, file }) => {
    const { code, json } = await ask({ ...file, duration: '1s' }, CHECK)
    expect(code).not.toBe(0)
    expect(json.unmet_conditions).toEqual([
      { kind: expect.any(String), name: expect.stringContaining(word), occurred: false },
    ])
  })
})

test.each(searchRows(2, UNCOUNTED))('a file with $name does not pass', async ({ file }) => {
  // `bench` judges only jobs, so a failed step makes it inconclusive.
  expect((await ask(file, CHECK)).code).toBe('steps' in file ? 2 : 3)
})
