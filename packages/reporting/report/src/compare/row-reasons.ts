/** Says why a row of the table has no tick, if its shares of failed and stale jobs do not explain that. */

import {
  findNeededLimit,
  findUnforwardedWrite,
  findWorstLag,
  isBaseline,
  isOverloaded,
  judge,
  SCHEDULES_MAX,
  type ComparedMitigation,
  type Weakness,
  type Workload,
} from '@fourtwelve/comparison'
import { joinWords } from '@fourtwelve/text'
import { formatDuration, MICROS_PER_MS, milliseconds, isSuccessStatus } from '@fourtwelve/protocol'
import { MAX_LAG } from '@fourtwelve/runtime-contract'
import { fuzzCommand, reproCommand } from '../repro-command.ts'
import type { ComparisonReport } from './comparison-report.ts'

/** `reason` stands alone below the table, and `condition` says within a sentence when a job can fail. */
const WEAKNESSES: Readonly<Record<Weakness, { readonly reason: string; readonly condition: string }>> = {
  timing: { reason: 'with bad luck, a job can fail or read a stale value', condition: 'with unlucky timing' },
  'step-down': { reason: 'open connections stay on a former active node', condition: 'after a step-down' },
  'first-login': {
    reason: "a standby can lack what a user's first login stores",
    condition: "after a user's first login",
  },
  'secondary-login': {
    reason: "a secondary can lack the entity that a user's first login stores in the primary",
    condition: "after a user's first login in a secondary",
  },
  'shared-data': { reason: "a standby can lack another job's write", condition: "after another job's write" },
  outage: { reason: 'an outage in the file can fail a job', condition: 'during an outage in the file' },
  'own-jobs': {
    reason: "the file's jobs can fail or read a stale value when they run together",
    condition: "among the file's other jobs",
  },
  overlap: {
    reason: 'a job can last until the next one starts, and the two can conflict',
    condition: 'if it lasts until the next one starts',
  },
  run: {
    reason: 'a job fails or reads a stale value in `run --mitigation`',
    condition: 'in `run --mitigation`',
  },
  'write-peak': {
    reason: 'a peak of writes can remove the version that a job reads (raise max_versions)',
    condition: 'during a peak of writes (raise max_versions)',
  },
}

const DOUBTS = {
  'shared-data': "another job's write may still fail a job",
  outage: 'lag and an outage together may still fail a job',
  expiry: 'a token may expire before its job ends',
  preflight: 'a standby may answer the request for the KV version with a 403, which is not retried',
  'write-peak': WEAKNESSES['write-peak'].reason,
  storage: 'Consul is simulated in place of your storage, whose standbys may behave differently',
  'too-many-schedules': `the jobs have over ${SCHEDULES_MAX} schedules to test (use fewer requests or faults)`,
} as const

/** Returns why the row's limit is unknown. */
export const explainUnknownLimit = ({ doubt = 'shared-data' }: ComparedMitigation): string =>
  typeof doubt === 'string' ? DOUBTS[doubt] : `\`${doubt.key}\` ${doubt.use}, which the search does not cover`

/** Returns a sentence with the command that tests a row whose limit is unknown, or an empty text if `fuzz` cannot. */
export function suggestFuzzing(
  { doubt = 'shared-data', mitigation }: ComparedMitigation,
  report: ComparisonReport,
): string {
  if (typeof doubt !== 'object' && doubt !== 'shared-data') return ''
  const { scenario, workload: file, settings: set = [] } = report
  if (scenario.isBuiltIn === true) return ' To test it with `fuzz`, write your jobs into a scenario file.'
  const subject = { file, set, mitigation: isBaseline(mitigation) ? undefined : mitigation.name }
  // For a recurring fault, suggest `run` instead of `fuzz`, because only `run` makes the fault coincide with a job.
  const isOfFault = typeof doubt === 'object' && ['do', 'seed', 'target'].includes(doubt.key)
  if (isOfFault && scenario.faults.some(({ kind }) => kind === 'repeated'))
    return ` Test it with \`${reproCommand({ ...subject, seed: scenario.seed })}\`.`
  const command = fuzzCommand(subject)
  const worst = milliseconds(Math.ceil(Math.min(MAX_LAG, findWorstLag(scenario)) / MICROS_PER_MS))
  return ` Test it up to your worst lag with \`${command} --lag 0s..${formatDuration(worst)}\`.`
}

/** Returns the words that say when a job fails above the row's limit, such as `with unlucky timing`. */
export const describeCondition = ({ weakness = 'timing' }: ComparedMitigation): string => WEAKNESSES[weakness].condition

/** Returns what goes wrong above the row's limit. */
export const explainLimit = ({ weakness = 'timing' }: ComparedMitigation): string => WEAKNESSES[weakness].reason

function explainUnforwardedWrite({ totals }: ComparedMitigation, workload: Workload): string | null {
  const write = findUnforwardedWrite(totals, workload)
  if (write === null) return null
  const node = workload.topology.length === 1 ? 'standby' : 'node'
  const tries = `a lagging ${node} tries ${write.request} on its own data`
  return isSuccessStatus(write.status)
    ? `${tries}, returns ${write.status}, and changes nothing (counted as stale)`
    : `${tries}, and returns ${write.status} instead of forwarding it`
}

function findReason(result: ComparedMitigation, workload: Workload): string | null {
  const verdict = judge(result, workload)
  if (verdict === 'not-enough') return explainUnforwardedWrite(result, workload)
  if (verdict === 'by-luck') return explainLimit(result)
  return verdict === 'unconfirmed' && result.isLimitUnknown === true ? explainUnknownLimit(result) : null
}

/** Returns one sentence for each reason, which names all rows that have it. */
export function listRowReasons(shown: readonly ComparedMitigation[], report: ComparisonReport): readonly string[] {
  const groups = new Map<string, [ComparedMitigation, ...ComparedMitigation[]]>()
  for (const result of shown) {
    const reason = findReason(result, report.scenario)
    const group = reason === null ? undefined : groups.get(reason)
    if (reason !== null) groups.set(reason, group === undefined ? [result] : [...group, result])
  }
  return Array.from(groups, ([reason, rows]) => {
    const remedy = reason === explainUnknownLimit(rows[0]) ? suggestFuzzing(rows[0], report) : ''
    return `${joinWords(rows.map(({ mitigation }) => mitigation.name))}: ${reason}.${remedy}`
  })
}

/** Returns the legend for the rows that are marked with `?`, or an empty text if there are none. */
export function explainQuestionMarks(shown: readonly ComparedMitigation[], workload: Workload): string {
  const marginal = shown.filter((result) => judge(result, workload) === 'no-margin')
  const tight = marginal.filter((result) => !isOverloaded(result, workload))
  const change = tight.find(({ mitigation }) => !isBaseline(mitigation))
  const needed =
    change === undefined
      ? ''
      : `: a change must be safe above ${formatDuration(findNeededLimit(change.mitigation, workload))}`
  const meanings = [
    ...(marginal.length > tight.length ? ['overloads a node'] : []),
    ...(shown.some((result) => judge(result, workload) === 'unconfirmed') ? ['is not confirmed to be safe'] : []),
    ...(tight.length > 0 ? [`has no margin${needed}`] : []),
  ]
  return meanings.length === 0 ? '' : `(? = works here, but ${meanings.join(', or ')})`
}
