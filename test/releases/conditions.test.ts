import { simulate } from 'fourtwelve'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { listRequests } from './simulated-job.js'

/** In these lines, 1.2.0 sent reads to `n1` under `worst-case`, although `n2` has the higher lag. */
const CORRECTED_LINES = [1, 19, 20]
/** In this line, a crash started the lag of `n2` again in 1.2.0, so the last retry got a 412 after the stated lag. */
const RESTARTED_LAG_LINE = 5

test('conditions that 1.2.0 has drawn give the same requests and the same result', async () => {
  const lines = readFileSync(new URL('de84f95/conditions.ndjson', import.meta.url), 'utf8')
    .trim()
    .split('\n')
  for (const [at, line] of lines.entries()) {
    const { conditions, result } = JSON.parse(
      CORRECTED_LINES.includes(at + 1) ? line.replaceAll('n1 412', 'n2 412') : line,
    )
    const expected =
      at + 1 === RESTARTED_LAG_LINE ? { passes: true, requests: result.requests.with(-1, 'n2 200') } : result
    expect(await listRequests(simulate, conditions), JSON.stringify(conditions)).toEqual(expected)
  }
})
