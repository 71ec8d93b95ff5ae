/**
 * Describes the limits of a recommendation: the kinds of jobs that were not simulated, and what happens if the active
 * node crashes.
 */

import {
  findDependencies,
  findSharedReads,
  hasStep,
  isBaseline,
  leavesReadsToStandbys,
  listRemainingRisks,
  needsAccessChange,
  type ReadOutage,
  type Recommendation,
} from '@fourtwelve/comparison'
import { MICROS_PER_SECOND } from '@fourtwelve/protocol'
import { listStatedRetries, hasHandOver, listChain } from '@fourtwelve/scenario'
import { count, countOutOf, joinWords } from '@fourtwelve/text'
import { listGapLimits, reliesOnIndex } from './advice-gaps.ts'
import type { ComparisonReport } from './comparison-report.ts'
import { describeUntestedPreflight } from './preflight-scope.ts'

/**
 * Returns sentences that say which kinds of jobs the recommendation was tested with, and which it was not. With
 * `isBrief`, the tested kinds and general remarks are left out. If the audit log has lag errors that the simulation
 * does not reproduce, and the recommendation takes all reads off the standbys, one sentence says that instead.
 */
export function describeScope(report: ComparisonReport, { best }: Recommendation, isBrief: boolean = false): string {
  const { scenario, lagErrorChecks } = report
  const risks = listRemainingRisks(best.mitigation, scenario, report)
  const missed = lagErrorChecks.filter(({ isReproduced }) => !isReproduced)
  const condition = missed.every(({ isCertain }) => isCertain) ? '' : ', if lag is the cause'
  const hasExpectations = scenario.steps.some((step) => step.kind === 'request' && step.request.expect !== null)
  const steps = hasExpectations ? 'The steps are not judged: `run` checks their expectations.' : ''
  if (missed.length > 0 && risks.length === 0 && best.isUnconfirmed !== true)
    return `The active node never lags, so this also covers ${missed.some(({ isSilent }) => isSilent) ? 'those requests' : 'the errors'} in the log${condition}. ${steps}`.trimEnd()
  const dependencies = findDependencies(scenario)
  const needsOwn =
    dependencies.some(({ own }) => own.length > 0) ||
    scenario.clients.some((client) => needsAccessChange(scenario, client, [client]))
  const needsHanded = scenario.clients.map(
    (client, at) =>
      dependencies[at]?.handed.length !== 0 || needsAccessChange(scenario, client, listChain(client, scenario.clients)),
  )
  const needsShared =
    (scenario.isBuiltIn !== true && best.weakness === 'shared-data') ||
    scenario.clients.some((client) =>
      findSharedReads(scenario, client).some(({ canFailJob, writer }) => canFailJob && writer !== client),
    )
  const sendsSavedToken = scenario.clients.some(({ flow }) => flow.some(({ token }) => token.kind === 'saved'))
  const kinds: readonly (readonly [words: string, isCovered: boolean])[] = [
    ['new tokens', sendsSavedToken && (hasStep(scenario, 'login') || hasStep(scenario, 'child'))],
    ['jobs that read their own writes', needsOwn || risks.some(reliesOnIndex)],
    ["jobs that read another job's write", needsShared || needsHanded.includes(true)],
  ]
  const list = (wanted: boolean): readonly string[] =>
    kinds.flatMap(([words, isCovered]) => (isCovered === wanted ? [words] : []))
  const how = scenario.isBuiltIn === true ? '--flow hand-over' : 'add a hand_over'
  const hint = needsShared || hasHandOver(scenario.clients) ? '' : ` (${how})`
  const idle = scenario.clients.filter(
    ({ arrival }, at) => arrival.kind === 'per-hand-over' && needsHanded[at] === false,
  )
  const { staleReads, operations } = best.totals
  // A client that retries a status such as 404 can get several stale responses to one request.
  const retriesStaleReads = scenario.clients
    .flatMap(listStatedRetries)
    .some(({ on }) => on?.some((status) => status !== 'lost' && status < 412))
  const covered = list(true).length === 0 ? 'only jobs that depend on no recent write' : joinWords(list(true))
  return [
    isBrief ? '' : `This result covers ${covered}.`,
    list(false).length === 0
      ? ''
      : `${isBrief ? 'Not tested:' : 'It does not cover'} ${list(false).join(', or ')}${hint}.`,
    steps,
    describeUntestedPreflight(scenario, best.mitigation, isBrief),
    ...listGapLimits(risks, best, report),
    idle.length === 0
      ? ''
      : `The jobs of ${joinWords(idle.map(({ name }) => name))} read nothing that another job has just written.`,
    staleReads === 0
      ? ''
      : retriesStaleReads
        ? `Standbys still give ${count(staleReads, 'stale response')} to ${count(operations, 'request')} and their retries.`
        : `Standbys still answer ${countOutOf(staleReads, operations, 'request')} with stale data that no job depends on.`,
    !isBrief && leavesReadsToStandbys(best.mitigation, scenario)
      ? 'A lagging standby also accepts revoked tokens and uses old policies.'
      : '',
  ]
    .filter((sentence) => sentence !== '')
    .join(' ')
}

function formatOutage(outage: number): string {
  const time = outage / MICROS_PER_SECOND
  return `${time < 1 ? time.toFixed(1) : Math.round(time)} s`
}

/** Only clients that already have a token were measured, because a login needs the active node. */
function describeOutage(outage: ReadOutage, who: string = 'clients with a token'): string {
  if (outage === 0) return `${who} can still read`
  return `${who} cannot read ${outage === 'lasting' ? 'until it is back' : `for ${formatOutage(outage)}`}`
}

/**
 * Returns one line that says how long a crash of the active node stops reads under the recommended mitigation. Returns
 * an empty string if the mitigation does not change that, or if the report has no failover results. `subject` stands
 * for the active node.
 */
export function summarizeFailover({ failover }: ComparisonReport, subject: string): string {
  if (failover === null || describeOutage(failover.today) === describeOutage(failover.recommended)) return ''
  const { today, recommended } = failover
  const before =
    today === 'lasting' || today === 0 ? describeOutage(today, 'today they') : `today: ${formatOutage(today)}`
  return `If ${subject} crashes, ${describeOutage(recommended)} (${before}).`
}

/**
 * Returns sentences that compare how long a crash of the active node stops reads with and without the recommended
 * mitigation. Returns an empty string for a cluster without standbys.
 */
export function describeFailover(report: ComparisonReport, { best, keepsReads }: Recommendation): string {
  const { failover, scenario } = report
  if (failover === null) return ''
  const change = summarizeFailover(report, 'the active node')
  if (change === '')
    return `If the active node crashes, ${describeOutage(failover.recommended)}${isBaseline(best.mitigation) ? '' : ', the same as today'}.`
  if (leavesReadsToStandbys(best.mitigation, scenario)) return change
  if (keepsReads === null) return `${change} No safe choice here keeps reads on the standbys.`
  if (failover.alternative === null) return change
  return `${change} With ${keepsReads.mitigation.name}, which is also safe, ${describeOutage(failover.alternative)}.`
}
