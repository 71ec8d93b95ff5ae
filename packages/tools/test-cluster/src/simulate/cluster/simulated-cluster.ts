/**
 * Creates the cluster for one call of `simulate`. It runs the simulation, records its history, checks the invariants,
 * and provides the control methods.
 */

import { createHistoryChecker } from '@fourtwelve/checker'
import { clusterOf, dialectOf, hex, micros, type HistoryRecord, type Micros, type NodeId } from '@fourtwelve/protocol'
import {
  explainMissingFault,
  lagOfLink,
  nodesOfTopology,
  type ClusterState,
  type Distribution,
  type ReplicatedClusterState,
} from '@fourtwelve/runtime-contract'
import { checkGivenReplies, explainJwtDate, givenRequests } from '@fourtwelve/scenario/simulated'
import {
  createFakeCrypto,
  createRandomStreams,
  createSimulation,
  describeUncertainIndex,
  type BootstrapCache,
  type Simulation,
  type SimulationOptions,
} from '@fourtwelve/simulation'
import { describeNode, listLinks } from '../../cluster/control-state.ts'
import { HISTORY_RECORDS_MAX } from '../../cluster/live-history.ts'
import { warn } from '../../fixture/read-cluster-options.ts'
import type { TestedControl } from '../../fixture/test-control.ts'
import { DOMAIN } from '../process/sockets.ts'
import { runOutside } from '../process/scope.ts'
import type { Settings } from '../options/read-options.ts'

export interface ClusterOfRun {
  readonly simulation: Simulation
  readonly control: TestedControl
  readonly url: string
  readonly addresses: Readonly<Record<NodeId, string>>
  state(): ClusterState
  /** Returns a description of the first violated invariant, or null if all invariants hold. */
  findViolation(): string | null
}

const KEY_BYTES = 16
const constant = (value: number): Distribution => ({ dist: 'constant', value: micros(value) })
const NO_TIME: Micros = micros(0)
const hostOf = (name: string): string => `${name.split('/').toReversed().join('.')}.${DOMAIN}`

/**
 * Caches the initialized state of clusters between runs. Runs share a state if they have the same seed and differ only
 * in their lag, routing and faults, as many do while a counterexample is shrunk.
 */
const BOOTSTRAPS: BootstrapCache = new Map()

/** The `given` data whose warnings were printed last, so that the many runs of a property test print them only once. */
let warned: Settings['given'] | null = null
let hasWarnedOfIndex = false

/** Warns only once, because a property test would repeat the warning in each run. */
function warnOfUncertainIndex(): void {
  if (!hasWarnedOfIndex) runOutside(() => warn(`simulate: ${describeUncertainIndex('skipIdleTime: false')}`))
  hasWarnedOfIndex = true
}

/**
 * Creates a simulated cluster and writes the `given` data to it. Throws GivenError if the cluster rejects that data.
 */
export function createCluster(settings: Settings, onRecord: (record: HistoryRecord) => void): ClusterOfRun {
  const { seed, topology, config, lag, rootToken, scheme } = settings
  const checker = createHistoryChecker()
  const records: HistoryRecord[] = []
  const given = givenRequests(settings.given)
  const key = hex(createRandomStreams(seed).stream('keys').bytes(KEY_BYTES))
  const addressOf = (name: string): string => `${scheme}://${hostOf(name)}:8200`
  const options: SimulationOptions = {
    scenario: 'simulate',
    seed,
    topology,
    config,
    lag,
    addresses: Object.fromEntries(
      nodesOfTopology(topology).map((node) => [
        node,
        { api: addressOf(node), cluster: `https://${hostOf(node)}:8201` },
      ]),
    ),
    // Replication has no network delay beyond the configured lag. A client whose waits add up to 1750 ms then first
    // fails at a lag of exactly 1751 ms.
    network: { client: constant(settings.latency), replication: constant(0), forwarding: constant(500) },
    flush: constant(100),
    serviceTime: { read: NO_TIME, write: NO_TIME, login: NO_TIME },
    skipsIdleTime: settings.skipsIdleTime,
    onUncertainIndex: warnOfUncertainIndex,
    given,
    rootToken,
    crypto: (random) => createFakeCrypto(key, random),
    observe(record) {
      checker.observe(record)
      // When the history is full, drop its older half, but keep the first record, which describes the run.
      if (records.push(record) > HISTORY_RECORDS_MAX) records.splice(1, HISTORY_RECORDS_MAX / 2)
      onRecord(record)
    },
  }
  const simulation = createSimulation(options, BOOTSTRAPS)
  const warnings = checkGivenReplies(given, simulation.given, explainJwtDate)
  if (warned !== settings.given) warnings.forEach(warn)
  warned = settings.given

  const { nodes, faults } = simulation
  const dialect = dialectOf(config)
  let hasBackup = false

  const state = (): ClusterState => {
    const statuses = simulation.state()
    const states = statuses.map((each) =>
      describeNode(each.node, addressOf(each.node), each.running ? each : null, faults),
    )
    const clusters = simulation.clusters.map((each): ReplicatedClusterState => {
      const active = statuses.find(
        ({ node, running, role }) => running && role === 'active' && clusterOf(node) === each.name,
      )
      const primary = active?.primary?.cluster ?? null
      return { ...each, primary, mode: active === undefined ? null : primary === null ? 'primary' : 'secondary' }
    })
    return {
      cluster: simulation.id,
      ...(dialect.name === 'vault' ? {} : { dialect: dialect.name }),
      ...(clusters.length === 1 ? {} : { clusters }),
      rootToken: simulation.rootToken,
      nodes: states,
      links: listLinks(states, clusters, faults, (link) => lagOfLink(lag, link)),
      faults: faults.all(),
    }
  }

  return {
    simulation,
    state,
    url: addressOf('vault'),
    addresses: Object.fromEntries(nodes.map((node) => [node, addressOf(node)])),
    control: {
      nodes,
      state: (done) => done(state()),
      history: (done) => done([...records]),
      execute(command, done) {
        if (command.kind === 'reset') return done({ kind: 'rejected', reason: 'call simulate again instead' })
        const lacksBackup = command.kind === 'restore' && !hasBackup
        const reason = lacksBackup ? 'there is no backup: run `backup` first' : explainMissingFault(command, dialect)
        if (reason !== null) return done({ kind: 'rejected', reason })
        hasBackup ||= command.kind === 'backup'
        simulation.inject(command)
        done({ kind: 'done', state: state() })
      },
    },
    findViolation() {
      const found = checker.verdicts().find(({ verdict }) => verdict === 'violated')
      return found === undefined ? null : `${found.name}: ${found.counterexample?.explanation ?? ''}`
    },
  }
}
