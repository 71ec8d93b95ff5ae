/**
 * `npm run bench:token-end` measures the CPU time that real servers need to end a service token, by revocation and by
 * expiry, next to the time of the token's login. It needs Linux, Vault and OpenBao.
 */

import { median } from '@fourtwelve/benchmark/measuring/result'
import { takeTurns } from '@fourtwelve/benchmark/measuring/turns'
import { stopProcesses } from '@fourtwelve/benchmark/servers/processes'
import { BAO, startRealCluster, VAULT, versionOf, type RealCluster } from '@fourtwelve/benchmark/servers/raft-cluster'
import { setTimeout as sleep } from 'node:timers/promises'
import { CONNECTIONS_UNDER_LOAD, deriveCosts, type TimesRow } from './cluster-costs.ts'
import { countTokens, createCpuMeter, logIn, prepareCluster, send, SHORT_TTL_MS, type CpuMeter } from './real-load.ts'
import { showProgress, writeResult } from '../result.ts'

const ROUNDS = 5
const TOKENS_IN_ROUND = 80
/**
 * A single connection pauses between logins, so that the tokens expire one at a time. Revocations get the same pause,
 * because a server that has been idle needs more CPU time for a request.
 */
const PAUSE_MS = 6

/** A single server gets one request at a time, and a cluster gets many, as for the other costs of the model. */
const SETUPS = [
  { binary: VAULT, standbys: 0, connections: 1, requests: ['login', 'revocation', 'expiry'] },
  { binary: VAULT, standbys: 2, connections: CONNECTIONS_UNDER_LOAD, requests: ['login', 'revocation'] },
  { binary: BAO, standbys: 0, connections: 1, requests: ['login', 'revocation', 'expiry'] },
  { binary: BAO, standbys: 2, connections: CONNECTIONS_UNDER_LOAD, requests: ['login', 'revocation'] },
] as const

interface Servers {
  readonly cluster: RealCluster
  readonly meter: CpuMeter
  readonly connections: number
}

async function repeatForTokens(connections: number, work: () => Promise<unknown>): Promise<void> {
  const keepWorking = async (): Promise<void> => {
    for (let done = 0; done < TOKENS_IN_ROUND / connections; done++) {
      if (connections === 1) await sleep(PAUSE_MS)
      await work()
    }
  }
  await Promise.all(Array.from({ length: connections }, keepWorking))
}

const measureLogins = ({ cluster, meter, connections }: Servers): Promise<readonly number[]> =>
  meter(() => repeatForTokens(connections, () => logIn(cluster, 'service')))

async function measureRevocations({ cluster, meter, connections }: Servers): Promise<readonly number[]> {
  const tokens: string[] = []
  // The meter waits until the standbys have applied the logins.
  await meter(() => repeatForTokens(connections, async () => tokens.push(await logIn(cluster, 'service'))))
  const revoke = async (): Promise<void> => {
    const headers = { 'X-Vault-Token': tokens.pop() ?? '' }
    const { status, body } = await send(cluster.active.address, 'auth/token/revoke-self', headers, {})
    if (status !== 204) throw new Error(`a revocation returned ${status}: ${body}`)
  }
  return meter(() => repeatForTokens(connections, revoke))
}

async function measureExpiries({ cluster, meter, connections }: Servers): Promise<readonly number[]> {
  const tokensBefore = await countTokens(cluster)
  const firstExpiry = performance.now() + SHORT_TTL_MS
  await repeatForTokens(connections, () => logIn(cluster, 'short'))
  const isInTime = performance.now() < firstExpiry
  const used = await meter(() => sleep(SHORT_TTL_MS))
  if (!isInTime || (await countTokens(cluster)) !== tokensBefore)
    throw new Error('some tokens expired before or after the measurement: run this on a quieter machine')
  return used
}

const MEASUREMENTS = { login: measureLogins, revocation: measureRevocations, expiry: measureExpiries }

const rows: TimesRow[] = []
for (const { binary, standbys, connections, requests } of SETUPS) {
  const server = versionOf(binary)
  if (server === null) throw new Error(`${binary} does not run: set VAULT and BAO to the two binaries`)
  showProgress(`${server}, standbys: ${standbys}`)
  const cluster = await startRealCluster(binary, { standbys })
  await prepareCluster(cluster)
  const servers = { cluster, connections, meter: await createCpuMeter(cluster) }
  const results = await takeTurns(ROUNDS, requests, (request) => MEASUREMENTS[request](servers))
  await stopProcesses('SIGKILL')
  showProgress('')
  for (const [at, request] of requests.entries()) {
    const cpuMicros = cluster.nodes.map((_, node) =>
      Math.round(median((results[at] ?? []).map((round) => round[node] ?? 0)) / TOKENS_IN_ROUND),
    )
    rows.push({ server, standbys, request, sentTo: 0, cpuMicros })
    console.log(`${server}, ${request}:`.padEnd(30), cpuMicros.join(' '), 'µs')
  }
}
writeResult('token-end', { rows })
console.log('CLUSTER_COSTS:', deriveCosts())
