/** Describes what the user's audit log shows, and what the simulation leaves unconfirmed about it. */

import {
  assumesOneClient,
  isBaseline,
  judge,
  listRemainingRisks,
  showsHarm,
  type ComparedMitigation,
  type RemainingRisk,
} from '@fourtwelve/comparison'
import { formatDuration, micros, sumBy } from '@fourtwelve/protocol'
import { count, joinWords } from '@fourtwelve/text'
import type { ComparisonReport } from './comparison-report.ts'

/** The advice names at most this many requests. The scenario file lists all of them. */
const REQUESTS_NAMED_MAX = 3

export const MISSING_LOG_REMEDY =
  "Import each node's log as a file of its own, even an empty one. If none is missing, delete `nodes` from `guessed` in the file."

/** Returns the risks that a mitigation leaves open, with the most harmful first. */
export const listOpenRisks = (report: ComparisonReport, { mitigation }: ComparedMitigation): readonly RemainingRisk[] =>
  listRemainingRisks(mitigation, report.scenario, report)
    .filter(({ isOpen }) => isOpen)
    .toSorted((a, b) => b.harm - a.harm)

/** Returns the risks to check if the log shows no harm, and only they keep today's setup from being safe. */
export function listHarmlessRisks(report: ComparisonReport): readonly RemainingRisk[] {
  const { results, scenario, recommendation } = report
  const today = results.find(({ mitigation }) => isBaseline(mitigation))
  if (today === undefined || recommendation === null || today.isLimitUnknown === true || showsHarm(scenario)) return []
  return judge({ ...today, isUnconfirmed: false }, scenario) === 'safe' ? listOpenRisks(report, today) : []
}

/** Keeps one risk for each request of a client, because a request can follow several kinds of changes. */
const listRequests = (risks: readonly RemainingRisk[]): readonly RemainingRisk[] =>
  risks.filter(
    (risk) =>
      risk.gap !== 'missing-log' &&
      risk === risks.find(({ client, request }) => client === risk.client && request === risk.request),
  )

const lacksLog = (risks: readonly RemainingRisk[]): boolean => risks.some(({ gap }) => gap === 'missing-log')

export function writeHarmlessHeadline(risks: readonly RemainingRisk[]): string {
  if (lacksLog(risks)) return "The logs cannot tell whether lag does harm: a node's audit log is missing"
  return `The logs cannot tell whether lag does harm: check ${count(listRequests(risks).length, 'read')}`
}

function describeRisk({ client, request, after, harm }: RemainingRisk): string {
  if (request === undefined) return `${client}: ${count(harm, 'stale read')} that no simulated dependency explains.`
  return `${client}: ${request} after ${after ?? 'a related write'}.`
}

/** Returns a line for each request that is unconfirmed, and then says what the user can do about them. */
export function listChecks(risks: readonly RemainingRisk[]): readonly string[] {
  const requests = listRequests(risks)
  const more = requests.length - REQUESTS_NAMED_MAX
  const isHarmed = ({ harm, hasFailed }: RemainingRisk): boolean => harm > 0 || hasFailed === true
  const harmless = requests.filter((risk) => !isHarmed(risk))
  const keys = new Set(harmless.map(({ gap }) => (gap === 'lag-errors' ? '`lag_errors`' : '`unsimulated_reads`')))
  const advice = [
    more > 0 ? `The file has ${more} more.` : '',
    risks.some((risk) => risk.sendsIndex && isHarmed(risk))
      ? 'The index helps only if the reading client made the write, and got an index for it. The log does not show that.'
      : '',
    keys.size === 0
      ? ''
      : `A standby may have lacked the write. If a read does not need it, delete its row from ${[...keys].join(' or ')}.`,
  ]
  return [
    ...requests.slice(0, REQUESTS_NAMED_MAX).map(describeRisk),
    advice.filter((sentence) => sentence !== '').join(' '),
    lacksLog(risks) ? MISSING_LOG_REMEDY : '',
  ].filter((line) => line !== '')
}

/** Counts the errors and stale reads in the audit log. The text is empty if the log has none. */
export function describeLoggedHarm({ lagErrorChecks, logChecks }: ComparisonReport): string {
  const countErrors = (wanted: boolean): number =>
    sumBy(lagErrorChecks, ({ isSilent, isCertain, errors }) => (!isSilent && isCertain === wanted ? errors : 0))
  const counts = [
    [countErrors(true), 'lag error'],
    [countErrors(false), 'likely lag error'],
    [logChecks.reduce((sum, { observed }) => sum + observed.oldReads + observed.missingReads, 0), 'stale read'],
  ] as const
  const found = counts.filter(([number]) => number > 0).map(([number, noun]) => count(number, noun))
  return found.length === 0 ? '' : `The audit log has ${joinWords(found)}.`
}

/** Names the clients whose logged harm a mitigation cures, although the simulation does not reproduce that harm. */
export function describeCure(report: ComparisonReport, { mitigation }: ComparedMitigation): string {
  const harmful = listRemainingRisks(mitigation, report.scenario, report).filter(({ harm }) => harm > 0)
  const cured = harmful.filter(({ isOpen }) => !isOpen).map(({ client }) => client)
  return cured.length === 0
    ? ''
    : `The index keeps the jobs of ${joinWords([...new Set(cured)])} from missing their own writes.`
}

/** States the assumption under which an index closes a gap, and the lag at which the next gap opens. */
export function listGapLimits(
  risks: readonly RemainingRisk[],
  { mitigation, isUnconfirmed }: ComparedMitigation,
  { scenario }: ComparisonReport,
): readonly string[] {
  const [closest] = risks.filter(({ fromLag }) => fromLag < Infinity).toSorted((a, b) => a.fromLag - b.fromLag)
  const sentences = risks.some(reliesOnIndex) ? [ONE_PROGRAM, PARALLEL_RUNS] : []
  if (isUnconfirmed !== true && assumesOneClient(mitigation, scenario)) sentences.push(ONE_CLIENT)
  if (closest?.request === undefined || isUnconfirmed === true) return sentences
  const outcome = reliesOnIndex(closest) ? 'fail' : 'be stale'
  return [
    ...sentences,
    `Above a lag of ${formatDuration(micros(closest.fromLag))}, ${closest.request} may ${outcome}, which is not simulated.`,
  ]
}

export const reliesOnIndex = ({ isOwnWrite, sendsIndex }: RemainingRisk): boolean => isOwnWrite && sendsIndex

const ONE_PROGRAM =
  'This assumes that requests with the same token, address and User-Agent that never overlap come from one program, which keeps its index.'
const ONE_CLIENT = 'The index helps only if one client sends all requests of a job, which the log does not show.'
const PARALLEL_RUNS = 'It also assumes that a job needs its own change, and not that of a parallel job of its role.'
