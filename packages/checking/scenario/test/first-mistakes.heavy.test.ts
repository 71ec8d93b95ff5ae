/** The mistakes of a first scenario get an error or a warning that says what to write instead. */

import { formatProblem, parseScenario } from '@fourtwelve/scenario'
import { expect, test } from 'vitest'
import { command } from '../../../fourtwelve/test/memory-io.ts'

const CREATE = '{ post: auth/token/create, save: { mine: auth.client_token } }'
const READ = '{ get: auth/token/lookup-self }'
const writeFile = (flow: string, keys = '') =>
  `duration: 1s\nclients:\n  - { name: ci, arrival: { rate: 2/s }, flow: [${flow}], ${keys} }\n`

function listMessages(text: string) {
  const warnings: string[] = []
  const parsed = parseScenario(text, { file: 'f.yaml', warn: (warning) => warnings.push(warning) })
  return 'problems' in parsed ? parsed.problems.map(formatProblem) : warnings
}

test.each([
  ['write `client: hvac`', writeFile(READ, 'mitigation: hvac')],
  ['write `mitigation: none`', 'steps: [{ get: a, node: n0, mitigation: hvac }]'],
  ['write `mine`', writeFile(`${CREATE}, { get: a, token: '\${mine}' }`)],
  ['write `do: kill`', `${writeFile(READ)}faults: [{ at: 0s, do: restart, target: n1, for: 1s }]`],
  ['write `kill`', 'steps: [{ restart: n1, for: 1s }]'],
  ['Add `token: mine`', writeFile(`${CREATE}, ${READ}`)],
])('the only message says: %s', (fix, text) => expect(listMessages(text)).toEqual([expect.stringContaining(fix)]))

test.each([
  ['ends there', writeFile(`${READ}, ${CREATE}`)],
  ['uses it later', writeFile(`${CREATE}, ${READ}, { get: a, token: mine }`)],
  ['sends it in a body', writeFile(`${CREATE}, { post: auth/token/revoke, body: { token: '\${mine}' } }`)],
  ['asks for the root token', writeFile(`${CREATE}, { get: a, token: root }`)],
  [
    'hands it over',
    writeFile(`${CREATE.replace('save', 'hand_over: made, save')}, ${READ}`) +
      '  - { name: app, arrival: { per_hand_over: 1 }, flow: [{ get: a, after: made, token: mine }] }',
  ],
])('a flow that saves a token and %s is valid', (_, text) => expect(listMessages(text)).toEqual([]))

test.each(['run', 'compare --only none --runs 1 --jobs 1', 'fuzz --seeds 1..1 --jobs 1'])(
  '%s refuses an unused token',
  async (words) => {
    const files = { 'f.yaml': writeFile(`${CREATE}, ${READ}`) }
    const { code, err } = await command([...words.split(' '), 'f.yaml'], { files })
    expect([code, err.match(/f\.yaml:3:\d+: .*"mine"/gm)?.length]).toEqual([4, 1])
  },
)
