/** The jobs that the manual shows for transit fail as it says (docs/vault/secrets.md#transit-on-standby). */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { simulateText } from '../../../packages/checking/scenario/test/simulate-text.ts'

const MANUAL = readFileSync(new URL('../../../docs/vault/secrets.md', import.meta.url), 'utf8')
const [, JOBS = ''] = /transit\.yaml[^]*?```yaml\n([^]*?)```/.exec(MANUAL) ?? []

test.each([
  ['300ms', true],
  ['0s', false],
])('with a lag of %s, a job fails to decrypt: %s', (lag, fails) => {
  const { replies } = simulateText(
    JOBS.replace('300ms', lag).replace('topology:', 'network: { client: 5ms }\ntopology:'),
  )
  expect(replies.length).toBeGreaterThan(60)
  expect(new Set(replies.map(({ status }) => status))).toEqual(new Set(fails ? [200, 400] : [200]))
})
