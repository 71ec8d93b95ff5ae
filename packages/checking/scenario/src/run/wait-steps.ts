/** Runs a `wait` or a `wait_until`, among the steps or in a job. */

import { clusterOf, formatDuration, micros, seconds, type Micros, type NodeId } from '@fourtwelve/protocol'
import { activeNode, MAX_LAG, type Cluster } from '@fourtwelve/runtime-contract'
import type { WaitStep } from '../model/scenario.ts'
import type { FaultRunner } from './faults.ts'
import { nodeOfRole } from './resolve-target.ts'
import { hasApplied, pollUntil } from './wait-until.ts'

/** The time limit of `wait_until: applied`, which is twice the longest lag that a scenario can configure. */
const APPLIED_TIMEOUT: Micros = micros(2 * MAX_LAG)
/** The time limit of `wait_until: active`, which is enough for many elections. */
const ACTIVE_TIMEOUT: Micros = seconds(300)
/** A restarted node that has all entries gets this long to hear from the leader, which it may be cut off from. */
const RECOVERY_TIMEOUT: Micros = seconds(5)

export interface WaitEnd {
  readonly action: string
  /** The failure is null if the wait has succeeded. */
  readonly failure: string | null
  /** True if the wait has failed because the cluster lacks the active node that it needs. */
  readonly lacksActiveNode?: boolean
}

export function runWait(
  cluster: Cluster,
  step: WaitStep,
  faults: Pick<FaultRunner, 'isPaused'>,
  done: (end: WaitEnd) => void,
): void {
  switch (step.kind) {
    case 'wait':
      return cluster.after(step.for, () => done({ action: `wait ${formatDuration(step.for)}`, failure: null }))
    case 'wait-until-applied': {
      const node = nodeOfRole(step.node, cluster.state())
      const action = `wait until ${node ?? step.node} has caught up`
      if (node === null)
        return done({ action, failure: `no node is ${step.node} now`, lacksActiveNode: step.node.endsWith('active') })
      const end = (failure: string | null): void => done({ action, failure })
      if (cluster.awaitApplied !== undefined) return cluster.awaitApplied(node, end)
      const hasRecovered = (): boolean => !cluster.state().some((one) => one.node === node && one.isCatchingUp)
      return pollUntil(cluster, hasApplied(cluster, node), APPLIED_TIMEOUT, (isApplied) =>
        isApplied ? pollUntil(cluster, hasRecovered, RECOVERY_TIMEOUT, () => end(null)) : end(notApplied(node)),
      )
    }
    case 'wait-until-active': {
      const action = `wait until ${step.node ?? 'a node'} is active`
      const ofCluster = step.node === null ? undefined : clusterOf(step.node)
      const isActive = (): boolean => {
        const running = cluster.state().filter(({ node }) => !faults.isPaused(node))
        const active = activeNode(running, ofCluster)
        return active !== null && (step.node === null || step.node === active)
      }
      const state = step.node === null ? 'no node is active' : `${step.node} is not active`
      const failure = `${state} after ${formatDuration(ACTIVE_TIMEOUT)}`
      return pollUntil(cluster, isActive, ACTIVE_TIMEOUT, (isFound) =>
        done(isFound ? { action, failure: null } : { action, failure, lacksActiveNode: true }),
      )
    }
  }
}

const notApplied = (node: NodeId): string =>
  `${node} has not caught up after ${formatDuration(APPLIED_TIMEOUT)}: is it killed or paused, or its link held or cut?`
