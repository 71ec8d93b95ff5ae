/** Measures how long a property test of a user's client takes after V8 has warmed up. */

import { join } from 'node:path'
import { showProgress } from './result.ts'
import { figuresOf, type Section } from '@fourtwelve/benchmark/measuring/row'
import { ROOT, runIn, type Version } from './versions.ts'

/**
 * The property test that is timed. Its standbys forward the requests of a new token, so that each run has exactly four
 * requests and no 412.
 */
const PROGRAM = `
import { createRequire } from 'node:module'
import fc from 'fast-check'
const [, manifest, rounds] = process.argv
const { anyConditions, simulate } = createRequire(manifest)('fourtwelve')
const options = {
  replication: { allow_forwarding_via_token: 'new_token' },
  given: {
    policies: { ci: 'path "secret/*" { capabilities = ["read", "update"] }' },
    users: { ci: { password: 'pw', token_policies: ['ci'] } },
    secrets: { 'secret/data/app': { v: 0 } },
  },
}
async function job({ url }) {
  const send = async (path, token, body) =>
    (await fetch(url + '/v1/' + path, { method: body ? 'POST' : 'GET', body, headers: { 'X-Vault-Token': token } })).json()
  const token = (await send('auth/userpass/login/ci', '', '{"password":"pw"}')).auth.client_token
  for (const body of [undefined, '{"data":{"v":1}}', undefined])
    if (!(await send('secret/data/app', token, body)).data) return false
}
const property = fc.asyncProperty(anyConditions(), (conditions) => simulate({ ...conditions, ...options }, job))
await fc.assert(property, { seed: 0, numRuns: 500 })
for (let seed = 1; seed <= rounds; seed++) {
  const start = performance.now()
  await fc.assert(property, { seed, numRuns: 100 })
  console.log(performance.now() - start)
}`

export async function measurePropertyTest({ project }: Version, rounds: number): Promise<Section> {
  const name = 'simulate, 100 runs'
  showProgress(name)
  const words = ['--input-type=module', '--eval', PROGRAM, join(project, 'package.json'), String(rounds)]
  const times = runIn(ROOT, process.execPath, words).trim().split('\n').map(Number)
  return {
    title: 'A property test of a job with four requests, after 500 runs.',
    rows: [{ name, unit: 'ms', ...figuresOf(times), target: { atMost: 1_000 } }],
  }
}
