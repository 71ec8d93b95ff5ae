/**
 * Tokens a second on one node of `fourtwelve serve`, beside Vault and OpenBao if they are installed. The load comes
 * from this process, which competes with the servers for CPU: the ratio is more reliable than the absolute numbers.
 */

import { splitOnly } from '@fourtwelve/benchmark/measuring/flag-values'
import { CONNECTIONS, forMs, runRound, type Request, type Server } from '@fourtwelve/benchmark/measuring/load'
import { BATCH, LOOKUP, SERVICE, withNewToken } from '@fourtwelve/benchmark/measuring/requests'
import { figuresOf, type Row, type Section } from '@fourtwelve/benchmark/measuring/row'
import { takeTurns } from '@fourtwelve/benchmark/measuring/turns'
import { hasVault, listMissingRivals, startDevVault } from '@fourtwelve/benchmark/servers/dev-vault'
import { BAO, hasOpenBao, startRealCluster, VAULT } from '@fourtwelve/benchmark/servers/raft-cluster'
import { startCluster } from '../clone-cluster.ts'
import { showProgress } from '../result.ts'

const ROUND_MS = 600
/** Each server gets load for this long before it is measured, because V8 is still compiling during that time. */
const WARM_UP_MS = 2000

export interface LiveOptions {
  readonly rounds: number
  /** Only the contests whose title contains this text are run. */
  readonly only: string
}

interface Contest {
  readonly title: string
  readonly request: Request
  readonly server: Server
  readonly rivals: Readonly<Record<string, Server>>
}

export async function measureLive(options: LiveOptions): Promise<readonly Section[]> {
  showProgress('starting the servers')
  const [{ active: server }, unrecorded, dev, vault, bao] = await Promise.all([
    startCluster({ standbys: 0 }),
    startCluster({ standbys: 0, flags: ['--no-history'] }),
    hasVault() ? startDevVault() : null,
    hasVault() ? startRealCluster(VAULT, { standbys: 0 }) : null,
    hasOpenBao() ? startRealCluster(BAO, { standbys: 0 }) : null,
  ])
  const real = {
    ...(dev && { 'Vault in dev mode': dev }),
    ...(vault && { 'Vault on raft': vault.active }),
    ...(bao && { 'OpenBao on raft': bao.active }),
  }
  const contests: readonly Contest[] = [
    {
      title: 'Durable service tokens',
      request: SERVICE,
      server,
      rivals: { ...real, 'serve --no-history': unrecorded.active },
    },
    { title: 'Batch tokens', request: BATCH, server, rivals: real },
  ]
  return [...(await runContests(contests, options)), ...listMissingRivals().map((title) => ({ title, rows: [] }))]
}

/** Measures any running Vault or OpenBao. The tokens that it creates are children of `token`. */
export async function measureServer(address: string, token: string, options: LiveOptions): Promise<readonly Section[]> {
  const server: Server = { pid: null, address, token }
  const contests = [
    { title: 'Service tokens', request: SERVICE, server, rivals: {} },
    { title: 'Batch tokens', request: BATCH, server, rivals: {} },
    { title: 'Lookups', request: LOOKUP, server: await withNewToken(server, SERVICE), rivals: {} },
  ]
  return runContests(contests, options)
}

async function runContests(contests: readonly Contest[], { rounds, only }: LiveOptions): Promise<readonly Section[]> {
  const sections: Section[] = []
  for (const contest of contests.filter(({ title }) =>
    splitOnly(only).some((item) => title.toLowerCase().includes(item)),
  ))
    sections.push(await runContest(contest, rounds))
  return sections
}

async function runContest({ title, request, server, rivals }: Contest, rounds: number): Promise<Section> {
  showProgress(title)
  const run = async (one: Server, ms: number): Promise<number> => (await runRound(one, request, forMs(ms))).perSecond
  const servers = [server, ...Object.values(rivals)]
  for (const one of servers) await run(one, WARM_UP_MS)
  const [own, ...others] = await takeTurns(rounds, servers, (one) => run(one, ROUND_MS))
  const names = others.length === 0 ? ['requests'] : Object.keys(rivals)
  return {
    title: `${title}, ${CONNECTIONS} connections.${others.length === 0 ? '' : ' Rival:'}`,
    rows: names.map((name, at): Row => ({ name, unit: 'requests/s', ...figuresOf(own, others[at]) })),
  }
}
