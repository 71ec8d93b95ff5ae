/**
 * A run on a real cluster, from the check of the token to the removal of what it created.
 * Invariant: whatever ends `perform`, it has tried to remove everything, and `listRemains` names what is left.
 */

import { DIALECTS, type Micros } from '@fourtwelve/protocol'
import { describeQuotaStop, readCredentials, type Environment } from '@fourtwelve/real-cluster'
import { type WrongJob } from '@fourtwelve/report'
import { type RunReport } from '@fourtwelve/verdict'
import { UserError } from '@fourtwelve/text'
import { setTimeout as sleep } from 'node:timers/promises'
import { checkScenario } from './plan/check-scenario.ts'
import { checkLoad, estimateRequests } from './plan/load.ts'
import { listNeeds, writeNeededPolicy } from './plan/needs.ts'
import { keepObservable } from './plan/observable.ts'
import { checkToken } from './remote/check-token.ts'
import { requireNodes, type Connection } from './remote/connect.ts'
import { Operator } from './remote/operator.ts'
import { runRemotely, stopAfterQuota, StoppedError, type RemoteRun } from './remote/run-remotely.ts'
import { setUp, type RunContext } from './remote/set-up.ts'
import { Inventory, type Remains } from './remote/inventory.ts'
import { collectResult, type AgainstResult, type Outcome } from './result/against-result.ts'
import { describePlan, describeRemains } from './result/plan-text.ts'
import { createState } from './sandbox/state.ts'
import { writeCleanupCommand } from './survey.ts'

export type Progress = 'setting up' | Micros | 'removing'

export interface RealRunOptions extends Pick<
  Outcome,
  'mitigation' | 'notes' | 'repro' | 'lagErrors' | 'openReads' | 'findings' | 'isStrict' | 'file' | 'origin' | 'compare'
> {
  readonly env: Environment
  /** Ends the run early. The run still tries to remove what it created. */
  readonly signal: AbortSignal
}

export interface PreparedRun {
  describePlan(width: number): string
  /** Sets up, runs and cleans up. Returns null if the signal aborted the run, and can throw UserError. */
  perform(onProgress: (progress: Progress) => void): Promise<AgainstResult | null>
  /** Returns the first jobs that failed or read a stale value during `perform`, with their requests. */
  listWrongJobs(): readonly WrongJob[]
  /** Describes what the run has left on the cluster, with commands to remove it. Returns null if nothing is left. */
  describeRemains(): string | null
}

/** Prepares a real run of the scenario in `simulated`. Nothing is written before `perform`. Throws UserError. */
export async function prepareRealRun(
  simulated: RunReport,
  connection: Connection,
  { env, signal, ...described }: RealRunOptions,
): Promise<PreparedRun> {
  const { scenario, run } = simulated
  const capacity = { addresses: connection.nodes.length, rate: connection.rate }
  const requests = estimateRequests(
    scenario,
    (client) => run.measurements.value({ name: 'requests', client }, { kind: 'count' }),
    capacity,
  )
  const plan = checkScenario(scenario)
  await requireNodes(scenario, connection, signal)
  checkLoad(scenario, requests, capacity)
  const { program, variablePrefix } = DIALECTS[connection.server.product]
  const user = readCredentials(env, connection.server.product)
  if (user === null)
    throw new UserError(
      `--against needs a token: set ${variablePrefix}_TOKEN, or log in. It needs this policy:\n\n${writeNeededPolicy(listNeeds(plan))}`,
    )
  const [operator, inventory] = [new Operator(connection, user), new Inventory()]
  const context: RunContext = { plan, connection, operator, inventory, state: createState(plan.layout) }
  await checkToken(operator, plan, signal)
  const observable = keepObservable(scenario)
  const listRemains = (): readonly Remains[] => inventory.listRemains(program)
  let wrongJobs: readonly WrongJob[] = []

  return {
    describePlan: (width) => describePlan(plan, { connection, namespace: user.namespace, requests, width }),
    async perform(onProgress) {
      let remoteRun: RemoteRun | string
      try {
        onProgress('setting up')
        stopAfterQuota(connection)
        connection.useFullRate()
        // The token is checked again, because the confirmation prompt or earlier files may have used up its TTL.
        await checkToken(operator, plan, signal)
        const setup = await setUp(context, signal)
        // The requests of the setup count for the rate during one second, and must not delay those of the scenario.
        if (connection.nodes.some(({ endpoint }) => endpoint.countRequests() + requests > connection.rate))
          await sleep(1000, null, { signal })
        remoteRun = await runRemotely(context, observable, setup, { signal, onProgress })
        wrongJobs = remoteRun.wrongJobs
      } catch (error) {
        if (signal.aborted) return null
        const stop = error instanceof UserError ? connection.readQuotaStop() : null
        if (stop !== null) remoteRun = `it was stopped, because ${describeQuotaStop(stop)}`
        else if (error instanceof StoppedError) remoteRun = `it was stopped, because ${error.message}`
        else throw error
      } finally {
        onProgress('removing')
        await inventory.remove(operator)
      }
      return collectResult({
        ...described,
        simulated,
        observable,
        remoteRun,
        connection,
        capacity,
        plan,
        remains: listRemains(),
      })
    },
    listWrongJobs: () => wrongJobs,
    describeRemains() {
      const cleanup = inventory.hasLateWrites()
        ? `${writeCleanupCommand(connection)} --run ${plan.layout.prefix}`
        : null
      return listRemains().length === 0 ? null : describeRemains(listRemains(), inventory.error, cleanup)
    },
  }
}
