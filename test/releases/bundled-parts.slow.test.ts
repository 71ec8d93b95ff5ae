/**
 * `--save` continues the parts that releases have saved for their bundled scenarios, whose wording has changed since.
 */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { createFolder } from '../kit/folders.ts'
import { sampleRows } from '../kit/long-tests.ts'
import { runOnFiles } from './releases.ts'

/** Scenario 14 had a wait up to 1.7.0. */
const WITH_WAIT = 'fuzz scenarios/14'
/** After 2.1.0, scenario 24 got another threshold, and the others got shorter forms, such as `login`. */
const REWRITTEN = /scenarios\/(05|13|23|24|28|29|30|31|33|34|37|38|40|43|45|46|53)/

const RELEASES: readonly [string, string[]][] = [
  // Scenario 47 has waited for 3s instead of 2s since 1.3.0.
  ['de84f95', [WITH_WAIT, 'fuzz scenarios/47']],
  ['f4222ad', [WITH_WAIT]],
  ['e196a85', [WITH_WAIT]],
  // Scenarios 54 to 56 have had the default election timeout since 1.6.0.
  ['f34be13', [WITH_WAIT, 'fuzz scenarios/54', 'fuzz scenarios/55', 'fuzz scenarios/56']],
  ['d63bf17', [WITH_WAIT]],
  ['6f13d49', [WITH_WAIT]],
  ['7cb5acf', []],
  ['5adfc4a', []],
  ['87daef7', []],
  ['cf9b166', []],
  ['8aad922', []],
  ['0705eb9', []],
]

test.each(sampleRows(RELEASES.length, RELEASES))(
  'the parts of %s continue, except for changed scenarios such as %j',
  async (release, changed) => {
    const folder = createFolder('fourtwelve-release-')
    const file = join(folder, 'part.json')
    const recorded = gunzipSync(readFileSync(new URL(`${release}/bundled-parts.json.gz`, import.meta.url)))
    const parts = Object.entries<{ digest: string }>(JSON.parse(recorded.toString()))
    expect(parts.length).toBeGreaterThan(60)
    const refused = []
    for (const [line, part] of parts.filter(([line]) => !REWRITTEN.test(line))) {
      writeFileSync(file, JSON.stringify({ ...part, finished: false }))
      const { out, err } = await runOnFiles(release, [...line.split(' '), '--save', file])
      if (err.includes('the scenario has changed')) refused.push(line.split('-')[0])
      else {
        const { finished, digest, earlier_digests = [] } = JSON.parse(out)
        expect(finished, line).toBe(true)
        expect([digest, ...earlier_digests], line).toContain(part.digest)
      }
    }
    expect(refused, 'after rewording a scenario, add its former wording to shards/saved-wordings.json').toEqual(changed)
  },
)
