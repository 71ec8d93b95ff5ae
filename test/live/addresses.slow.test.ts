/** Every address that a node hands out leads back into the test, whoever has started the node. */

import { simulate, startCluster } from 'fourtwelve'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { sampleRows } from '../kit/long-tests.ts'
import { BIN } from '../../packages/fourtwelve/test/start-process.ts'
import { grade } from '../../packages/tools/grader/test/run-grade.ts'
import { createSharedFolder } from '../kit/folders.ts'
import { launchForTest } from '../kit/programs.ts'
import { send } from '../kit/requests.ts'
import { serve } from '../kit/serve.ts'
import { followAddresses } from './follow-addresses.js'

const PROGRAM = [process.execPath, join(import.meta.dirname, 'follow-addresses.js')]
const OUTPUT = join(createSharedFolder('fourtwelve-addresses-'), 'output')
const listFlags = (tls: boolean): readonly string[] => (tls ? ['--tls'] : [])

async function followServed(...flags: readonly string[]) {
  const { ready } = await serve({}, ...flags)
  const ca = ready.ca_file === null ? undefined : readFileSync(ready.ca_file)
  return followAddresses({ url: ready.vault_addr, token: ready.root_token, ca })
}

const HOSTS = {
  simulate: (tls: boolean) => simulate({ tls, lag: '0s' }, followAddresses),
  async startCluster(tls: boolean) {
    const cluster = await startCluster({ tls, lag: '0s', storage: 'memory' })
    onTestFinished(() => cluster.stop())
    return followAddresses(cluster)
  },
  serve: (tls: boolean) => followServed(...listFlags(tls)),
  'serve --one-port': (tls: boolean) => followServed('--one-port', ...listFlags(tls)),
  async exec(tls: boolean) {
    const { out } = await launchForTest([process.execPath, BIN, 'exec', ...listFlags(tls), '--', ...PROGRAM]).ended
    return JSON.parse(out)
  },
  async grade(tls: boolean) {
    // Only a trial sends a request to a standby, so only its run has a redirect.
    const words = ['sh', '-c', '"$@" >"$0"', OUTPUT, ...PROGRAM]
    const trial = (await grade(['--only', 'own-write', ...listFlags(tls)], words)).trials['own-write']
    expect(trial.requests.map(({ status }) => status)).toEqual([200, 200, 200, 200, 200, 200, 307, 200, 200])
    return JSON.parse(readFileSync(OUTPUT, 'utf8'))
  },
}

test.each(
  sampleRows(
    3,
    Object.keys(HOSTS).flatMap((host) => [false, true].map((tls) => ({ host, tls }))),
  ),
)('a client can follow sys/leader, sys/ha-status and a redirect under $host (TLS: $tls)', async ({ host, tls }) => {
  expect(await HOSTS[host](tls)).toEqual({
    leader: [true, 200],
    active: { n0: true, n1: false, n2: false },
    redirect: [true, 200],
  })
})

test.each(['n0', 'n0.fourtwelve.invalid'])('under simulate, a jwt mount finds the keys of the cluster at %s', (host) =>
  simulate({ lag: '0s' }, async ({ url, token }) => {
    await send(url, 'sys/auth/jwt', { token, body: { type: 'jwt' } })
    const body = { jwks_url: `http://${host}:8200/v1/identity/oidc/.well-known/keys` }
    expect(await send(url, 'auth/jwt/config', { token, body })).toMatchObject({ status: 204 })
  }),
)

test('grade neither sees nor blocks a check that follows the addresses', async () => {
  const check = PROGRAM.map((word) => JSON.stringify(word)).join(' ')
  const client = [
    process.execPath,
    '-e',
    `const ask = () => fetch(process.env.VAULT_ADDR + '/v1/sys/leader'); ask().then(ask)`,
  ]
  const { report, trials } = await grade(['--only', 'baseline', '--always', check], client)
  expect([trials['baseline'].result, report.warnings, trials['baseline'].request_count]).toEqual(['pass', [], 2])
})
