/**
 * Builds the table with a row for each client in the user's scenario. It shows the client's results without a
 * mitigation, with the recommended one, and in the audit log.
 */

import {
  countHarm,
  describeRead,
  findGaps,
  getSituation,
  isBaseline,
  listReadsWithinLag,
  type ComparedMitigation,
  type Gap,
  selectClients,
  wrongShare,
  type JobTotals,
  type LogCheck,
  type Workload,
} from '@fourtwelve/comparison'
import { sumBy, type DialectName } from '@fourtwelve/protocol'
import { count, formatShare } from '@fourtwelve/text'
import type { Column } from '@fourtwelve/text/table'
import { listHarmlessRisks, listOpenRisks, MISSING_LOG_REMEDY } from './advice-gaps.ts'
import type { ComparisonReport } from './comparison-report.ts'
import { labelClient } from './comparison-rows.ts'
import { describeRemedy, describeUnreproduced } from './lag-errors.ts'

export interface OwnClientTable {
  readonly columns: readonly Column[]
  /**
   * The rows of the table, with the most affected clients first. The list is empty if the table would only repeat the
   * overall totals.
   */
  readonly cells: readonly (readonly string[])[]
  readonly legend: string
}

/**
 * Returns whether the audit log contradicts the simulation without a mitigation. If it does, the output must label
 * those figures "simulated" instead of "today".
 */
export const isRefutedByLog = ({ logChecks, lagErrorChecks }: ComparisonReport): boolean =>
  logChecks.some(({ differs }) => differs !== null) || lagErrorChecks.some(({ isReproduced }) => !isReproduced)

export function ownClientTable(report: ComparisonReport): OwnClientTable {
  const { scenario, results, recommendation, logChecks } = report
  const today = results.find(({ mitigation }) => isBaseline(mitigation))
  const shown = [...new Set([today, recommendation?.best])].flatMap((result) => result ?? [])
  const hasLog = logChecks.length > 0
  const rows = scenario.clients.map((client) => {
    const { name, sessionName = name } = client
    const totals = shown.map((result) => selectClients(result.totals, [name]))
    const check = logChecks.find((one) => one.name === sessionName)
    return {
      weight: totals.reduce((sum, one) => sum + wrongShare(one), check?.differs === 'more' ? 1 : 0),
      cells: [labelClient(client, scenario), ...totals.map(formatWrong), ...(hasLog ? formatLog(check) : [])],
    }
  })
  const ofToday = isRefutedByLog(report) ? 'simulated' : 'wrong today'
  const titles = shown.map((result) => (result === today ? ofToday : `with ${result.mitigation.name}`))
  const isNews = hasLog || (rows.length > 1 && rows.some(({ weight }) => weight > 0))
  return {
    columns: [
      { title: 'client', align: 'left' },
      ...[...titles, ...(hasLog ? ['observed', 'predicted'] : [])].map((title): Column => ({ title, align: 'right' })),
    ],
    cells: isNews ? rows.toSorted((a, b) => b.weight - a.weight).map(({ cells }) => cells) : [],
    legend: hasLog
      ? 'observed: stale reads (a stale value or a 404) in the audit log. predicted: stale reads in the same number of simulated jobs.'
      : '',
  }
}

const formatWrong = (totals: JobTotals): string =>
  wrongShare(totals) === 0 ? `none of ${totals.jobs}` : formatShare(wrongShare(totals))

function formatPredicted({ predicted: { low, high } }: LogCheck): string {
  const [from, to] = [low, high].map((reads) => Math.round(reads).toLocaleString('en-US'))
  if (high < 1) return high === 0 ? 'none' : 'under 1'
  return from === to ? `${to}` : `${from} to ${to}`
}

const countSeen = ({ observed }: LogCheck): number => observed.oldReads + observed.missingReads

const formatLog = (check: LogCheck | undefined): readonly string[] =>
  check === undefined
    ? ['unknown', '']
    : [`${countSeen(check).toLocaleString('en-US')} in ${count(check.observed.jobs, 'job')}`, formatPredicted(check)]

/**
 * The maximum number of clients that the warning about a disagreement with the audit log names. The table of clients
 * lists all of them.
 */
const DOUBTS_NAMED_MAX = 2

/**
 * Returns a warning that says where the user's logs and the simulation disagree, and what to do about it. The warning
 * also mentions lag errors that the real clients retried with success. Returns an empty string if there is nothing to
 * report.
 */
export function describeDoubt(report: ComparisonReport): string {
  // One cause often opens several gaps: a 404 after a write is both a lag error and a stale read. So only the first gap
  // is described, besides a missing log.
  const gaps = listGapsToWarnOf(report)
  const first = gaps.find((gap) => gap !== 'missing-log')
  return [
    gaps.includes('missing-log') ? describeGap('missing-log', report) : '',
    first === undefined ? describeAuditDoubt(report) : describeGap(first, report),
    describeRetried(report),
    describeAccessDoubt(report),
  ]
    .filter((text) => text !== '')
    .join(' ')
}

/** Leaves out the gaps that the conclusion names, and those that today's clients already close. */
function listGapsToWarnOf(report: ComparisonReport): readonly Gap[] {
  const { scenario, results, recommendation } = report
  if (listHarmlessRisks(report).length > 0) return []
  const today = results.find(({ mitigation }) => isBaseline(mitigation))
  const leavesReadsOpen = (result: ComparedMitigation): boolean =>
    listOpenRisks(report, result).some(({ gap }) => gap === 'unsimulated-reads')
  const isConcluded = recommendation?.verdict === 'unconfirmed' && leavesReadsOpen(recommendation.best)
  const isClosed = today !== undefined && !leavesReadsOpen(today)
  return findGaps(scenario, report).filter((gap) => gap !== 'unsimulated-reads' || !(isConcluded || isClosed))
}

const POLLING_DOUBT =
  'The audit log has stale reads that no simulated job depends on. If a client tolerates them, delete its `observed` from the file.'

/** Names a gap, and says how to close or dismiss it. */
function describeGap(gap: Gap, report: ComparisonReport): string {
  const { lagErrorChecks, scenario } = report
  switch (gap) {
    case 'missing-log':
      return `A node's audit log is missing, so reads on standbys are unconfirmed. ${MISSING_LOG_REMEDY}`
    case 'lag-errors': {
      // An unconfirmed conclusion names the reads that may have been fresh, so the warning keeps to the harm.
      const missed = lagErrorChecks.filter(({ isReproduced }) => !isReproduced)
      const harmed = missed.filter((check) => countHarm(check) > 0)
      const named = harmed.length > 0 && report.recommendation?.verdict === 'unconfirmed' ? harmed : missed
      const areOwn = named.every(({ isOwnWrite }) => isOwnWrite)
      const consequence = areOwn ? 'Each followed a write with the same token and address.' : ONLY_ACTIVE_IS_SAFE
      return `${describeUnreproduced(named)} ${consequence} ${describeRemedy(named)}`.trimEnd()
    }
    case 'stale-reads':
      return report.logChecks.some(({ isUnexplained }) => isUnexplained)
        ? describeAuditDoubt(report)
        : `${describeAuditDoubt(report)} ${POLLING_DOUBT}`.trimStart()
    case 'unsimulated-reads': {
      const [read, ...others] = listReadsWithinLag(scenario).map(describeRead)
      const more = others.length === 0 ? '' : `, which has ${others.length} more within the lag`
      return `${read} If the read does not need the change, delete its row from \`unsimulated_reads\`${more}.`
    }
  }
}

/**
 * Says how many lag errors in the audit log were retried with success. A simulated job ends at an error that its client
 * does not retry, but the real program may have a retry loop of its own.
 */
function describeRetried({ lagErrorChecks }: ComparisonReport): string {
  const retried = sumBy(lagErrorChecks, (check) => check.retried ?? 0)
  if (retried === 0) return ''
  const errors = sumBy(lagErrorChecks, (check) => (check.isSilent ? 0 : check.errors))
  return (
    `In the audit log, ${retried} of ${count(errors, 'lag error')} ${retried === 1 ? 'was' : 'were'} retried with success. ` +
    'So a job that fails in the simulation may only be slower in your cluster.'
  )
}

const ONLY_ACTIVE_IS_SAFE = 'So a mitigation counts as safe only if it takes all reads off the standbys.'

/**
 * Returns a warning if the access log has 412s although no simulated job fails without a mitigation. That does not
 * prove the simulation wrong, because the clients may have retried those 412s successfully.
 */
function describeAccessDoubt({ scenario: { observed }, results }: ComparisonReport): string {
  const today = results.find(({ mitigation }) => isBaseline(mitigation))
  if (observed === undefined || today === undefined) return ''
  const { requests, http412 } = observed
  if (http412 === 0 || today.totals.failed > 0) return ''
  return (
    `The access log has a 412 for ${http412.toLocaleString('en-US')} of ${count(requests, 'request')}, but no simulated job fails today. ` +
    'That is consistent only if your clients retry. Otherwise the file lacks their jobs, or its lag is too low.'
  )
}

/** The client preset that the advice suggests, for each dialect, to simulate a client that sends X-Vault-Index. */
const INDEX_PRESETS: Readonly<Record<DialectName, string>> = { vault: 'read-your-writes', openbao: 'bao-forward' }

/** `import` names a client after its role, and may add this suffix, as in `ci-2` or `ci-old`. */
const CLIENT_SUFFIX = /^(?:-old|-unwrap)?(?:-\d+)?$/

/** Returns whether a row of `lag_errors` or `unsimulated_reads`, which names a role, is about a client. */
const concerns = ({ client }: { readonly client: string }, { name }: LogCheck): boolean =>
  name.startsWith(client) && CLIENT_SUFFIX.test(name.slice(client.length))

/**
 * Returns whether the audit log shows that a client reaches standbys. Any row about the client proves that, because
 * `import` writes no rows for the active node's responses.
 */
function usesStandbys(check: LogCheck, scenario: Workload): boolean {
  const { lagErrors = [], unsimulatedReads = [] } = scenario
  const knowsNodes = getSituation(scenario).guessed?.includes('nodes') !== true
  return knowsNodes && [...lagErrors, ...unsimulatedReads].some((row) => concerns(row, check))
}

/** Returns the likely reasons why the audit log has more or fewer stale reads than predicted. */
function explainDifference(differing: readonly LogCheck[], scenario: Workload): string {
  const higher = differing.filter(({ differs }) => differs === 'more')
  const needsActive = differing.some(({ isUnexplained, observed }) => isUnexplained && observed.isOwnWrite !== true)
  const open = listReadsWithinLag(scenario).find((row) => higher.some((check) => concerns(row, check)))
  if (open !== undefined)
    return `The log has ${open.request} after ${open.after}, and this pair is not simulated.${needsActive ? ` ${ONLY_ACTIVE_IS_SAFE}` : ''}`
  if (needsActive)
    return `Either the file lacks a hand-over (one job reads what another has just written), or its lag or stalls are too low. ${ONLY_ACTIVE_IS_SAFE}`
  const probe = '`fourtwelve probe` measures it'
  if (higher.length === differing.length)
    return `Most likely, the lag of your cluster was higher than the one used here: ${probe}.`
  const unharmed = differing.filter((check) => countSeen(check) === 0)
  const routing = unharmed.some((check) => usesStandbys(check, scenario))
    ? ''
    : 'use only the active node (give it `routing: active-only` in the file), or '
  const cause =
    unharmed.length > 0
      ? `The real client may ${routing}send X-Vault-Index (\`mitigation: ${INDEX_PRESETS[scenario.server.dialect]}\`).`
      : 'More real reads may have reached the active node, through `routing`, X-Vault-Index or a standby that forwards.'
  return `${cause} Otherwise the real lag was lower: ${probe}.`
}

function describeAuditDoubt({ logChecks, scenario }: ComparisonReport): string {
  const differing = logChecks
    .filter(({ differs }) => differs !== null)
    .toSorted((a, b) => Number(b.isUnexplained) - Number(a.isUnexplained))
  if (differing.length === 0) return ''
  const facts = differing.slice(0, DOUBTS_NAMED_MAX).map((check) => {
    const [seen, predicted] = [countSeen(check), formatPredicted(check)]
    return `${check.name} had ${seen === 0 ? 'no old or missing read' : count(seen, 'old or missing read')} in ${count(check.observed.jobs, 'job')}, but the simulation predicts ${predicted}`
  })
  const more = differing.length - facts.length
  const advice = explainDifference(differing, scenario)
  return `The audit log disagrees with this prediction: ${facts.join('; ')}${more > 0 ? `. The same goes for ${count(more, 'more client')}` : ''}. ${advice}`
}
