/**
 * Decides whether lag harms a program, without any code of the grader. The program runs on a live test cluster: once on
 * the active node, and once on a standby that is held until it first answers 412, or 429 in OpenBao's dialect.
 */

import { startCluster } from 'fourtwelve'
import { isDeepStrictEqual } from 'node:util'
import { Agent, request } from 'undici'
import { startProgram } from '../verdicts/driver/program.ts'
import { GIVEN } from '../verdicts/driver/simulated-stage.ts'
import { PREPARATION, VARYING, type Pair } from './pairs.ts'

const ROOT = 'root'
/** These TTLs are settings, and do not count down. */
const SETTING = /^(?:creation|default_lease|max_lease|token|default)_ttl$/

export async function startReferee(dialect: 'vault' | 'openbao') {
  const cluster = await startCluster({
    dialect,
    standbys: 1,
    lag: '0s',
    rootToken: ROOT,
    given: { ...GIVEN, requests: PREPARATION },
    // A held standby would otherwise keep the response to each write for 2 s.
    ...(dialect === 'vault' ? { replication: { best_effort_wal_wait_duration: '0s' } } : {}),
  })
  await cluster.backup()
  const dispatcher = new Agent()

  async function send(node: string, method: string, target: string, headers: readonly string[], body?: Buffer) {
    const response = await request(cluster.address(node) + target, { dispatcher, method, headers: [...headers], body })
    const text = await response.body.text()
    return { status: response.statusCode, headers: Object.entries(response.headers).flat(2), body: text }
  }

  async function ask(path: string, body?: object) {
    const target = `/v1/${path}${path.endsWith('/') ? '?list=true' : ''}`
    const bytes = body === undefined ? undefined : Buffer.from(JSON.stringify(body))
    const reply = await send('n0', body === undefined ? 'GET' : 'POST', target, ['x-vault-token', ROOT], bytes)
    return reply.status === 200 ? JSON.parse(reply.body).data : null
  }

  /** Returns the data as JSON. Of a time, only its presence counts, which shows a deletion. */
  const describe = (data: unknown): string =>
    JSON.stringify(data, (name, value) => (VARYING.test(name) && !SETTING.test(name) ? Boolean(value) : value))

  /** The names in a list are random, so a token or a lease is looked up, and other names are only counted. */
  async function readPath(path: string): Promise<readonly string[]> {
    if (!path.endsWith('/')) return [describe(await ask(path))]
    const names: readonly string[] = (await ask(path))?.keys ?? []
    const items = names.map(async (name) => {
      if (path === 'auth/token/accessors/') return describe(await ask('auth/token/lookup-accessor', { accessor: name }))
      if (!path.startsWith('sys/leases/lookup/')) return 'a name'
      const lease = await ask('sys/leases/lookup', { lease_id: path.replace('sys/leases/lookup/', '') + name })
      return `${Math.round(lease.ttl / 3_600)} h`
    })
    return (await Promise.all(items)).toSorted()
  }

  async function run(code: string, { stored }: Pair, lags: boolean) {
    // The hold of the previous run would survive the restore.
    await cluster.release('n1')
    await cluster.restore()
    let node = 'n0'
    const disk: Record<string, unknown> = {}
    if (lags)
      disk['beginLag'] = async () => {
        await cluster.waitUntilApplied('n1')
        await cluster.hold('n1', { rejections: 1 })
        node = 'n1'
      }
    const [program] = startProgram(code, {
      token: ROOT,
      disk,
      run: 1,
      async send({ method, target, headers, body }) {
        const response = await send(node, method, target, headers, body)
        // After its hold, a standby still lags for a moment, which would leave the result to chance.
        if (node === 'n1' && [412, 429].includes(response.status)) node = 'n0'
        return response
      },
    })
    const exitCode = await program.exited
    const data = await Promise.all([...stored, 'auth/token/accessors/'].map(readPath))
    return { status: disk['status'] as number, output: await program.stop(), result: { exitCode, data } }
  }

  return {
    /** Returns the status that the program expects, and whether lag harms the program. */
    async judge(pair: Pair, sendsIndex: boolean) {
      const usual = await run(pair.write({ sendsIndex: false, expected: null }), pair, false)
      if (usual.result.exitCode !== 0) throw new Error(`the program fails without lag: ${usual.output}`)
      const lagging = await run(pair.write({ sendsIndex, expected: usual.status }), pair, true)
      return { expected: usual.status, isHarmed: !isDeepStrictEqual(lagging.result, usual.result) }
    },
    stop: () => dispatcher.destroy().then(() => cluster.stop()),
  }
}
