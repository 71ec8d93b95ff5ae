/** The advice of a comparison in sentences, for the terminal, Markdown, JSON and the page. */

import {
  activeShare,
  BUSY_MAX,
  estimateBusy,
  failedShare,
  findHighLag,
  findMainError,
  findObstacle,
  getStatedLag,
  isBaseline,
  jobTime,
  listParts,
  oldValueShare,
  TIME_PERCENT,
  writeCode,
  type ComparedMitigation,
  type Recommendation,
  type Snippet,
  type Workload,
} from '@fourtwelve/comparison'
import { dialectOf, formatDuration, linkEnds, MICROS_PER_MS, seconds, type Micros } from '@fourtwelve/protocol'
import { describeWholeLag, type ComparisonReport } from './comparison-report.ts'
import { formatJobTime, percent } from './comparison-rows.ts'
import { leavesReadsToStandbys, listOpenBaoWarnings } from './openbao-warnings.ts'
import { count } from './text.ts'

export interface Advice {
  /** The answer in a few words. */
  readonly headline: string
  /** What to do, and what comes of it. */
  readonly text: string
  readonly code: readonly Snippet[]
  /** What it costs and what it does not cover. Empty without a recommendation. */
  readonly price: string
  readonly warnings: readonly string[]
}

export function writeAdvice(report: ComparisonReport): Advice {
  const { scenario, recommendation } = report
  if (recommendation === null)
    return { headline: 'No recommendation', text: explainRefusal(report), code: [], price: '', warnings: [] }
  const { best, verdict } = recommendation
  const { mitigation } = best
  const lag = `At a lag of ${describeWholeLag(scenario)}`
  const isStuck = isBaseline(mitigation) && verdict !== 'safe'
  const headline =
    verdict === 'safe'
      ? 'Recommended'
      : verdict === 'no-margin'
        ? 'Holds without a margin'
        : 'Not enough, but the best here'
  return {
    headline: isStuck
      ? `Not safe as it is${report.results.length > 1 ? ', and nothing here helps' : ''}`
      : `${headline}: ${isBaseline(mitigation) ? 'no change' : mitigation.name}`,
    text: [
      isStuck ? `${lag},` : `${lag}: ${mitigation.changes.map(({ phrase }) => phrase).join('; ')}. Then`,
      `${describeOutcome(best)}.`,
      ...describeLimit(recommendation, scenario),
    ].join(' '),
    code: writeCode(mitigation, scenario),
    price: describePrice(report, recommendation),
    warnings: listWarnings(report, recommendation),
  }
}

function explainRefusal({ failsWithoutLag: totals }: ComparisonReport): string {
  if (totals === null)
    return 'Each of these mitigations needs a part that must not change. Widen --can-change, or remove --only.'
  const cause =
    totals.unsupported.length > 0
      ? `They need ${totals.unsupported.join(', ')}, which is not simulated.`
      : `Most get ${findMainError(totals)}.`
  return `${totals.failed} of ${count(totals.jobs, 'job')} fail without lag, too. ${cause} Correct the workload first: \`run --verbose\` shows each request.`
}

function describeOutcome({ totals }: ComparedMitigation): string {
  const [failed, old] = [percent(failedShare(totals)), percent(oldValueShare(totals))]
  const time = jobTime(totals, TIME_PERCENT)
  const done = time === null ? '' : `, and ${TIME_PERCENT} of 100 are done in ${formatJobTime(time / MICROS_PER_MS)}`
  const none = `none of ${count(totals.jobs, 'job')} fails`
  if (totals.failed > 0)
    return `${failed} of the jobs fail${totals.oldValue === 0 ? '' : `, ${old} read an old value`}${done}`
  return totals.oldValue === 0 ? `${none} or reads an old value${done}` : `${none}, but ${old} read an old value${done}`
}

function describeLimit({ best: { limit, totals }, verdict }: Recommendation, { server }: Workload): readonly string[] {
  if (limit === null)
    return Object.keys(totals.rejections).length === 0
      ? []
      : [`Apart from any ${dialectOf(server).behind.status}, the most frequent error is ${findMainError(totals)}.`]
  const subject = totals.oldValue > 0 ? 'Jobs succeed' : 'Jobs stay right'
  if (limit === 'any') return [`${subject} at any lag.`]
  const lag = formatDuration(limit)
  return [
    verdict === 'by-luck'
      ? `But an unlucky job may go wrong above a lag of ${lag}.`
      : `${subject} up to a lag of ${lag}.`,
  ]
}

/** True of all mitigations that leave reads to standbys. No workload of one job shows it. */
const NOT_COVERED =
  'A standby that lags still misses what others wrote, accepts revoked tokens and applies old policies.'

function describePrice({ scenario }: ComparisonReport, { best, whenBusy }: Recommendation): string {
  const usesStandbys =
    activeShare(best.totals) < 1 ||
    leavesReadsToStandbys(best.mitigation, scenario) ||
    best.mitigation.name.includes('new-token-forwarding')
  return [
    ...best.mitigation.changes.map(({ price }) => price(scenario)),
    `The active node is ${percent(estimateBusy(best, scenario))} busy${whenBusy === null ? '' : `; above ${percent(BUSY_MAX)}, take ${whenBusy.mitigation.name}`}.`,
    usesStandbys ? NOT_COVERED : '',
  ]
    .filter((sentence) => sentence !== '')
    .join(' ')
}

function listWarnings(
  { scenario, failsFromFaults }: ComparisonReport,
  { best, verdict, outOfReach }: Recommendation,
): readonly string[] {
  const isFragile = isBaseline(best.mitigation) && verdict === 'safe' && best.limit !== 'any'
  const losesSecretIds = Object.keys(best.totals.rejections).some((error) => /invalid role or secret id/i.test(error))
  const busy = estimateBusy(best, scenario)
  const obstacle = findObstacle(best.mitigation, scenario)
  return [
    obstacle === null ? '' : `You may not be able to follow this: ${obstacle}.`,
    failsFromFaults === undefined || best.totals.failed === 0
      ? ''
      : `Without the usual lag, the faults of the file alone fail ${percent(failedShare(failsFromFaults))} of today's jobs.`,
    isFragile ? 'If your jobs do fail now and then, your standbys stall: describe that with --stalls 5s/1h.' : '',
    losesSecretIds
      ? 'Do not retry the 400 for a new secret ID: five failures lock the role. Send its X-Vault-Index instead.'
      : '',
    busy > 1
      ? 'The active node is overloaded, so jobs will take longer than shown, or time out. Give it more cores or less work.'
      : '',
    busy > BUSY_MAX && busy <= 1
      ? `The active node is above ${percent(BUSY_MAX)}, so mitigations that send it every request came last.`
      : '',
    outOfReach === null
      ? ''
      : `${outOfReach.mitigation.name} would be safe, with a change of the ${listParts(outOfReach.mitigation).join(' and the ')}.`,
    ...listOpenBaoWarnings(scenario, best.mitigation),
    needsRepair(scenario)
      ? 'A lag of seconds means that the cluster needs repair: check the disks, CPU and network of the standbys.'
      : '',
  ].filter((warning) => warning !== '')
}

const UNHEALTHY_LAG: Micros = seconds(1)
const MOST_OF_THE_TIME = 0.99

/** Links between clusters do not count, because distance alone can explain their lag. */
function needsRepair(workload: Workload): boolean {
  const { default: usual, links } = getStatedLag(workload)
  const toStandbys = links.filter(({ link }) =>
    workload.topology.every(({ name }) => `${name}` !== `${linkEnds(link)[1]}`),
  )
  return [usual, ...toStandbys.map(({ lag }) => lag)].some(
    (model) => findHighLag(model, MOST_OF_THE_TIME) >= UNHEALTHY_LAG,
  )
}

/** Lists the baseline, the recommendation and a few alternatives, the least important last. */
export const listMainResults = ({ results, recommendation }: ComparisonReport): readonly ComparedMitigation[] =>
  recommendation?.main ?? results.filter(({ mitigation }) => isBaseline(mitigation))
