/** `probe` against live clusters. A busy machine only adds lag, so its accuracy is left to `npm run bench:probe`. */

import { readProbeResult } from '@fourtwelve/probe'
import { startCluster } from 'fourtwelve'
import { main } from 'fourtwelve/commands'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer as createHttpServer } from 'node:http'
import { createServer } from 'node:https'
import { join } from 'node:path'
import { describe, expect, test, type TestContext } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { BAO, startRealCluster } from '../../../../test/kit/real-servers.ts'
import { send } from '../../../../test/kit/requests.ts'
import { eventually } from '../../../../test/kit/waiting.ts'
import { leaveToLong } from '../../../../test/kit/long-tests.ts'
import { prepareNodes } from '../../../../bench/dist/accuracy/write-and-poll.js'
import { lacks } from '../../../../test/kit/skip.ts'
import { command, memoryIo } from '../../../fourtwelve/test/memory-io.ts'
import { delayWrite, probe, startProbe, watchNode, type Seen } from './probing.ts'

const WRITE = ['--write', 'secret/data/canary']
const SHORT = ['--duration', '3s']
const LONG = ['--duration', '1h']

async function start(context: TestContext, options: Parameters<typeof startCluster>[0] = {}) {
  const cluster = await startCluster({ lag: '300ms', config: { election_timeout: '5s' }, ...options })
  context.onTestFinished(() => cluster.stop())
  const nodes = ['n0', 'n1', 'n2'].map((node) => cluster.address(node))
  const listKeys = async (path = 'secret/metadata/canary', node = nodes[0]) => {
    const { status, data } = await send(node, `${path}?list=true`, { token: cluster.token })
    return status === 404 ? [] : data.keys
  }
  const createToken = async (policy: string, more = {}) => {
    await send(nodes[0], 'sys/policies/acl/probe', { token: cluster.token, body: { policy } })
    const { auth } = await send(nodes[0], 'auth/token/create', {
      token: cluster.token,
      body: { policies: ['probe'], ...more },
    })
    return { VAULT_TOKEN: auth.client_token }
  }
  return { cluster, nodes, env: { VAULT_TOKEN: cluster.token }, listKeys, createToken }
}

const listWrites = (requests: readonly Seen[]) => requests.filter(({ method }) => method === 'POST')

describe.concurrent('probe', () => {
  test('reads only status paths, without a token and within its rate, and saves what compare accepts', async (context) => {
    const { nodes, env } = await start(context, { lag: { default: '300ms', links: { 'n0->n2': '1s' } } })
    const watched = await Promise.all(nodes.map((node) => watchNode(context, node)))
    const began = performance.now()
    const words = [...watched.map(({ address }) => address), '--duration', '5s', '--rate', '20', '--save', 'lag.json']
    const { code, out, text, files } = await probe(words, { ...env, VAULT_NAMESPACE: 'team' })
    expect(code, text).toBe(0)
    expect(text).toContain('at most 20 requests a second')
    expect(text).toContain('hint: this lag is inferred')
    expect(out.match(/[▁-█]/g)?.length).toBeGreaterThan(1)
    for (const { requests } of watched) {
      const kinds = requests.map(({ method, path, token, namespace }) => [method, path.split('?')[0], token, namespace])
      expect([...new Set(kinds.map(String))]).toEqual(['GET,sys/health,,', 'GET,sys/leader,,'])
      for (const [before, { at }] of requests.entries())
        expect(before).toBeLessThan(20 * Math.ceil((at - began) / 1000))
    }
    const saved = readProbeResult(files.get('lag.json') ?? '')
    if ('error' in saved) throw new Error(saved.error)
    const [fast, slow] = saved.result.standbys.map(({ lag_ms: lag }) => lag?.p50 ?? 0)
    expect(fast).toBeGreaterThan(150)
    expect(slow).toBeGreaterThan(Math.max(800, fast))
    const next = /npx fourtwelve (compare .*)/.exec(out)?.[1].match(/'[^']*'|\S+/g) ?? []
    const compared = await command([
      ...next.map((word) => word.replaceAll("'", '')),
      '--only',
      'active-only',
      '--runs',
      '1',
    ])
    expect(compared.code, compared.err).toBe(0)
  })

  test('says how to find the standbys or the active node, and contacts neither', async (context) => {
    const { cluster, nodes } = await start(context)
    const [active, standbys] = await Promise.all([
      probe([], { BAO_ADDR: nodes[0] }),
      probe([...nodes.slice(1), '--json']),
    ])
    expect(active).toMatchObject({ code: 2, out: expect.stringContaining('vault operator members') })
    expect(active.out).toMatch(/^UNKNOWN {2}No standby was reached/m)
    expect(standbys).toMatchObject({ code: 2, json: { outcome: 'no-active', active_address: nodes[0], lag: null } })
    await cluster.stop()
    expect(await probe(nodes)).toMatchObject({ code: 4, err: expect.stringContaining('refused') })
  })

  leaveToLong(() =>
    test('sees no writes on an idle cluster, unless a standby is stuck behind it', async (context) => {
      const { cluster, nodes } = await start(context, { replication: { replication_canary_write_interval_seconds: 0 } })
      await cluster.waitUntilApplied('all')
      const look = () => startProbe(context, [...nodes, '--duration', '1s', '--json']).ended
      expect(await look()).toMatchObject({ code: 2, json: { outcome: 'no-writes', lag: null } })
      await cluster.hold('n2')
      await send(nodes[0], 'secret/data/a', { token: cluster.token, body: { data: { a: 'b' } } })
      const { code, json } = await look()
      expect([code, json.outcome]).toEqual([0, 'never-catches-up'])
      expect(json.standbys.map(({ state }) => state)).toEqual(['no-writes', 'never-catches-up'])
    }),
  )

  test('reports a stall apart from the usual lag', async (context) => {
    const { cluster, nodes } = await start(context, {
      lag: '100ms',
      replication: { replication_canary_write_interval_seconds: 0 },
    })
    const { address, requests } = await watchNode(context, nodes[0])
    const { child, ended } = startProbe(context, [address, nodes[1], ...WRITE, ...LONG, '--json'], {
      VAULT_TOKEN: cluster.token,
    })
    const waitForWrites = async (more: number) => {
      const wanted = listWrites(requests).length + more
      await eventually(() => expect(listWrites(requests).length).toBeGreaterThanOrEqual(wanted))
    }
    await waitForWrites(6)
    await cluster.hold('n1')
    await waitForWrites(7)
    await cluster.release('n1')
    await waitForWrites(6)
    child.kill('SIGINT')
    const { json } = await ended
    expect(json).toMatchObject({ outcome: 'lag', stalls: expect.stringMatching(/^[\d.]+s\/\w+$/) })
    expect(json.notes.join()).toContain(`${nodes[1]} stalled`)
  })

  test('writes nothing where standbys serve no reads', async (context) => {
    const { nodes, env } = await start(context, { switches: { edition: 'community' } })
    const { code, json } = await probe([...nodes, ...WRITE, ...LONG, '--json'], env)
    expect({ code, ...json }).toMatchObject({ code: 0, outcome: 'serves-no-reads', lag: null, writes: 0 })
  })

  test('says that a standby is cut off', async (context) => {
    const { cluster, nodes, env } = await start(context, { config: { version: '1.19.0+ent', election_timeout: '1s' } })
    await cluster.cut('n1')
    const readHealth = async () => (await send(nodes[1], 'sys/health')).body
    await expect
      .poll(readHealth, { interval: 250 })
      .toMatchObject({ ha_connection_healthy: false, performance_standby: false })
    const { json } = await probe([...nodes.slice(0, 2), ...SHORT, '--json'], env)
    expect(json.summary).toContain('cut off')
    expect(json.notes).toContain(`${nodes[1]} is cut off from the active node (474).`)
    expect((await probe([...nodes, ...SHORT, '--json'], env)).json.standby_count).toBe(2)
  })

  test('measures through a load balancer, with and without a key', async (context) => {
    const { cluster, env, listKeys } = await start(context, { balancer: 'perfstandbyok' })
    const probes = [[], WRITE].map(
      (words) => startProbe(context, [cluster.url, ...words, '--duration', '8s', '--json'], env).ended,
    )
    for (const { json } of await Promise.all(probes)) {
      expect(json.standbys).toMatchObject([{ address: cluster.url, balancer: true, state: 'measured' }])
      expect(json.standbys[0].lag_ms?.p50).toBeGreaterThan(150)
    }
    expect(await listKeys()).toEqual([])
  })

  test('needs only the policy that it prints, and leaves no key and no token after Ctrl-C', async (context) => {
    const { cluster, nodes, listKeys, createToken } = await start(context)
    const { err } = await probe([...nodes, ...WRITE])
    const env = await createToken(err.slice(err.indexOf('path "')), { no_default_policy: true })
    await send(nodes[0], 'secret/config', { token: cluster.token, body: { cas_required: true } })
    const { address, requests } = await watchNode(context, nodes[0])
    const [saved, page] = ['lag.json', 'lag.html'].map((name) =>
      join(createFolder('fourtwelve-probe-', context.onTestFinished), name),
    )
    const words = [address, ...nodes.slice(1), ...WRITE, ...LONG, '--save', saved, '--report', page]
    const { child, ended } = startProbe(context, words, env)
    await eventually(() => expect(listWrites(requests).length).toBeGreaterThan(5))
    expect(await listKeys()).toHaveLength(1)
    child.kill('SIGINT')
    const { code, text } = await ended
    expect(code).toBe(130)
    expect(await listKeys()).toEqual([])
    expect(JSON.parse(listWrites(requests)[0].body)).toMatchObject({ options: { cas: 0 } })
    expect(requests.findLast(({ method }) => method === 'DELETE')?.path).toMatch(
      /^secret\/metadata\/canary\/fourtwelve/,
    )
    const files = [saved, page].map((file) => readFileSync(file, 'utf8'))
    expect(JSON.parse(files[0])).toMatchObject({ outcome: 'lag', interrupted: true, key: { removed: true } })
    expect(files[1]).toContain('<circle')
    expect([text, ...files].filter((output) => output.includes(env.VAULT_TOKEN))).toEqual([])
  })

  leaveToLong(() =>
    test('removes a key of KV 1 in a namespace after its terminal is closed', async (context) => {
      const { cluster, nodes, env } = await start(context)
      const team = { 'X-Vault-Namespace': 'team' }
      await send(nodes[0], 'sys/namespaces/team', { token: cluster.token, body: {} })
      await send(nodes[0], 'sys/mounts/plain', { token: cluster.token, body: { type: 'kv' }, headers: team })
      const list = async () =>
        (await send(nodes[0], 'plain/data?list=true', { token: cluster.token, headers: team })).status
      const { child, ended } = startProbe(context, [...nodes, '--write', 'plain/data', ...LONG], {
        ...env,
        VAULT_NAMESPACE: 'team',
      })
      child.stderr.destroy()
      await eventually(async () => expect(await list()).toBe(200))
      child.kill('SIGHUP')
      expect((await ended).code).toBe(130)
      expect(await list()).toBe(404)
    }),
  )

  test('writes nothing that it could not remove, and nothing outside KV', async (context) => {
    const { nodes, env, createToken } = await start(context)
    const { address, requests } = await watchNode(context, nodes[0])
    const policy = 'path "secret/data/*" { capabilities = ["create", "update", "read", "delete"] }'
    const cases = [
      ['secret/data/a', await createToken(policy), 'cannot delete secret/metadata/a/'],
      ['secret/data/a', await createToken(policy, { ttl: '30m' }), 'the token expires in'],
      ['secret/data/a', await createToken(policy, { num_uses: 50 }), 'limited number of uses'],
      ['secret/data/a', { VAULT_TOKEN: 'wrong' }, '403'],
      ['secret/a', env, 'use --write secret/data/a'],
      ['sys/policies/acl', env, 'is not in a KV engine'],
    ] as const
    for (const [path, variables, error] of cases) {
      const ended = await probe([address, nodes[1], '--write', path, ...LONG], variables)
      expect(ended).toMatchObject({ code: 4, text: expect.stringContaining(error) })
    }
    expect(listWrites(requests)).toEqual([])
  })

  leaveToLong(() =>
    test('works with --write where sys/leader is blocked, and names a key that it cannot remove', async (context) => {
      const { nodes, env, listKeys } = await start(context)
      let hasWritten = false
      const refuse = ({ method, path }: Seen) => {
        hasWritten ||= method === 'POST'
        return path === 'sys/leader' || (hasWritten && method === 'DELETE') ? 403 : null
      }
      const addresses = await Promise.all(
        nodes.map(async (node) => (await watchNode(context, node, { refuse })).address),
      )
      const [status, written] = await Promise.all(
        [['--json'], WRITE].map((words) => startProbe(context, [...addresses, ...words, ...SHORT], env).ended),
      )
      expect(status).toMatchObject({ code: 2, json: { outcome: 'no-index' } })
      expect(written).toMatchObject({ code: 1, out: expect.stringMatching(/\nThe slowest standby lags by.*\n$/) })
      expect(written.out).toContain(`vault delete secret/metadata/canary/${(await listKeys())[0]}\n`)
    }),
  )

  test('names its key, and keeps the last result, if it fails after a write that may have happened', async (context) => {
    const { nodes, env } = await start(context)
    let writes = 0
    const refuse = ({ method }: Seen) => {
      if (method === 'POST' && ++writes === 1) return 502
      return writes > 0 && method !== 'GET' ? 403 : null
    }
    const addresses = await Promise.all(nodes.map(async (node) => (await watchNode(context, node, { refuse })).address))
    const { code, text, files } = await probe([...addresses, ...WRITE, ...LONG, '--save', 'lag.json'], env)
    expect([code, files.size]).toEqual([1, 0])
    expect(text).toMatch(/cannot write.*the key may remain: delete secret\/metadata\/canary\/fourtwelve-probe-/)
  })

  test('deletes its key only after a write without a response has arrived', async (context) => {
    const { nodes, env, listKeys } = await start(context, { lag: '0s' })
    const pressed = new AbortController()
    const signal = once(pressed.signal, 'abort').then(() => 'SIGINT' as const)
    const isLate = () => (pressed.abort(), true)
    const { address, deliver } = await delayWrite(context, nodes[0], isLate, (_, path) => path.includes('/canary/'))
    const io = memoryIo({ env })
    const words = ['probe', address, nodes[1], ...WRITE, ...LONG, '--rate', '50', '--json']
    await main(words, { ...io, untilSignal: () => signal })
    expect([JSON.parse(io.out()).key.removed, await deliver(), await listKeys()]).toEqual([true, 200, []])
  })

  test('says that its key may remain if a write without a response has not arrived', async (context) => {
    const { nodes, env, listKeys } = await start(context, { lag: '0s' })
    const { address, deliver } = await delayWrite(context, nodes[0], () => true)
    const { code, json, err } = await probe([address, nodes[1], ...WRITE, ...SHORT, '--json'], env)
    expect([code, json.key?.removed, await listKeys()]).toEqual([1, false, []])
    await deliver()
    expect(err).toContain(`the key may remain: delete secret/metadata/canary/${(await listKeys())[0]}`)
  })

  test('notices in KV version 1 that a write without a response was applied', async (context) => {
    const { cluster, nodes, env } = await start(context, { lag: '0s' })
    await send(nodes[0], 'sys/mounts/old', { token: cluster.token, body: { type: 'kv' } })
    let writes = 0
    const create = (listener) =>
      createHttpServer((incoming, response) => {
        if (incoming.method === 'POST' && ++writes === 2) response.writeHead = () => response.destroy()
        listener(incoming, response)
      })
    const { address } = await watchNode(context, nodes[0], { create })
    const { json, err } = await probe([address, nodes[1], '--write', 'old/canary', ...SHORT, '--json'], env)
    expect(json.key, err).toMatchObject({ removed: true })
  })

  test('survives a failover, and removes its key on the new active node', async (context) => {
    const { cluster, nodes, env, listKeys } = await start(context, { config: { election_timeout: '2s' } })
    const watched = await Promise.all(nodes.map((node) => watchNode(context, node)))
    const addresses = watched.map(({ address }) => address)
    const probes = [[], WRITE].map((words) => startProbe(context, [...addresses, ...words, ...LONG, '--json'], env))
    await eventually(() => expect(listWrites(watched[0].requests).length).toBeGreaterThan(2))
    await cluster.kill('n0')
    const active = cluster.address(await cluster.waitUntilActive())
    const [killedAt, { requests }] = [performance.now(), watched[nodes.indexOf(active)]]
    await eventually(() => expect(listWrites(requests).filter(({ at }) => at > killedAt).length).toBeGreaterThan(7))
    for (const { child } of probes) child.kill('SIGTERM')
    for (const { json } of await Promise.all(probes.map(({ ended }) => ended))) {
      expect(json).toMatchObject({ outcome: 'lag', standby_count: 2, addresses: [{ role: 'unreachable' }, {}, {}] })
      const [failover] = json.failovers_at_s
      expect(json.standbys.some(({ timeline }) => timeline.some(({ at_s }) => at_s > failover))).toBe(true)
    }
    expect(await listKeys(undefined, active)).toEqual([])
  })

  test.skipIf(lacks('openssl', 'version'))('uses a private authority and a client certificate', async (context) => {
    const { nodes } = await start(context)
    const folder = createFolder('fourtwelve-probe-', context.onTestFinished)
    const [cert, key] = ['cert.pem', 'key.pem'].map((name) => join(folder, name))
    const words = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=vault.test'.split(' ')
    execFileSync('openssl', [...words, '-keyout', key, '-out', cert], { stdio: 'ignore' })
    const tls = { cert: readFileSync(cert), key: readFileSync(key), ca: readFileSync(cert), requestCert: true }
    const { port } = await watchNode(context, nodes[0], { create: (listener) => createServer(tls, listener) })
    const connect = (env: NodeJS.ProcessEnv) => probe([`https://127.0.0.1:${port}`], env)
    // Windows saves it so.
    const ca = join(folder, 'ca.pem')
    writeFileSync(ca, `\uFEFF${String(tls.ca).replaceAll('\n', '\r\n')}`, 'utf16le')
    const client = { VAULT_CLIENT_CERT: cert, BAO_CLIENT_KEY: key }
    const name = { VAULT_TLS_SERVER_NAME: 'vault.test' }
    const cases = [
      [client, 'set VAULT_CACERT'],
      [{ ...client, VAULT_CACERT: ca }, 'set VAULT_TLS_SERVER_NAME'],
      [{ ...name, VAULT_CAPATH: folder }, 'wants a client certificate'],
      [{ ...client, ...name, VAULT_CACERT: ca }, 'Only the active node answered'],
      [{ ...client, VAULT_SKIP_VERIFY: 'true' }, 'Certificates are not verified'],
    ] as const
    await Promise.all(cases.map(async ([env, expected]) => expect((await connect(env)).text).toContain(expected)))
  })

  test.skipIf(lacks(BAO, 'version'))('measures a real OpenBao', async (context) => {
    await using nodes = await startRealCluster(BAO, { server: (node) => ({ disable_standby_reads: node === 2 }) })
    await prepareNodes(nodes)
    const { address, token } = nodes.active
    const words = [...nodes.addresses, '--write', 'plain/canary', '--duration', '8s', '--json']
    const { code, json } = await startProbe(context, words, { BAO_TOKEN: token }).ended
    expect({ code, ...json }).toMatchObject({ code: 0, product: 'openbao', outcome: 'lag', inferred: [] })
    expect(json.standbys).toMatchObject([{ state: 'measured' }, { state: 'serves-no-reads' }])
    expect((await send(address, 'plain/canary?list=true', { token })).status).toBe(404)
  })
})
