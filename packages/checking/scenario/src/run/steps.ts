/**
 * Runs the steps of a scenario, one after the other.
 * The steps after a failed one run too, except requests with a value that was not saved.
 */

import { faultTarget, type Cluster } from '@fourtwelve/runtime-contract'
import {
  clusterOf,
  isReadMethod,
  isSuccessStatus,
  micros,
  NO_MARKS,
  textsOf,
  type ForwardCause,
  type JsonObject,
  type Micros,
  type NodeId,
  type ResponseMark,
  type WalIndex,
  dialectOf,
} from '@fourtwelve/protocol'
import { checkReply, findMissedLimit, rejectionReason, type MissedLimit } from '../evaluate/check-reply.ts'
import { describeFault } from './describe-fault.ts'
import type { Measurements } from '../evaluate/measurements.ts'
import { nodeOfRole } from './resolve-target.ts'
import type { FaultRunner } from './faults.ts'
import {
  createMemory,
  createSession,
  runOperation,
  type OperationEnd,
  type RunCounters,
  type Session,
} from '../requests/operation.ts'
import { expectationOf, requestOf, saveFrom, type SavedValues } from '../requests/request.ts'
import { unsavedNames } from '../schema/placeholders.ts'
import { lastingOf, type LeaderRole, type Scenario, type Step } from '../model/scenario.ts'
import { runWait } from './wait-steps.ts'
import { whenSettled } from './wait-until.ts'
import { adviseOnLostMajority, explainNewToken } from '../evaluate/explain-failure.ts'
import type { Exchange } from '../evaluate/judge-read.ts'
import { resolvePolicy } from '../model/retry-override.ts'
import { acceptsErrors } from '../model/request-template.ts'

export interface StepResult {
  /** Steps count from 1. */
  readonly step: number
  readonly at: Micros
  readonly action: string
  readonly note: string | null
  /** The reply is null if the step sent no request. */
  readonly reply: StepReply | null
  /**
   * The verdict is `done` for a step that has no expectations and did not fail. It is `inconclusive` if the step's
   * request needs a feature that is not simulated.
   */
  readonly verdict: 'pass' | 'fail' | 'done' | 'inconclusive'
  readonly failures: readonly string[]
  /** `cause` says why the step got an error that it did not expect, if that is known. */
  readonly cause?: string | null
  /** `lacksValue` is true if the request was not sent, because no earlier step has saved a value that it needs. */
  readonly lacksValue?: boolean
  /** `missedLimit` is set if a live step took longer than its `within`, which does not change its verdict. */
  readonly missedLimit?: MissedLimit | null
}

export interface StepReply {
  readonly client: string
  /** The node that the request was sent to first. */
  readonly node: NodeId
  readonly status: number
  readonly errors: readonly string[]
  /** Why the request was rejected, in one line: the errors, the index that a 412 required, or what is not simulated. */
  readonly reason: string
  readonly warnings: readonly string[]
  readonly servedBy: NodeId | null
  readonly applied: WalIndex | null
  /** The index that the token and X-Vault-Index required; 0 for none. */
  readonly required: WalIndex | null
  /** The feature that the request needs but that is not simulated, such as `auth/ldap`. */
  readonly unsupported: string | null
  readonly forwarded: ForwardCause | null
  readonly attempts: number
  /** The target of the last redirect that the step has followed. */
  readonly redirectedTo?: NodeId
  readonly took: Micros
  readonly body: JsonObject | null
  /** `operation` is the `op` of the request's records in the history. */
  readonly operation: number
  /** `isWrite` is true if the request has stored something, unless it is a read, such as that of a leased secret. */
  readonly isWrite: boolean
  readonly marks: readonly ResponseMark[]
  /** `staleReads` counts the attempts that were stale reads, because some clients retry a 404. */
  readonly staleReads: number
}

export interface StepDeps {
  readonly shared: SavedValues
  readonly counters: RunCounters
  readonly measurements: Measurements
  readonly faults: FaultRunner
}

export function runSteps(
  cluster: Cluster,
  scenario: Pick<Scenario, 'given' | 'steps' | 'clients' | 'expect' | 'server'>,
  { shared, counters, measurements, faults }: StepDeps,
  done: (results: readonly StepResult[]) => void,
): void {
  const { steps } = scenario
  const results: StepResult[] = []
  const saved = new Map(shared)
  const sessions = new Map<string, Session>()
  const writes: Exchange[] = []

  /** Explains a lost majority in the target's cluster, which is the first cluster unless the target names another. */
  const explainOutage = (target: NodeId | LeaderRole | null): string | null => {
    const statuses = cluster.state()
    const [name] = target?.includes('/') === true ? target.split('/') : statuses.map(({ node }) => clusterOf(node))
    const nodes = statuses.filter(({ node }) => clusterOf(node) === name)
    return adviseOnLostMajority(
      nodes.length,
      nodes.filter(({ node, running }) => running && !faults.isPaused(node)).length,
    )
  }
  const noNode = (role: NodeId | LeaderRole): Partial<StepResult> =>
    failed(`no node is ${role} now`, role.endsWith('active') ? explainOutage(role) : null)

  const sessionOf = ({ client, mitigation, retry }: Extract<Step, { kind: 'request' }>): Session => {
    let session = sessions.get(client)
    const policy = resolvePolicy({ mitigation, retry }, dialectOf(scenario.server))
    if (session?.policy !== policy) {
      session = createSession(cluster, client, policy, { memory: session?.memory ?? createMemory() })
      sessions.set(client, session)
    }
    return session
  }

  const next = (at: number): void => {
    const step = steps[at]
    if (step === undefined) return done(results)
    const began = cluster.now()
    const end = (action: string, result: Partial<StepResult> = {}): void => {
      const { isOnlyInvariants, allowsFailedSteps } = scenario.expect
      const isAllowed = result.verdict === 'fail' && (isOnlyInvariants ?? allowsFailedSteps) === true
      results.push({
        step: at + 1,
        at: began,
        action,
        note: step.note,
        reply: null,
        verdict: 'done',
        failures: [],
        ...result,
        ...(isAllowed ? allowFailure(action, result) : {}),
      })
      // A request such as `sys/step-down` changes the roles too, so not only faults need this wait.
      whenSettled(cluster, () => next(at + 1))
    }
    switch (step.kind) {
      case 'wait':
      case 'wait-until-applied':
      case 'wait-until-active':
        return runWait(cluster, step, faults, ({ action, failure, lacksActiveNode }) => {
          const cause = lacksActiveNode === true && step.kind !== 'wait' ? explainOutage(step.node) : null
          end(action, failure === null ? {} : failed(failure, cause))
        })
      case 'fault': {
        const fault = faults.inject(step.fault, lastingOf(step))
        const action = describeFault(step.fault, lastingOf(step))
        if (fault === null) return end(action, failed('skipped: no node matches the target'))
        const target = faultTarget(fault)
        return end(action.includes(target) ? action : `${action}: ${target}`)
      }
      case 'request':
        return runRequest(step, end)
    }
  }

  const runRequest = (
    step: Extract<Step, { kind: 'request' }>,
    end: (action: string, result: Partial<StepResult>) => void,
  ): void => {
    const { client, request: template } = step
    const action = `${template.method} ${template.path}`
    const unsaved = unsavedNames(template, saved)
    if (unsaved.length > 0) {
      return end(action, { ...failed(`not sent: no earlier step has saved ${unsaved.join(', ')}`), lacksValue: true })
    }
    const first = nodeOfRole(step.node, cluster.state())
    if (first === null) return end(action, noNode(step.node))
    let node = first
    const route = (): NodeId => (node = nodeOfRole(step.node, cluster.state()) ?? node)
    const request = requestOf(template, saved, cluster.rootToken)
    const expect = expectationOf(template, saved)
    const marks: (readonly ResponseMark[])[] = []
    runOperation(
      cluster,
      counters,
      sessionOf(step),
      route,
      request,
      (attempt) => marks.push(measurements.attempt(client, attempt)),
      (ended) => {
        const missing = ended.last?.kind === 'reply' ? saveFrom(template, ended.last.value.reply, saved) : []
        const reply = stepReply(step, first, ended, marks)
        const stated = [
          ...(expect === null ? [] : checkReply(expect, ended, cluster)),
          ...missing.map((path) => `cannot save ${path}: not in the response`),
        ]
        const isAcceptable = stated.length > 0 || isSuccessStatus(reply.status) || acceptsErrors(expect)
        const failures = isAcceptable ? stated : [describeUnexpectedError(reply)]
        measurements.operation(client, ended, failures.length === 0)
        // A response about a feature that is not simulated says nothing about Vault, so the step neither passes nor
        // fails.
        if (reply.unsupported !== null) return end(action, { reply, verdict: 'inconclusive' })
        const exchange = ended.last?.kind === 'reply' ? { request, ...ended.last.value } : null
        if (exchange !== null && exchange.served.lastWritten > 0) writes.push(exchange)
        const missedLimit = findMissedLimit(expect, ended, cluster)
        if (expect !== null && failures.length === 0) return end(action, { reply, missedLimit, verdict: 'pass' })
        const isOutage = exchange === null || reply.status >= 500
        const cause = isOutage ? explainOutage(node) : explainNewToken(exchange, writes)
        end(action, { reply, failures, cause, missedLimit, verdict: failures.length > 0 ? 'fail' : 'done' })
      },
    )
  }

  whenSettled(cluster, () => next(0))
}

/** `marks` has the marks of each attempt. */
function stepReply(
  { client, request }: Extract<Step, { kind: 'request' }>,
  node: NodeId,
  end: OperationEnd,
  marks: readonly (readonly ResponseMark[])[],
): StepReply {
  const served = end.last?.kind === 'reply' ? end.last.value.served : null
  const reply = end.last?.kind === 'reply' ? end.last.value.reply : null
  return {
    client,
    node,
    status: reply?.status ?? 0,
    errors: textsOf(reply?.body?.['errors']),
    reason: reply === null || served === null ? '' : rejectionReason(reply, served),
    unsupported: served?.unsupported ?? null,
    warnings: textsOf(reply?.body?.['warnings']),
    servedBy: served?.servedBy ?? null,
    applied: served?.applied ?? null,
    required: served?.required ?? null,
    forwarded: served?.forwarded ?? null,
    attempts: end.attempts,
    ...(end.redirectedTo !== null && { redirectedTo: end.redirectedTo }),
    took: micros(end.ended - end.began),
    body: reply?.body ?? null,
    operation: end.operation,
    isWrite: (served?.lastWritten ?? 0) > 0 && !isReadMethod(request.method),
    marks: (reply === null ? undefined : marks.at(-1)) ?? NO_MARKS,
    staleReads: marks.filter((own) => own.includes('stale-read')).length,
  }
}

const describeUnexpectedError = ({ status }: StepReply): string =>
  `got ${status || 'no response'}; if that is intended, add \`expect: ${status}\``

/** Marks a failed step as done. If the step sent no request, the reason for its failure is added to its action. */
const allowFailure = (action: string, { reply, failures = [] }: Partial<StepResult>): Partial<StepResult> => ({
  action: reply === undefined ? `${action} (${failures.join('; ')})` : action,
  verdict: 'done',
  failures: [],
  cause: null,
})

const failed = (failure: string, cause: string | null = null): Partial<StepResult> => ({
  verdict: 'fail',
  failures: [failure],
  cause,
})
