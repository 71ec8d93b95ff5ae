/**
 * `npm run bench:cluster-times` measures the CPU time that a cluster adds to the requests of a single server: for
 * forwarding, for replication, and for refusing a request. It needs Linux, Vault and OpenBao.
 */

import { median } from '@fourtwelve/benchmark/measuring/result'
import { takeTurns } from '@fourtwelve/benchmark/measuring/turns'
import { stopProcesses } from '@fourtwelve/benchmark/servers/processes'
import { BAO, startRealCluster, VAULT, versionOf } from '@fourtwelve/benchmark/servers/raft-cluster'
import { CONNECTIONS_UNDER_LOAD, deriveCosts, FORWARDER, type TimesRow } from './cluster-costs.ts'
import { createCpuMeter, prepareCluster, readToken, send, type CpuMeter, type Reply } from './real-load.ts'
import { showProgress, writeResult } from '../result.ts'

const ROUNDS = 5
const ROUND_MS = 450
const STANDBY_COUNTS = [0, 2, 4]

interface Case extends Pick<TimesRow, 'standbys' | 'request' | 'sentTo'> {
  readonly meter: CpuMeter
  readonly run: (connection: number) => Promise<Reply>
}

/** Returns an index of OpenBao that no node has reached. */
function raiseIndex(index: string): string {
  const fields = JSON.parse(Buffer.from(index, 'base64').toString()) as object
  return Buffer.from(JSON.stringify({ ...fields, value: '999999999' })).toString('base64')
}

async function prepareCases(binary: string, standbys: number): Promise<readonly Case[]> {
  const server = (node: number): object => (binary === BAO ? { disable_standby_reads: node === FORWARDER } : {})
  const cluster = await startRealCluster(binary, { standbys, server })
  await prepareCluster(cluster)
  const logIn = (address: string, role: string): Promise<Reply> =>
    send(address, 'auth/approle/login', {}, { role_id: role, secret_id: 'id' })
  const login = await logIn(cluster.active.address, 'service')
  const service = { 'X-Vault-Token': readToken(login) }
  const batch = { 'X-Vault-Token': readToken(await logIn(cluster.active.address, 'batch')) }
  const requests = {
    read: (address) => send(address, 'secret/data/app', service),
    'batch read': (address) => send(address, 'secret/data/app', batch),
    write: (address, connection) => send(address, `secret/data/${connection}`, service, { data: { color: 'blue' } }),
    login: (address) => logIn(address, 'service'),
    'batch login': (address) => logIn(address, 'batch'),
    refusal: (address) =>
      send(address, 'secret/data/app', { ...service, 'X-Vault-Index': raiseIndex(login.index ?? '') }),
  } satisfies Record<string, (address: string, connection: number) => Promise<Reply>>
  const meter = await createCpuMeter(cluster)
  const list = (sentTo: number, ...names: (keyof typeof requests)[]): Case[] =>
    names.map((request) => ({
      standbys,
      request,
      sentTo,
      meter,
      run: (connection) => requests[request](cluster.node(sentTo).address, connection),
    }))
  if (standbys !== FORWARDER) return list(0, 'write', 'login')
  return [
    ...list(0, 'write', 'login', 'read', 'batch read', 'batch login'),
    ...list(FORWARDER, 'write', 'login', 'read'),
    ...(binary === BAO ? list(1, 'read', 'refusal', 'write', 'login') : []),
  ]
}

async function measureRound({ request, meter, run }: Case, connections: number): Promise<readonly number[]> {
  let requests = 0
  const keepSending = async (_: unknown, connection: number): Promise<void> => {
    for (const end = performance.now() + ROUND_MS; performance.now() < end; requests++) {
      const { status, body } = await run(connection)
      if (status !== (request === 'refusal' ? 429 : 200)) throw new Error(`the ${request} returned ${status}: ${body}`)
    }
  }
  const used = await meter(() => Promise.all(Array.from({ length: connections }, keepSending)))
  return used.map((micros) => micros / requests)
}

async function measureServers(connections: number): Promise<void> {
  const rows: TimesRow[] = []
  for (const binary of [BAO, VAULT]) {
    const server = versionOf(binary)
    if (server === null) throw new Error(`${binary} does not run: set VAULT and BAO to the two binaries`)
    showProgress(`${server}, connections: ${connections}`)
    const cases = (await Promise.all(STANDBY_COUNTS.map((standbys) => prepareCases(binary, standbys)))).flat()
    const results = await takeTurns(ROUNDS, cases, (one) => measureRound(one, connections))
    await stopProcesses('SIGKILL')
    showProgress('')
    for (const [at, { standbys, request, sentTo }] of cases.entries()) {
      const cpuMicros = Array.from({ length: standbys + 1 }, (_, node) =>
        Math.round(median((results[at] ?? []).map((round) => round[node] ?? 0))),
      )
      rows.push({ server, standbys, request, sentTo, cpuMicros })
      console.log(`${server}, ${request} on n${sentTo}:`.padEnd(38), cpuMicros.join(' '), 'µs')
    }
  }
  writeResult(`cluster-times-${connections}`, { rows })
}

await measureServers(1)
await measureServers(CONNECTIONS_UNDER_LOAD)
console.log('CLUSTER_COSTS:', deriveCosts())
