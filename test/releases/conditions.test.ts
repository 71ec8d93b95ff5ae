import { simulate } from 'fourtwelve'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { listRequests } from './simulated-job.js'

test('conditions that 1.2.0 has drawn give the same requests and the same result', async () => {
  const lines = readFileSync(new URL('de84f95/conditions.ndjson', import.meta.url), 'utf8')
    .trim()
    .split('\n')
  for (const { conditions, result } of lines.map((line) => JSON.parse(line)))
    expect(await listRequests(simulate, conditions), JSON.stringify(conditions)).toEqual(result)
})
