/** `bench --check` names the conditions that never came, and `--strict` does not pass without them. */

import { describe, expect, test } from 'vitest'
import { sampleRows } from '../kit/long-tests.ts'
import { ask, ROWS } from './rows.ts'

describe('rare conditions', () => {
  const rare = ROWS.filter(({ timing }) => timing === 'rare')
  test.each(sampleRows(rare.length, rare))('$name', async ({ word, file }) => {
    const brief = { ...file, duration: '1s', server: { service_time: { read: '1ms' } } }
    const { code, json, err } = await ask(brief, 'bench --mitigation none --check --strict')
    // On a machine that stands still for seconds, the token expires, and the job misses the threshold.
    expect(code).toBe(json.rows[0].failed_share > 0 && json.verdict === 'threshold-missed' ? 3 : 2)
    expect(json.unmet_conditions).toEqual([
      { kind: 'setting', name: 'server.service_time', occurred: false },
      { kind: expect.any(String), name: expect.stringContaining(word), occurred: false },
    ])
    expect(err.replaceAll(/\s+/g, ' ')).toMatch(/Not tested: server\.service_time and its [^.]+\. $/)
  })
})
