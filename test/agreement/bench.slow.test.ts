/** `bench --check` names the conditions that never came, and does not pass without them. */

import { describe, expect, test } from 'vitest'
import { sampleRows } from '../kit/long-tests.ts'
import { ask, ROWS } from './rows.ts'

describe('rare conditions', () => {
  const rare = ROWS.filter(({ timing }) => timing === 'rare')
  test.each(sampleRows(rare.length, rare))('$name', async ({ word, file }) => {
    const brief = { ...file, duration: '1s', server: { service_time: { read: '1ms' } } }
    const { code, json, err } = await ask(brief, 'bench --mitigation none --check')
    // A simulation tests what the live run has left out, and may find its harm.
    expect(code).toBe(json.verdict === 'threshold-missed' ? 3 : 2)
    expect(json.unmet_conditions).toEqual([
      { kind: 'setting', name: 'server.service_time', occurred: false },
      { kind: expect.any(String), name: expect.stringContaining(word), occurred: false },
    ])
    expect(err.replaceAll(/\s+/g, ' ')).toMatch(/The live run did not have its /)
  })
})
