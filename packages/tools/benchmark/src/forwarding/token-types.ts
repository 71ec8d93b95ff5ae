/**
 * Measures what it costs to create a service token and a batch token, when every node gets an equal share of the
 * requests.
 */

import { count } from '@fourtwelve/text'
import { startClusterProcess, type ClusterProcess } from '../servers/cluster-process.ts'
import { combineCpu, divideCpu, watchCpu } from '../measuring/cpu-time.ts'
import { forRequests, runRound, type Server } from '../measuring/load.ts'
import { BATCH, SERVICE } from '../measuring/requests.ts'
import { markFailover } from './failovers.ts'
import type { Host } from './host.ts'
import { findThread } from './node-threads.ts'
import type { TokenRow } from './result.ts'

/** The approximate number of tokens that each node processes per round of the measurement. */
const TOKENS_EACH_ROUND = 1200
/**
 * The number of tokens in the warm-up, as a multiple of the number that is measured. Batch tokens need more, because
 * they are created so quickly that V8 would not finish compiling in the background.
 */
const WARM_UP = { service: 1, batch: 2 } as const

export async function measureTokenTypes(
  sizes: readonly number[],
  rounds: number,
  { bin, onStage, onRows }: Host,
): Promise<readonly TokenRow[]> {
  const rows: TokenRow[] = []
  for (const standbys of sizes) {
    onStage(`token types: ${count(standbys, 'standby')}`)
    // Use no lag, because a standby would otherwise delay each response until it has applied the token.
    const cluster = await startClusterProcess({ bin, standbys, lag: '0s' })
    const nodes: Server[] = []
    for (const node of cluster.nodes) nodes.push(await findThread(node))
    for (const type of ['service', 'batch'] as const) {
      // Each node gets fewer requests for service tokens, because it must also apply the service tokens of all other
      // nodes.
      const each = Math.ceil((rounds * TOKENS_EACH_ROUND) / (type === 'service' ? nodes.length : 1))
      const measure = async (): Promise<readonly TokenRow[]> => {
        await createTokens(cluster, nodes, type, WARM_UP[type] * each)
        return [await createTokens(cluster, nodes, type, each)]
      }
      rows.push(...(await markFailover([cluster.active], measure)))
      onRows?.(() => ({ tokenTypes: rows }))
    }
    await cluster.stop()
  }
  return rows
}

async function createTokens(
  cluster: ClusterProcess,
  nodes: readonly Server[],
  type: TokenRow['type'],
  each: number,
): Promise<TokenRow> {
  const tokens = each * nodes.length
  const [entries, bytes] = [await cluster.countEntries(), cluster.fileBytes('n0')]
  const watches = nodes.map(watchCpu)
  const began = performance.now()
  const rounds = await Promise.all(
    nodes.map((node) => runRound(node, type === 'service' ? SERVICE : BATCH, forRequests(each))),
  )
  const seconds = (performance.now() - began) / 1000
  const cpuMicros = watches.map((readCpu) => divideCpu(readCpu(), tokens))
  return {
    type,
    standbys: nodes.length - 1,
    entries: ((await cluster.countEntries()) - entries) / tokens,
    bytes: (cluster.fileBytes('n0') - bytes) / tokens,
    activeCpuMicros: cpuMicros[0] ?? null,
    busiestCpuMicros: combineCpu(cpuMicros, (known) => Math.max(...known)),
    perSecond: tokens / seconds,
    hasStalled: rounds.some((round) => round.hasStalled),
  }
}
