/** Each client preset of a release can still be played as it was (docs/upgrading.md#presets-of-100). */

import { CLIENT_PRESETS, listWaits, type ClientPolicy } from '@fourtwelve/client'
import { expect, test } from 'vitest'
import { readReleased, runOnFiles } from './releases.ts'

/** Up to 1.8.0, a preset without Go's default backoff was stored as the list of its waits. */
function expandFormula({ retry, ...policy }: ClientPolicy): object {
  if (retry.kind !== 'exponential') return { ...policy, retry }
  const { statuses, retryServerErrors, retryAfter } = retry
  return { ...policy, retry: { kind: 'listed', statuses, retryServerErrors, retryAfter, waits: listWaits(retry) } }
}

test.each([
  ['d0990ee', '1.0.0'],
  ['16d3840', '1.1.0'],
  ['de84f95', '1.2.0'],
  ['f4222ad', '1.3.0'],
  ['e196a85', '1.4.0'],
  ['f34be13', '1.5.0'],
  ['d63bf17', '1.6.0'],
  ['6f13d49', '1.7.0'],
  ['7cb5acf', '1.8.0'],
  ['5adfc4a', '1.9.0'],
])('the presets of %s have their names, or those with -%s', (release, version) => {
  for (const [name, policy] of Object.entries<ClientPolicy>(JSON.parse(readReleased(release, 'presets.json'))))
    expect(expandFormula(CLIENT_PRESETS[`${name}-${version}`] ?? CLIENT_PRESETS[name]), name).toEqual({
      ...expandFormula(policy),
      help: expect.any(String),
    })
})

test.each([
  ['fast-retry', 503],
  ['fast-retry-1.0.0', 200],
  ['hvac-retry', 200],
  ['hvac-retry-1.0.0', 503],
])('a step with %s gets a %i from a node that is sealed for a moment', async (mitigation, status) => {
  const file = `question: Does the client retry a 503?
topology: { standbys: 1 }
steps:
  - { condition: { node: n1, condition: sealed }, for: 100ms }
  - { node: n1, get: sys/mounts, mitigation: ${mitigation}, expect: ${status} }
`
  const { code, out, err } = await runOnFiles('d0990ee', 'run file', { file })
  expect(code, out + err).toBe(0)
})
