/** Turns the harm to an unlucky job into findings, which describe the job's requests and the lag. */

import { listFindings, type Finding } from '@fourtwelve/checker'
import { clusterOf, formatDuration, linkId, micros, nodeId, type CallRecord } from '@fourtwelve/protocol'
import { lagOfLink } from '@fourtwelve/runtime-contract'
import { describeOutcome, findHighestTried, type Scenario } from '@fourtwelve/scenario'
import { joinWords } from '@fourtwelve/text'
import { describeCause } from './causes.ts'
import { ALLOW_JOBS } from './harm.ts'
import type { MeasuredRun } from './run-report.ts'
import { tryUnluckyJobs, type UnluckyHarm } from './unlucky/try-plans.ts'

export const UNLUCKY_JOBS = 'unlucky jobs'

const INCOMPLETE = 'The repeats could not try all routes of the jobs.'

export const listUnluckyFindings = ({
  scenario,
  unlucky,
}: Pick<MeasuredRun, 'scenario' | 'unlucky'>): readonly Finding[] =>
  unlucky?.harm == null
    ? listFindings('not-checked', 'note', unlucky?.isComplete === false ? INCOMPLETE : null)
    : listFindings('harm-in-repeat', 'threshold-missed', describeHarm(scenario, unlucky.harm))

/** Judges the unlucky jobs of a file that is too large to run as a whole. */
export const judgeUnluckyJobs = (scenario: Scenario): readonly Finding[] =>
  listUnluckyFindings({ scenario, unlucky: tryUnluckyJobs(scenario, null, 0) })

function describeHarm(scenario: Scenario, harm: UnluckyHarm): string {
  const { job, thresholds, cause } = harm
  const expected = joinWords(thresholds.map(({ text }) => text))
  const start = 'This run was lucky. In a repeat'
  if (job.outcome === 'right') return `${start}, a job of ${job.client} on ${listNodes(harm)} missed ${expected}.`
  const call = listCalls(harm).findLast(({ op }) => op === job.wrongOperation)
  const where = call === undefined ? `on ${listNodes(harm)}` : `on ${call.node}${describeLag(scenario, harm, call)}`
  return [
    `${start}, a job of ${job.client} ${describeOutcome(job)} ${where}.`,
    ...describeCause(job.outcome === 'failed' ? cause : 'stale'),
    thresholds.length === 0 ? ALLOW_JOBS : `The file expects ${expected}.`,
  ].join(' ')
}

const listCalls = ({ records }: UnluckyHarm): readonly CallRecord[] =>
  records.filter((record) => record.kind === 'call')

const listNodes = (harm: UnluckyHarm): string => joinWords([...new Set(listCalls(harm).map(({ node }) => node))])

/**
 * Describes the lag at which the job ran. The text is empty for several clusters, where more than one link can matter.
 */
function describeLag({ topology }: Scenario, { lag }: UnluckyHarm, { node }: CallRecord): string {
  const active = nodeId(0, clusterOf(node))
  if (topology.length > 1 || node === active) return ''
  const model = lagOfLink(lag, linkId(active, node))
  const spike = model.kind === 'sampled' ? model.spikes?.add : undefined
  const during = spike === undefined ? '' : ` and a spike of ${formatDuration(micros(spike))}`
  return `, at a lag of ${formatDuration(findHighestTried(model))}${during}`
}
