/** What a comparison means for each client of the user's file: today, with the recommendation, and in the log. */

import { isBaseline, selectClients, wrongShare, type JobTotals, type LogCheck } from '@fourtwelve/comparison'
import type { DialectName } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import type { Column } from '@fourtwelve/text/table'
import type { ComparisonReport } from './comparison-report.ts'
import { labelClient, percent } from './comparison-rows.ts'
import { describeLikely, describeUnreproduced } from './lag-errors.ts'

export interface OwnClientTable {
  readonly columns: readonly Column[]
  /** The clients that go wrong come first. There are none if the table would only repeat the totals. */
  readonly cells: readonly (readonly string[])[]
  readonly legend: string
}

/** Tells whether the audit log refutes the simulated figures for today, so that they must not be labeled as today's. */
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
  wrongShare(totals) === 0 ? `none of ${totals.jobs}` : percent(wrongShare(totals))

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

/** The table names all of them. */
const DOUBTS_NAMED_MAX = 2

/** Says where the log and the prediction disagree, and what to do about it. It is empty if they agree. */
export function describeDoubt(report: ComparisonReport): string {
  const unreproduced = describeUnreproduced(report.lagErrorChecks)
  // A 404 after a write is both a stale read and a lag error, and the consequence is the same.
  const ofAuditLog = unreproduced === '' ? describeAuditDoubt(report) : `${unreproduced} ${ONLY_ACTIVE_IS_SAFE}`
  return [ofAuditLog, describeLikely(report.lagErrorChecks), describeRetried(report), describeAccessDoubt(report)]
    .filter((text) => text !== '')
    .join(' ')
}

/**
 * Says how many lag errors in the audit log were retried with success. A simulated job ends at an error that its client
 * does not retry, but the real program may have a retry loop of its own.
 */
function describeRetried({ lagErrorChecks }: ComparisonReport): string {
  const retried = lagErrorChecks.reduce((sum, check) => sum + (check.retried ?? 0), 0)
  if (retried === 0) return ''
  const errors = lagErrorChecks.reduce((sum, check) => sum + (check.isSilent ? 0 : check.errors), 0)
  return (
    `In the audit log, ${retried} of ${count(errors, 'lag error')} ${retried === 1 ? 'was' : 'were'} retried with success. ` +
    'So a job that fails in the simulation may only be slower in your cluster.'
  )
}

const ONLY_ACTIVE_IS_SAFE = 'So a mitigation counts as safe only if it takes all reads off the standbys.'

/** A 412 that a client retries fails no job, so the log cannot refute the prediction, only question it. */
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

/** A client with one of these presets sends X-Vault-Index. */
const INDEX_PRESETS: Readonly<Record<DialectName, string>> = { vault: 'read-your-writes', openbao: 'bao-forward' }

/** Names the causes of a difference that does not point to a missing dependency between jobs. */
function explainDifference(differing: readonly LogCheck[], dialect: DialectName): string {
  const probe = '`fourtwelve probe` measures it'
  if (differing.every(({ differs }) => differs === 'more'))
    return `Most likely, the lag of your cluster was higher than the one used here: ${probe}.`
  const cause = differing.some((check) => countSeen(check) === 0)
    ? 'The real client may use only the active node (give it `routing: active-only` in the file), or send ' +
      `X-Vault-Index (\`mitigation: ${INDEX_PRESETS[dialect]}\`).`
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
  const advice = differing.some(({ isUnexplained }) => isUnexplained)
    ? `Either the file lacks a hand-over (one job reads what another has just written), or its lag or stalls are too low. ${ONLY_ACTIVE_IS_SAFE}`
    : explainDifference(differing, scenario.server.dialect)
  return `The audit log disagrees with this prediction: ${facts.join('; ')}${more > 0 ? `. The same goes for ${count(more, 'more client')}` : ''}. ${advice}`
}
