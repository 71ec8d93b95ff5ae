/** Plays every rule on a real OpenBao and on a live cluster. Both must answer as the table says, and alike. */

import { startCluster, type TestCluster } from 'fourtwelve'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { BAO, startRealCluster, type RealCluster } from '../../kit/real-servers.ts'
import { lacks } from '../../kit/skip.ts'
import { createLiveTwin, createRealTwin } from './http-twin.ts'
import { RULES } from './rules.ts'
import { runRule, prepare, VARIANTS, waitForMount, type Twin, type Variant } from './twin.ts'

/** The variants of the two standbys of each real cluster. Its active node, which creates tokens, is like the first. */
const CLUSTERS: readonly (readonly [Variant, Variant])[] = [
  ['default', 'forwarding'],
  ['patient', 'no-reads'],
]
const NAMES_NODES = { enable_response_header_raft_node_id: true }

function startReal(variants: readonly Variant[]): Promise<RealCluster> {
  const configOf = (node: number): { listener?: object } => VARIANTS[variants[Math.max(0, node - 1)]]
  return startRealCluster(BAO, {
    delayable: true,
    listener: (node) => configOf(node).listener ?? {},
    server(node) {
      const { listener: _, ...server } = configOf(node)
      return { ...server, ...NAMES_NODES }
    },
  })
}

const startLive = (variant: Variant): Promise<TestCluster> =>
  startCluster({
    dialect: 'openbao',
    lag: '0ms',
    storage: 'memory',
    switches: { failover: 'real' },
    config: { ...VARIANTS[variant], ...NAMES_NODES },
  })

describe.skipIf(lacks(BAO, 'version'))('OpenBao and its twin', () => {
  const running: { stop(): Promise<void> }[] = []
  const twins = new Map<Variant, readonly [real: Twin, live: Twin]>()
  const keep = <T extends (typeof running)[number]>(cluster: T): T => (running.push(cluster), cluster)

  beforeAll(async () => {
    const starts = CLUSTERS.map(async (variants) => {
      const real = keep(await startReal(variants))
      await prepare(createRealTwin(real, 1))
      for (const [at, variant] of variants.entries()) {
        const live = createLiveTwin(keep(await startLive(variant)))
        await prepare(live)
        twins.set(variant, [createRealTwin(real, at + 1), live])
      }
    })
    // No cluster may start after the others have been stopped.
    await Promise.allSettled(starts)
    await Promise.all(starts)
    await Promise.all([...twins.values()].flat().map(waitForMount))
  })
  afterAll(() => Promise.all(running.map((cluster) => cluster.stop())))

  test.each(RULES.map((rule, number) => ({ ...rule, number })))('$variant: $name', async (rule) => {
    const [real, live] = await Promise.all(twins.get(rule.variant).map((twin) => runRule(twin, rule, rule.number)))
    expect(real).toMatchObject(rule.expected)
    expect(live).toEqual(real)
  })
})
