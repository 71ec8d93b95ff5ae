/** Measures how long a property test of a user's client takes in a new process, where fast-check makes 100 runs. */

import { join } from 'node:path'
import { showProgress } from '../result.ts'
import { figuresOf, type Row, type Section } from '@fourtwelve/benchmark/measuring/row'
import { ROOT, runIn, type Version } from './versions.ts'

/**
 * The property test that is timed. Its standbys forward the requests of a new token, so that each run has exactly four
 * requests and no 412.
 */
const PROGRAM = `
import { createRequire } from 'node:module'
import * as fc from 'fast-check'
const [, manifest, seed] = process.argv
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
const start = performance.now()
await fc.assert(property, { seed: Number(seed), numRuns: 100 })
console.log(performance.now() - start)`

/** `LONG_PROGRAM` runs a property whose client renews its token twice a day for 40 days. */
const LONG_PROGRAM = `
import { createRequire } from 'node:module'
import fc from 'fast-check'
import { LONG_LIVED, runLongLived } from './test/live/corpus/clients/long-lived.js'
const [, manifest, seed] = process.argv
const { anyConditions, simulate } = createRequire(manifest)('fourtwelve')
const property = fc.asyncProperty(anyConditions(), (conditions) => runLongLived(simulate, conditions, LONG_LIVED.correct))
const start = performance.now()
await fc.assert(property, { seed: Number(seed), numRuns: 100 })
console.log(performance.now() - start)`

function measureProgram({ project }: Version, name: string, program: string, rounds: number): Row {
  showProgress(name)
  const words = ['--input-type=module', '--eval', program, join(project, 'package.json')]
  const times = Array.from({ length: rounds }, (_, round) =>
    Number(runIn(ROOT, process.execPath, [...words, String(round + 1)])),
  )
  return { name, unit: 'ms', ...figuresOf(times) }
}

export const measurePropertyTests = (version: Version, rounds: number): readonly Section[] => [
  {
    title: 'A property test of a job with four requests, in a new process.',
    rows: [{ ...measureProgram(version, 'simulate, the first 100 runs', PROGRAM, rounds), target: { atMost: 1_000 } }],
  },
  {
    title: 'A property test of a client that renews its token twice a day, in a new process.',
    rows: [measureProgram(version, '100 runs of 40 days', LONG_PROGRAM, rounds)],
  },
]
