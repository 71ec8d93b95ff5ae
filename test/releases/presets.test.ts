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

/** Returns the preset with the suffix of that release or of the next one that has such a name, or else today's. */
function findPreset(name: string, version: string): ClientPolicy {
  const [legacy = name] = Object.keys(CLIENT_PRESETS)
    .filter((other) => other.replace(/-\d+\.\d+\.\d+$/, '') === name && other !== name)
    .filter((other) => compareNames(other, `${name}-${version}`) >= 0)
    .toSorted(compareNames)
  return CLIENT_PRESETS[legacy]
}

const compareNames = (a: string, b: string) => a.localeCompare(b, 'en', { numeric: true })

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
  ['87daef7', '1.10.0'],
])('the presets of %s have their names, or those with -%s or a later suffix', (release, version) => {
  for (const [name, policy] of Object.entries<ClientPolicy>(JSON.parse(readReleased(release, 'presets.json'))))
    expect(expandFormula(findPreset(name, version)), name).toEqual({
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

test.each([
  ['java-retry', 200],
  ['java-retry-1.9.0', 400],
])('a login with %s gets a %i from a standby that lacks the user for a moment', async (mitigation, status) => {
  const file = `question: Does the client repeat a rejected login?
topology: { standbys: 1 }
lag: 400ms
given: { users: { other: { password: pw } } }
steps:
  - { node: n0, post: auth/userpass/users/new, body: { password: pw }, expect: 204 }
  - { node: n1, post: auth/userpass/login/new, token: none, body: { password: pw }, mitigation: ${mitigation}, expect: ${status} }
`
  const { code, out, err } = await runOnFiles('5adfc4a', 'run file', { file })
  expect(code, out + err).toBe(0)
})
