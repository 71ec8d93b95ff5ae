/** Which program a log shows. The requests are those that the real programs sent to OpenBao 2.7.2. */

import { importFiles } from '@fourtwelve/importer'
import { expect, test } from 'vitest'
import { findWorkload } from '../src/jobs/workload.ts'
import { RequestLog } from '../src/log/request-log.ts'
import { importLines, logIn, makeToken, readSecret, send } from './made-up-log.ts'

const GO = 'Go-http-client/1.1'
const HASHED = `hmac-sha256:${'0'.repeat(64)}`
const PREFLIGHT = { path: 'sys internal/ui/mounts/secret/a', engine: 'system', response: { data: { type: 'kv' } } }

function findPrograms(lines: readonly string[]): readonly (string | null)[] {
  const log = new RequestLog(100)
  for (const line of lines) log.add(JSON.parse(line))
  return findWorkload(log, 10, null, { measured: 0, guessed: 100 }).clients.map(({ kind }) => kind.program)
}

function writeRead(agent: string): readonly string[] {
  const token = makeToken('app', { at: 0, agent })
  return [...logIn(token, 0), ...send(token, { at: 10, ...PREFLIGHT }), ...readSecret(token, 20, 'a', 1)]
}

/** `isUsedBefore` adds a request of the `vault` command between the login and Terraform. */
function writeTerraform(agent: string, isUsedBefore: boolean = false): readonly string[] {
  const [token, made] = [makeToken('app', { at: 0, agent }), makeToken('', { at: 30, agent })]
  const child = { ...made, auth: { ...made.auth, display_name: 'token-terraform', metadata: null } }
  const create = { operation: 'update', path: 'auth/token create', engine: 'token', response: { auth: child.auth } }
  return [
    ...logIn(token, 0),
    ...(isUsedBefore ? send(token, { at: 10, ...PREFLIGHT }) : []),
    ...send(token, { at: 20, path: 'auth/token lookup-self', engine: 'token' }),
    ...send(token, { at: 30, ...create }),
    ...send(child, { at: 40, ...PREFLIGHT }),
    ...readSecret(child, 50, 'a', 1),
  ]
}

test.each<[string, string | null, readonly string[]]>([
  ['the Secrets Operator', 'operator', writeRead('vso/1.4.1')],
  ['the vault command', 'cli', writeRead(GO)],
  ['a program with a hashed User-Agent', null, writeRead(HASHED)],
  ['Terraform', 'terraform', writeTerraform(GO)],
  ['Terraform in a log without User-Agents', 'terraform', writeTerraform('')],
  ['a script that uses its token before Terraform does', 'cli', writeTerraform(GO, true)],
  ['curl with a token that is named like that of Terraform', 'curl', writeTerraform('curl/8.5.0')],
])('takes %s for %s', (_, program, lines) => {
  expect(findPrograms(lines)).toEqual([program])
})

test.each([
  ['', 1],
  [HASHED, 1],
  [GO, 0],
])('with the User-Agent %j, has %i warnings with the command that logs it', async (agent, count) => {
  const { warnings } = await importLines(writeRead(agent))
  expect(warnings.filter((text) => text.includes('\n  vault write sys/config/auditing/'))).toHaveLength(count)
})

// OpenBao's Agent has this User-Agent, too. A standby of OpenBao refuses the check for a new token, but not a lookup.
test.each([
  ['Vault Agent Templating/2.7.2 (+https://www.vaultproject.io/; go1.27.3)', 'auth/token/lookup-self'],
  [GO, 'sys/internal/ui/mounts/secret'],
])('simulates the KV version check of %s as %s', async (agent, path) => {
  expect((await importLines(writeRead(agent))).text).toContain(`get: ${path},`)
})

test('warns if only the active node of OpenBao logs the User-Agent, and says to tell each node', async () => {
  const chunks = [Buffer.from([...writeRead(GO), ...writeRead('')].join('\n'))]
  const { warnings } = await importFiles([{ name: 'audit.log', chunks }], undefined, 'openbao')
  expect(warnings).toContainEqual(
    expect.stringMatching(/^50% of the log has no User-Agent.* to each node .*\n {2}bao /),
  )
})
