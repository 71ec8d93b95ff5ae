/**
 * The conformance suite on the live runtime: worker threads, LMDB, clients over real HTTP. The simulation plays the
 * same cases. A lot of clusters is started before any of them plays: starting takes the processor, playing is mostly
 * waiting.
 */

import { ROOT_WRITE } from '@fourtwelve/scenario'
import { constantLag, oneCluster } from '@fourtwelve/runtime-contract'
import { DEFAULT_SERVER_CONFIG, micros, type HistoryRecord } from '@fourtwelve/protocol'
import { afterAll, beforeAll, describe, test } from 'vitest'
import { CONFORMANCE_CASES, runCase, type ConformanceCase } from '../../packages/runtimes/contract/test/conformance.ts'
import { adaptLiveCluster, type LiveAdapter } from '../../packages/tools/test-cluster/dist/cluster/live-adapter.js'
import { startScenarioCluster } from '../../packages/tools/test-cluster/dist/cluster/scenario-cluster.js'
import type { RunningCluster } from '../../packages/tools/test-cluster/dist/cluster/cluster.js'

/** Cases that play at the same time. */
const LOT = 4

interface Started {
  readonly serving: RunningCluster
  readonly adapter: LiveAdapter
}

async function start({ name, spec }: ConformanceCase): Promise<Started> {
  const { standbys, lag, replication, switches, given } = spec
  const records: HistoryRecord[] = []
  const serving = await startScenarioCluster(
    {
      topology: oneCluster(standbys),
      config: {
        ...DEFAULT_SERVER_CONFIG,
        replication: { ...DEFAULT_SERVER_CONFIG.replication, ...replication },
        switches: { ...DEFAULT_SERVER_CONFIG.switches, ...switches },
      },
      lag: {
        default: constantLag(micros(lag)),
        links: [],
      },
      given: {
        policies: [],
        users: [],
        secrets: [],
        requests: given.map(({ path, body }) => ({
          ...ROOT_WRITE,
          place: name,
          path,
          body: body.kind === 'json' ? body.value : {},
        })),
      },
    },
    (heard) => void records.push(...heard),
  )
  return { serving, adapter: adaptLiveCluster(serving, 1, serving.cluster.clock(), records) }
}

const lots = Array.from({ length: Math.ceil(CONFORMANCE_CASES.length / LOT) }, (_, at) =>
  CONFORMANCE_CASES.slice(at * LOT, (at + 1) * LOT),
)

describe.each(lots.map((rows, at) => ({ rows, at: at + 1 })))('lot $at', ({ rows }) => {
  const started = new Map<ConformanceCase, Started>()
  beforeAll(async () => {
    for (const row of rows) started.set(row, await start(row))
  })
  afterAll(async () => {
    for (const { serving, adapter } of started.values()) {
      await adapter.close()
      await serving.stop()
    }
  })

  test.concurrent.each(rows)('$name', async (row) => {
    const cluster = started.get(row)?.adapter.contract
    if (cluster === undefined) throw new Error('its cluster was not started')
    await new Promise<void>((resolve, reject) => {
      runCase(cluster, row, (error) => (error === null ? resolve() : reject(error)))
    })
  })
})
