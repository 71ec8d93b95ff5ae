/** Lists what the simulation cannot show about the jobs of an audit log, and which mitigations leave that open. */

import { micros, sumBy } from '@fourtwelve/protocol'
import type { LoggedLagError } from '@fourtwelve/scenario'
import { applyMitigation, type Mitigation } from '../mitigations/mitigation.ts'
import { hasStandbyReads } from '../mitigations/standby-reads.ts'
import type { ComparedMitigation } from '../recommending/recommend.ts'
import { applyStepDown } from '../workloads/kept-connections.ts'
import { getSituation, type Workload } from '../workloads/workload.ts'
import { findWorstLag } from '../workloads/worst-lag.ts'
import { countHarm, isWithinWorstLag } from '../workloads/logged-harm.ts'
import { isCovered } from './covered-requests.ts'
import type { LagErrorCheck } from './lag-error-check.ts'
import type { LogCheck } from './log-check.ts'
import { findOwnWriteTolerance } from './own-writes.ts'

export interface Evidence {
  /** This list has one check for each client that has counts from an audit log. */
  readonly logChecks: readonly LogCheck[]
  /** This list has one check for each kind of request in which lag has caused errors in an audit log. */
  readonly lagErrorChecks: readonly LagErrorCheck[]
}

/** A gap is a reason why the simulation cannot show what standbys do to the jobs of an audit log. */
export type Gap = 'missing-log' | 'lag-errors' | 'stale-reads' | 'unsimulated-reads'

/** One kind of request in the log, or one client, about which the simulation says nothing. */
interface Risk {
  readonly gap: Gap
  /** The client or role. The text is empty for a missing log. */
  readonly client: string
  /** The method and the path, if they are known. `after` has those of the change before the request. */
  readonly request?: string
  readonly after?: string | undefined
  /** The number of such requests that lag has harmed in the log. */
  readonly harm: number
  /** Whether an unsimulated read also has lag errors in the log, which another row counts. */
  readonly hasFailed?: boolean
  readonly isOwnWrite: boolean
  /** The lag, in microseconds, from which the request may go wrong. */
  readonly fromLag: number
}

/**
 * Whether the log has stale reads that count against no simulated job. That includes those of a polling client, which
 * the simulation predicts, but does not count as failures.
 */
const hasUnjudgedReads = ({ isUnexplained, observed, predicted }: LogCheck): boolean =>
  isUnexplained || (predicted.low === 0 && observed.oldReads + observed.missingReads > 0)

function listRisks(workload: Workload, { logChecks, lagErrorChecks }: Evidence): readonly Risk[] {
  const risks: Risk[] = []
  const servesReads = hasStandbyReads(workload)
  if (servesReads && getSituation(workload).guessed?.includes('nodes') === true)
    risks.push({ gap: 'missing-log', client: '', harm: 0, isOwnWrite: false, fromLag: 0 })
  const addErrors = ({ client, request, after, isOwnWrite, pause }: LoggedLagError, harm: number): number =>
    risks.push({ gap: 'lag-errors', client, request, after, harm, isOwnWrite, fromLag: pause ?? 0 })
  for (const check of lagErrorChecks) if (!check.isReproduced) addErrors(check, countHarm(check))
  for (const row of servesReads ? (workload.lagErrors ?? []) : [])
    if (!isWithinWorstLag(row, workload) && !isCovered(row, workload)) addErrors(row, 0)
  for (const { name, observed } of logChecks.filter(hasUnjudgedReads)) {
    const { oldReads, missingReads, isOwnWrite = false } = observed
    risks.push({ gap: 'stale-reads', client: name, harm: oldReads + missingReads, isOwnWrite, fromLag: 0 })
  }
  for (const row of servesReads ? (workload.unsimulatedReads ?? []) : []) {
    if (isCovered(row, workload)) continue
    const { pause, simulatedAs: _, ...read } = row
    const errors = lagErrorChecks.filter(({ client, request }) => client === read.client && request === read.request)
    risks.push({ ...read, gap: 'unsimulated-reads', harm: 0, hasFailed: sumBy(errors, countHarm) > 0, fromLag: pause })
  }
  // If a client was harmed although it already sends its index, then the index is not the cure.
  const isRefuted = ({ harm, client }: Risk): boolean => harm > 0 && findOwnWriteTolerance(client, workload) > 0
  return risks.map((risk) => (isRefuted(risk) ? { ...risk, isOwnWrite: false } : risk))
}

const isWithinLag = ({ fromLag }: Risk, workload: Workload): boolean => fromLag <= findWorstLag(workload)

/** Returns the gaps of the log, whichever mitigations close them. */
export function findGaps(workload: Workload, evidence: Evidence): readonly Gap[] {
  const risks = listRisks(workload, evidence).filter((risk) => isWithinLag(risk, workload))
  return [...new Set(risks.map(({ gap }) => gap))]
}

export interface RemainingRisk extends Risk {
  /** Whether the client sends its index under the mitigation, and waits long enough for the worst lag. */
  readonly sendsIndex: boolean
  /** Whether the request may go wrong at the worst lag. */
  readonly isOpen: boolean
}

/** Returns the risks under a mitigation. None remains if standbys serve no reads, even after a step-down. */
export function listRemainingRisks(
  mitigation: Mitigation,
  workload: Workload,
  evidence: Evidence,
): readonly RemainingRisk[] {
  const risks = listRisks(workload, evidence)
  if (risks.length === 0) return []
  const changed = applyStepDown(applyMitigation(mitigation, workload) ?? workload)
  if (!hasStandbyReads(changed)) return []
  const worst = findWorstLag(workload)
  return risks.map((risk) => {
    const tolerance = findOwnWriteTolerance(risk.client, changed)
    const fromLag = risk.fromLag + (risk.isOwnWrite ? tolerance : 0)
    const sendsIndex = tolerance > 0 && risk.fromLag + tolerance > worst
    return { ...risk, fromLag, sendsIndex, isOpen: fromLag <= worst }
  })
}

/**
 * The weight of harm whose writer the log does not identify, for a client that sends its index. The index prevents
 * that harm if the write was the client's own, so such a mitigation ranks between a cure and no change.
 */
const POSSIBLY_CURED = 0.5

type Row = Omit<ComparedMitigation, 'totals'>

/** Marks a row that leaves a gap open as unconfirmed. Otherwise, lowers its limit to the lag at which a gap opens. */
export function applyGaps<Given extends Row>(row: Given, workload: Workload, evidence: Evidence): Given & Row {
  const { mitigation, limit, isLimitUnknown } = row
  const risks = listRemainingRisks(mitigation, workload, evidence)
  const open = risks.filter(({ isOpen }) => isOpen)
  if (isLimitUnknown === true || open.length > 0) {
    const openHarm = sumBy(open, ({ harm, sendsIndex }) => harm * (sendsIndex ? POSSIBLY_CURED : 1))
    return { ...row, isUnconfirmed: true, openHarm }
  }
  const lowest = Math.min(...risks.map(({ fromLag }) => fromLag))
  if (limit === null || lowest >= (limit === 'any' ? Infinity : limit)) return row
  return { ...row, limit: micros(lowest), simulatedLimit: limit }
}
