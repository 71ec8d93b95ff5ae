/** The test fixture. All tests share one live cluster. */

import { INVARIANTS, createHistoryChecker } from '@fourtwelve/checker'
import { startCluster, type StartOptions, type TestCluster } from 'fourtwelve'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { send } from '../../../../test/kit/requests.ts'
import { createToken, tokenStatus } from '../../../fourtwelve/test/vault-calls.ts'

let cluster: TestCluster
let [n0, n1, n2] = ['', '', '']
beforeAll(async () => {
  cluster = await startCluster({
    standbys: 2,
    lag: '100ms',
    config: { election_timeout: '2s' },
    balancer: 'perfstandbyok',
    given: {
      policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' },
      users: { alice: { password: 'wonderland', token_policies: ['app'] } },
      secrets: { 'secret/data/app': { color: 'blue' } },
      requests: [
        { put: 'sys/auth/approle', body: { type: 'approle' } },
        { put: 'auth/approle/role/app', body: { role_id: 'app', token_policies: ['app'] } },
        { put: 'auth/approle/role/app/custom-secret-id', body: { secret_id: 's3cret' } },
      ],
    },
  })
  ;[n0 = '', n1 = '', n2 = ''] = cluster.addresses
})
afterAll(() => cluster.stop())
beforeEach(async () => {
  await cluster.reset()
})

const node = async (name: string): Promise<Readonly<Record<string, unknown>>> => {
  const { nodes } = await cluster.status()
  const found = Array.isArray(nodes) ? nodes.find((one: { node: string }) => one.node === name) : undefined
  return found as Readonly<Record<string, unknown>>
}

describe('the test fixture', () => {
  test('returns 412 for a new token on a lagging standby, and accepts it after the lag', async () => {
    // On a busy machine, the lag of the other tests can pass before the request.
    await cluster.lag('n1', '1m')
    const token = await createToken(n0, cluster.token)
    const soon = await send(n1, 'auth/token/lookup-self', { token, redirect: 'manual' })
    expect([soon.status, soon.body.errors]).toEqual([412, ['required index state not present']])
    await cluster.lag('n1', '0s')
    await cluster.waitUntilApplied('n1')
    expect(await tokenStatus(n1, token)).toBe(200)
  })

  test('has the `given` data on every node', async () => {
    for (const address of cluster.addresses) {
      for (const login of [
        await send(address, 'auth/userpass/login/alice', { body: { password: 'wonderland' }, redirect: 'manual' }),
        await send(address, 'auth/approle/login', {
          body: { role_id: 'app', secret_id: 's3cret' },
          redirect: 'manual',
        }),
      ]) {
        const token = login.body.auth?.client_token ?? ''
        const read = await send(n0, 'secret/data/app', { token, redirect: 'manual' })
        expect(read.body.data).toMatchObject({ data: { color: 'blue' } })
      }
    }
  })

  test('applies nothing on a held link until it is released', async () => {
    await cluster.hold('n1')
    const token = await createToken(n0, cluster.token)
    await cluster.waitUntilApplied('n2')
    expect([await tokenStatus(n1, token), await tokenStatus(n2, token)]).toEqual([412, 200])
    await cluster.release('n1')
    await cluster.waitUntilApplied('n1')
    expect(await tokenStatus(n1, token)).toBe(200)
  })

  test('lets a standby catch up after its cut link is healed', async () => {
    await cluster.cut('n1')
    const token = await createToken(n0, cluster.token)
    await cluster.waitUntilApplied('n2')
    // A token has four entries. The active node also writes its clock once a second.
    expect((await node('n1'))?.behind).toBeGreaterThanOrEqual(4)
    await cluster.heal('n1')
    await cluster.waitUntilApplied('n1')
    expect(await tokenStatus(n1, token)).toBe(200)
  })

  test('changes the lag of a link', async () => {
    await cluster.lag('n1', '0s')
    await cluster.lag('n2', '10s')
    const token = await createToken(n0, cluster.token)
    await cluster.waitUntilApplied('n1')
    expect([await tokenStatus(n1, token), await tokenStatus(n2, token)]).toEqual([200, 412])
    expect(await cluster.status()).toMatchObject({ links: [{ lag: '0s' }, { lag: '10s' }] })
  })

  test('lets a paused node accept connections, and respond only after it resumes', async () => {
    await cluster.pause('n1')
    const late = send(n1, 'sys/health')
    const first = await Promise.race([late, new Promise((done) => setTimeout(() => done('nothing'), 80))])
    expect(first).toBe('nothing')
    expect(await node('n1')).toMatchObject({ running: true, paused: true })
    await cluster.resume('n1')
    expect((await late).status).toBe(473)
  })

  test('refuses connections to a killed node, and keeps its data after a restart', async () => {
    const token = await createToken(n0, cluster.token)
    await cluster.waitUntilApplied('n1')
    await cluster.kill('n1')
    await expect(send(n1, 'sys/health')).rejects.toThrow()
    expect(await node('n1')).toMatchObject({ running: false, role: null })
    await expect(cluster.pause('n1')).rejects.toThrow('n1 is not running: restart it first')
    const later = await createToken(n0, cluster.token)
    await cluster.restart('n1')
    await cluster.waitUntilApplied('n1')
    expect([await tokenStatus(n1, token), await tokenStatus(n1, later)]).toEqual([200, 200])
  })

  test('keeps the faults on the links of a node that restarts', async () => {
    await cluster.hold('n1')
    await cluster.restart('n1')
    await cluster.cut('n2')
    await cluster.restart('n2')
    expect(await cluster.status()).toMatchObject({ links: [{ held: true }, { cut: true }] })
    const token = await createToken(n0, cluster.token)
    await new Promise((done) => setTimeout(done, 200))
    // n2 has not found the active node since its restart.
    expect([await tokenStatus(n1, token), await tokenStatus(n2, token)]).toEqual([412, 500])
    await cluster.release()
    await cluster.heal()
    await cluster.waitUntilApplied('n1')
    await cluster.waitUntilApplied('n2')
    expect([await tokenStatus(n1, token), await tokenStatus(n2, token)]).toEqual([200, 200])
  })

  test('keeps every write when the active node is killed and restarted', async () => {
    const token = await createToken(n0, cluster.token)
    await cluster.kill('n0')
    const forwarded = await send(n1, 'secret/data/x', {
      token: cluster.token,
      body: { data: { a: 1 } },
      redirect: 'manual',
    })
    expect([forwarded.status, forwarded.headers.get('location')]).toEqual([307, `${n0}/v1/secret/data/x`])
    await cluster.restart('n0')
    const active = cluster.address(await cluster.waitUntilActive())
    expect(await tokenStatus(active, token)).toBe(200)
    await createToken(active, cluster.token)
  })

  test('accepts existing tokens after the active node steps down', async () => {
    const token = await createToken(n0, cluster.token)
    await cluster.stepDown()
    const active = await cluster.waitUntilActive()
    expect(active).not.toBe('n0')
    await createToken(cluster.address(active), cluster.token)
    expect(await tokenStatus(cluster.address(active), token)).toBe(200)
    await cluster.waitUntilApplied('n0')
    expect(await node('n0')).toMatchObject({ role: 'performance-standby' })
  })

  test('delays forwarding, and makes it fail', async () => {
    const write = () =>
      send(n1, 'secret/data/x', { token: cluster.token, body: { data: { a: 1 } }, redirect: 'manual' })
    await cluster.forwarding('n1', { delay: '150ms' })
    expect((await write()).headers.get('x-fourtwelve-forwarded')).toBe('write')
    await cluster.forwarding('n1', { fails: true })
    expect((await write()).status).toBe(307)
    await cluster.forwarding('n1')
    expect((await write()).status).toBe(200)

    // A later write through another standby overtakes a delayed one, which the next reset ends.
    await cluster.forwarding('n1', { delay: '1m' })
    const delayed = write().catch(() => 'lost')
    const later = createToken(n2, cluster.token).then(() => cluster.waitUntilApplied('all'))
    expect(await Promise.race([delayed, later.then(() => 'overtaken')])).toBe('overtaken')
  })

  test.each([
    ['sealed', 503],
    ['dr-secondary', 472],
    ['plain-standby', 429],
    ['uninitialized', 501],
    ['normal', 473],
  ] as const)('a node with the condition %s has the health status %i', async (condition, status) => {
    await cluster.condition('n1', condition)
    expect((await send(n1, 'sys/health')).status).toBe(status)
    expect(await node('n1')).toMatchObject({ condition })
  })

  test('has a load balancer that removes unhealthy nodes', async () => {
    const served = async (): Promise<Set<string | null>> => {
      const nodesSeen = new Set<string | null>()
      for (let at = 0; at < 6; at++) {
        nodesSeen.add((await send(cluster.url, 'sys/leader')).headers.get('x-fourtwelve-node'))
      }
      return nodesSeen
    }
    const until = async (nodes: readonly string[]): Promise<void> => {
      for (;;) {
        const nodesSeen = await served()
        if (nodes.length === nodesSeen.size && nodes.every((name) => nodesSeen.has(name))) return
      }
    }
    await until(['n0', 'n1', 'n2'])
    await cluster.condition('n1', 'sealed')
    await until(['n0', 'n2'])
    expect(
      (await send(cluster.url, 'sys/policies/acl', { method: 'LIST', token: cluster.token, redirect: 'manual' }))
        .status,
    ).toBe(200)
  })

  test('after a reset, has no faults and no data, and rejects old tokens', async () => {
    const before = cluster.token
    const token = await createToken(n0, before)
    await cluster.hold()
    await cluster.cut('n2')
    await cluster.lag('n1', '9s')
    await cluster.forwarding('n1', { fails: true })
    await cluster.condition('n1', 'sealed')
    await cluster.kill('n2')
    const root = await cluster.reset()
    expect(root).toBe(cluster.token)
    expect(root).not.toBe(before)
    expect(await cluster.status()).toMatchObject({
      nodes: [1, 2, 3].map(() => ({ running: true, condition: 'normal', forwarding: { delay: '0s', fails: false } })),
      links: [1, 2].map(() => ({ lag: '100ms', held: false, cut: false })),
    })
    for (const address of cluster.addresses) {
      expect([
        await tokenStatus(address, before),
        await tokenStatus(address, token),
        await tokenStatus(address, root),
      ]).toEqual([403, 403, 200])
    }
    const fresh = await createToken(n0, root)
    await cluster.waitUntilApplied('n2')
    expect(await tokenStatus(n2, fresh)).toBe(200)
  })

  test('after a reset, n0 is active again and the others follow it, whichever nodes were killed', async () => {
    for (const killed of ['n0', 'all']) {
      await cluster.kill(killed)
      await cluster.reset()
      expect(await cluster.status()).toMatchObject({
        nodes: ['active', 'performance-standby', 'performance-standby'].map((role) => ({ role, term: 1 })),
      })
      // Standbys forward writes to the node that they follow.
      for (const address of cluster.addresses) await createToken(address, cluster.token)
    }
  })

  test('waits for every running node', async () => {
    const token = await createToken(n0, cluster.token)
    await cluster.waitUntilApplied('all')
    expect([await tokenStatus(n1, token), await tokenStatus(n2, token)]).toEqual([200, 200])
    await cluster.kill('n1')
    await cluster.waitUntilApplied('all')
    await expect(cluster.waitUntilApplied('n9')).rejects.toThrow('waitUntilApplied: unknown node "n9"')
  })

  test('returns a history by time that the invariants can check', async () => {
    await cluster.hold('n1')
    const token = await createToken(n0, cluster.token)
    await tokenStatus(n1, token)
    await cluster.release('n1')
    await cluster.waitUntilApplied('n1')
    await cluster.waitUntilApplied('n2')
    await tokenStatus(n1, token)
    const history = await cluster.history()
    expect(history.map(({ t }) => t)).toEqual(history.map(({ t }) => t).toSorted((a, b) => a - b))
    expect(history[0]).toMatchObject({ kind: 'run', runtime: 'live', nodes: ['n0', 'n1', 'n2'] })
    expect(new Set(history.map(({ kind }) => kind))).toEqual(
      new Set(['run', 'call', 'reply', 'entry', 'commit', 'apply', 'fault']),
    )
    expect(history.flatMap((record) => (record.kind === 'reply' ? [record.status] : []))).toEqual([200, 412, 200])
    expect(JSON.stringify(history)).not.toContain(token)
    const checks = createHistoryChecker(INVARIANTS)
    for (const record of history) checks.observe(record)
    const verdicts = checks.verdicts()
    expect(verdicts.filter(({ verdict }) => verdict === 'violated')).toEqual([])
    // These need the whole log, so the history must include the bootstrap entries, also after a reset.
    for (const name of ['wal-prefix', 'no-lost-writes', 'token-index-applied'])
      expect(verdicts.find((invariant) => invariant.name === name)?.verdict, name).toBe('held')
  })

  test('rejects an invalid command with the reason', async () => {
    await expect(cluster.hold('n9')).rejects.toThrow('hold: there is no link "n9"')
    await expect(cluster.lag('n1', 'soon')).rejects.toThrow('must be a duration')
  })
})

describe('startCluster', () => {
  test('with a lag, url leads to a standby that is behind, and the address of n0 does not', async () => {
    await using lagging = await startCluster({ standbys: 1, lag: '1h', storage: 'memory' })
    const token = await createToken(lagging.url, lagging.token)
    expect([await tokenStatus(lagging.url, token), await tokenStatus(lagging.address('n0'), token)]).toEqual([412, 200])
  })

  test('rejects invalid options', async () => {
    await expect(startCluster({ standbys: 99, lag: '5' })).rejects.toThrow(
      'startCluster: standbys: must be at most 15, not 99',
    )
  })

  test.each([
    [{ nope: 1 }, 'unknown option "nope"'],
    [{ standby: 1 }, 'unknown option "standby" (did you mean "standbys"?)'],
    [{ rootToken: 'a b' }, 'rootToken: must have 1 to 128 characters'],
    [{ rootToken: '' }, 'rootToken: must have 1 to 128 characters'],
    [{ balancer: 'foo' }, 'balancer: must be one of plain, perfstandbyok'],
    [{ storage: 'zzz' }, 'storage: must be one of durable, nosync, memory'],
    [{ storage: 'memory', dataDir: '/tmp/x' }, 'storage: memory stores nothing'],
    [{ config: { standbys: 99 } }, 'standbys: must be at most 15'],
    [{ port: 1.5 }, 'port: must be an integer'],
  ])('rejects %j', async (options, line) => {
    await expect(startCluster(options as StartOptions)).rejects.toThrow(`startCluster: ${line}`)
  })

  test('stops at the end of an `await using` block', async () => {
    let address = ''
    {
      // The linter checks tests without the library that has Symbol.asyncDispose.
      // oxlint-disable-next-line typescript/await-thenable
      await using other = await startCluster({ standbys: 0, storage: 'memory' })
      address = other.address('n0')
      expect((await send(address, 'sys/health')).status).toBe(200)
    }
    await expect(send(address, 'sys/health')).rejects.toThrow()
  })

  test('starts a second cluster with another configuration', async () => {
    const other = await startCluster({
      standbys: 1,
      lag: '1s',
      storage: 'memory',
      rootToken: 'other-root',
      replication: { allow_forwarding_via_token: 'new_token' },
    })
    const token = await createToken(other.addresses[0] ?? '', 'other-root')
    const response = await send(other.address('n1'), 'auth/token/lookup-self', { token, redirect: 'manual' })
    expect([response.status, response.headers.get('x-fourtwelve-forwarded')]).toEqual([200, 'new-token'])
    await expect(other.restart('n0')).rejects.toThrow('n0 has no log on disk')
    await other.stop()
  })

  test('serves HTTPS with a certificate that clients can trust', async () => {
    const tls = await startCluster({ standbys: 0, tls: true, storage: 'memory' })
    const { request } = await import('node:https')
    const status = await new Promise<number | undefined>((resolve, reject) => {
      request(`${tls.address('n0')}/v1/sys/health`, { ca: tls.ca ?? '', agent: false }, (reply) => {
        reply.resume()
        resolve(reply.statusCode)
      })
        .on('error', reject)
        .end()
    })
    expect(status).toBe(200)
    await tls.stop()
  })
})
