/** A real Vault writes an audit log. `import` must find its jobs, and our own log must look the same. */

import { startCluster } from 'fourtwelve'
import { describe, expect, onTestFinished, test } from 'vitest'
import { command } from '../../../packages/fourtwelve/test/memory-io.ts'
import { against } from '../../../packages/tools/real-run/test/against.ts'
import {
  drawTimes,
  makeRandom,
  makeToken,
  readSecret,
  send,
  writeSecret,
} from '../../../packages/tools/importer/test/made-up-log.ts'
import { startVault } from '../../kit/real-servers.ts'
import { lacks } from '../../kit/skip.ts'
import { DEPLOY_PAUSE_MS, recordTraffic, recordTransit, ROOT } from './traffic.ts'

interface Client {
  name: string
  jobs: number
  traits: string[]
  steps: { pause_ms: number }[]
}

async function importLog(text: string) {
  const { out } = await command(['import', 'audit.log', '--json'], { files: { 'audit.log': text } })
  return { out, ...(JSON.parse(out) as { clients: Client[]; scenario: string }) }
}

/** docs/vault/system.md#audit names these differences. */
const DIFFERING = /granting_policies|entity_created|client_id|mount_accessor|^response\.auth\.token_issue_time/
const RANDOM = /(?:^time|\.id|_id|_port|_version|creation_time)$/

/** Lists the values of each entry. Equal hashes get the same number, so that the logs must also join alike. */
function normalize(text: string) {
  const tokens = new Map<string, number>()
  const flatten = (path: string, value: unknown): string[] => {
    // If a new second begins between a login and its renewal, the TTL is one less, with a warning.
    if (DIFFERING.test(path) || String(value).includes('max_ttl of "767h59m5')) return []
    if (typeof value === 'object' && value !== null)
      return Object.entries(value)
        .toSorted(([a], [b]) => a.localeCompare(b))
        .flatMap(([key, inner]) => flatten(path === '' ? key : `${path}.${key}`, inner))
    if (RANDOM.test(path)) return [`${path}: a ${typeof value}`]
    const shown = String(value)
      .replace(/^276479\d$/, '2764800')
      .replace('invalid credentials', 'invalid username or password')
    if (!shown.startsWith('hmac-sha256:')) return [`${path}: ${shown.replace(/^\d{4}-.*:\d\dZ$/, 'whole seconds')}`]
    if (!/token$|accessor$/.test(path)) return [`${path}: a hash`]
    tokens.set(shown, tokens.get(shown) ?? tokens.size)
    return [`${path}: hash ${tokens.get(shown)}`]
  }
  const lines = text.trim().split('\n')
  return lines.filter((line) => !line.includes('"sys/audit/file"')).map((line) => flatten('', JSON.parse(line)))
}

describe.skipIf(lacks('vault', 'version'))('the audit log of a real Vault', () => {
  test('gives its jobs without a secret, and ours has the same entries', async () => {
    const real = await recordTraffic(await startVault())
    const { out, clients, scenario } = await importLog(real.text)
    expect(clients.slice(0, 2)).toMatchObject([
      { name: 'ci', jobs: 6, token_type: 'batch', program: 'hvac' },
      { name: 'deploy', jobs: 3, token_type: 'service', traits: ['reads-back', 'revokes', 'uses-token', 'writes'] },
    ])
    expect(clients[1]?.steps[1]?.pause_ms).toBeGreaterThanOrEqual(DEPLOY_PAUSE_MS - 2)
    expect(clients.find(({ name }) => name === 'ada')?.traits).toEqual([
      'children',
      'renews',
      'uses-token',
      'wraps',
      'writes',
    ])
    expect(scenario).toContain('post: auth/machines/role/deploy/secret-id')
    for (const secret of [...real.tokens, 'hmac-sha256', 'hunter2', 'correct-horse', 'battery-staple'])
      expect(out).not.toContain(secret)
    const files = { 'mine.yaml': scenario }
    const flags = ['--set', 'duration=10s', '--set', 'server.disable_performance_standby=true']
    expect(await command(['run', 'mine.yaml', ...flags], { files })).toMatchObject({ code: 0 })

    const cluster = await startCluster({ standbys: 0, rootToken: ROOT })
    onTestFinished(() => cluster.stop())
    const own = await recordTraffic(cluster.url)
    expect(normalize(own.text)).toEqual(normalize(real.text))
  })

  test('gives the requests to transit, which lag can hurt', async () => {
    const { out, scenario } = await importLog(await recordTransit(await startVault()))
    expect(out).not.toMatch(/Edit the scenario|KV stands for (?:crypto|transit)/)
    for (const path of ['rewrap/orders', 'keys/orders/rotate', 'sign/releases', 'verify/releases', 'hmac/orders'])
      expect(scenario).toContain(`post: crypto/${path},`)
    for (const path of ['keys/tenant-1', 'datakey/plaintext/tenant-1', 'encrypt/user-1', 'decrypt/user-1'])
      expect(scenario).toContain(`post: "crypto/${path}-\${session}"`)
    // A busy machine records the jobs at a lower rate, so the run must be long enough for some of them to fail.
    const flags = ['--set', 'duration=60s', '--set', 'lag=5s', '--verbose']
    const run = await command(['run', 'mine.yaml', ...flags], { files: { 'mine.yaml': scenario } })
    expect(run.code).toBe(3)
    expect(run.out).toMatch(/encryption key not found|version is too new/)
  })
})

describe.for(['vault', 'bao'])('a real %s', (name) => {
  const program = name === 'bao' ? (process.env['BAO'] ?? name) : name
  test.skipIf(lacks(program, 'version'))('plays what import writes, with transit and hand-overs', async () => {
    const [writer, reader] = [makeToken('writer'), makeToken('reader')]
    const inTransit = (token: typeof writer, at: number, path: string) =>
      send(token, { at, operation: 'update', path: `transit ${path}`, engine: 'transit' })
    const approle = { operation: 'update', engine: 'approle' }
    const lines = drawTimes(makeRandom(1), 30, 250).flatMap((at, nth) => {
      const [app, data] = [makeToken('App', { at }), { secret_id: `hmac-sha256:${nth}` }]
      return [
        inTransit(makeToken('rotator'), at, 'keys/cards/rotate'),
        inTransit(makeToken('payments'), at + 12, 'decrypt/cards'),
        writeSecret(writer, at, `builds/${nth}`, 1),
        readSecret(reader, at + 12, `builds/${nth}`, 1),
        send(makeToken('jenkins'), { at, ...approle, path: 'auth/m role/app/secret-id', response: { data } }),
        send(app, { at: at + 12, ...approle, path: 'auth/m login', data, response: { auth: app.auth } }, {}),
      ].flat()
    })
    const { scenario } = await importLog(lines.join('\n'))
    expect(scenario.slice(scenario.indexOf('\nclients:')).match(/ after: /g)).toHaveLength(3)
    const url = await startVault({ program })
    const result = await against(scenario, [url, '--yes', '--verbose', '--set', 'duration=2s'], { VAULT_TOKEN: ROOT })
    // A response of transit does not show which version of its key the node had.
    expect(result.text).toMatch(
      /Inconclusive on .*: no response tells whether transit\/decrypt\/cards has a stale value/,
    )
    for (const client of ['App', 'payments', 'reader'])
      expect(result.text).toMatch(new RegExp(`${client} failed 0 of [1-9]`))
  })
})
