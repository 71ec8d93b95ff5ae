/**
 * Times the user's own program for `bench -- COMMAND`, and turns its runs into the same rows as for a scenario file.
 */

import type { Words } from '@fourtwelve/grader/client-process'
import { decideResult, listFindings, type Finding } from '@fourtwelve/checker'
import { readFileTokens } from '@fourtwelve/protection'
import { dialectOf, getOrCreate } from '@fourtwelve/protocol'
import { count, joinWords, textWidth, UserError } from '@fourtwelve/text'
import { isCompared, type Compared, type Samples } from '@fourtwelve/verdict'
import { PROGRAM_CLIENT, PROGRAM_FORMAT } from '../../baselines/program-format.ts'
import type { Io } from '../../terminal/io.ts'
import { findOrigin } from '../../terminal/origin.ts'
import { startProgressLine } from '../../terminal/output.ts'
import { maskProgram, type ProgramMask } from '../../user-command/mask-program.ts'
import { describeCluster, labelLag, type ClusterFacts } from './measure-row.ts'
import type { BenchDeps, BenchFlags, Outcome } from './outcome.ts'
import { describeSettings, readProgramBaseline } from './program/compare-runs.ts'
import {
  describeIgnoredErrors,
  findCalibration,
  listHarmedJobs,
  sampleJobs,
  summarizeRuns,
  type CountedJob,
} from './program/job-figures.ts'
import { hasLag, planClusters, readsOnStandbys, type ClusterRow } from './program/plan-clusters.ts'
import type { ProgramFlags } from './program/program-options.ts'
import { withRunner, type Job } from './program/run-jobs.ts'
import { formatOutput, writeBenchCommand } from './program/show-program.ts'
import { describeEnding, runInTurns, UnusableProgram } from './program/take-turns.ts'
import { labelRun } from './row-findings.ts'
import { summarizeRows, type MeasuredRow } from './summarize-rows.ts'

type Mask = ProgramMask<ProgramFlags>

const NO_FLAGS = { set: [], seed: null, mitigation: null }
const UNTESTED =
  'No request reached a standby that was behind, so the default lag has tested nothing. State the lag that the command must survive, as in --lags 2s.'

export async function benchProgram(
  words: Words,
  flags: BenchFlags & ProgramFlags,
  { onStage, onRows }: BenchDeps,
  io: Io,
): Promise<Outcome> {
  const plan = planClusters(flags, io)
  const { reference, groups } = plan
  const planned = [reference, ...groups.flat()]
  const baseline = await readProgramBaseline(flags, planned.map(describeRow), io)
  const origin = findOrigin(null, true)
  const behindStatus = dialectOf(reference.served.config).behind.status
  const secrets = { given: reference.served.given, variables: {}, env: io.env, fileTokens: readFileTokens(io.env) }
  const createMask = (): Mask => maskProgram(words, flags, secrets)
  const runs = new Map<ClusterRow, CountedJob[]>()
  let failure: { readonly where: string; readonly job: Job } | undefined
  let unusable: Finding | undefined

  const measure = (row: ClusterRow, mask: Mask): Measurement => {
    const jobs = runs.get(row) ?? []
    const sample = sampleJobs(jobs)
    const ignored = describeIgnoredErrors(jobs, behindStatus)
    const remark = ignored === null ? null : mask.text(ignored)
    const isChecked = flags.check === true && (row !== reference || plan.isReferenceAsked)
    const hasMissedLag = hasLag(row) && !jobs.some(({ hasMetLag }) => hasMetLag)
    // If no request has reached a lagging standby, `--check` passes only if the user has chosen the lag. With the
    // default lag, the program counts as untested.
    const isUntested = isChecked && hasMissedLag && plan.isLagDefault && readsOnStandbys(row)
    const harm = [
      ...listHarmedJobs(jobs),
      ...listFindings('ignored-error', 'inconclusive', remark),
      ...listFindings('lag-not-met', 'inconclusive', isUntested ? UNTESTED : null),
    ]
    const measured = {
      ...describeRow(row),
      ...summarizeRuns(jobs, sample),
      check: isChecked ? decideResult(harm) : undefined,
      sample,
      calibrationMs: findCalibration(jobs),
      simulated: null,
      samples: new Map([null, PROGRAM_CLIENT].map((client) => [client, sample])),
      flags: NO_FLAGS,
    }
    const compared = baseline?.compare(measured, origin, describeSettings(mask.program, flags, reference))
    return { row: measured, compared, remark, hasMissedLag: hasMissedLag && !isUntested }
  }

  const summarize = (): Outcome => {
    const mask = createMask()
    const all = planned.filter((row) => runs.has(row)).map((row) => measure(row, mask))
    const rows = all.map(({ row }) => row)
    const outcome = summarizeRows(
      {
        jobs: { name: mask.program, isProgram: true, behindStatus, rows },
        origin,
        comparisons: new Map<Samples, Compared>(
          all.flatMap(({ row, compared }) => (compared === undefined ? [] : [[row.samples, compared]])),
        ),
        findings: [
          ...plan.findings,
          ...(baseline?.findings ?? []),
          ...(unusable === undefined ? [] : [unusable]),
          ...listMissedLags(all),
          ...listPollingRows(runs),
        ],
        remarks: all.flatMap(({ row, remark }) =>
          listFindings('ignored-error', 'warning', remark && `${labelRun(row, rows)}: ${remark}`),
        ),
        notApplicable: plan.notApplicable,
        command: writeBenchCommand(mask),
        hints: [],
      },
      flags,
      io,
    )
    const settings = describeSettings(mask.program, flags, reference)
    return {
      ...outcome,
      whyInvalid: unusable?.text,
      saved: { program_format: PROGRAM_FORMAT, workload: mask.program, settings },
      ...(failure !== undefined && { output: formatFailure(failure.where, failure.job, mask) }),
    }
  }
  const formatFailure = (where: string, job: Job, mask: Mask): readonly string[] => {
    const lines = formatOutput(mask.output(job.output), textWidth(io.stdout), flags.verbose === true)
    const ending = `${where} ${describeEnding(job, flags.timeout)}`
    return lines.length === 0 ? [`${ending}, without output.`] : [`${ending}. Its last output:`, ...lines]
  }

  const announce = (stage: number, detail: string): void => onStage(`${stage} of ${groups.length + 1}, ${detail}`)
  announce(1, flags.setup === undefined ? 'a run without lag' : 'the setup and a run without lag')
  const signal = io.watchSignals?.() ?? new AbortController().signal
  const onSetup = (variables: object): void => void Object.assign(secrets.variables, variables)
  try {
    await withRunner({ words, flags, plan, io: clearProgressFirst(io), signal, onSetup }, (runner) =>
      runInTurns(runner, {
        plan,
        flags,
        now: io.now,
        onStage(at, detail) {
          const [first = reference] = groups[at] ?? []
          announce(at + 2, `${detail} at a lag of ${labelLag(first.served)}`)
        },
        onJob(row, job, calibrationMs) {
          const { output: _, ...counted } = job
          getOrCreate(runs, row, () => []).push({ ...counted, calibrationMs })
          if (job.code !== 0) failure ??= { where: `A run of ${row.name} at ${labelLag(row.served)}`, job }
          onRows(summarize)
        },
        listUndecided: (rows) => listUndecided(rows, (row) => measure(row, createMask()).compared),
      }),
    )
  } catch (error) {
    if (error instanceof UserError) throw new UserError(createMask().error(error.message))
    if (!(error instanceof UnusableProgram)) throw error
    // The rows are dropped, because their failures could be mistaken for an effect of lag.
    runs.clear()
    unusable = { code: error.code, severity: 'inconclusive', text: createMask().text(error.message) }
    failure = error.job.code === 0 ? undefined : { where: 'A run without lag', job: error.job }
  }
  return summarize()
}

interface Measurement {
  readonly row: MeasuredRow
  readonly compared: Compared | undefined
  readonly remark: string | null
  /**
   * Whether the row has a lag, but no request has reached a standby that was behind, and `--check` has not reported
   * that.
   */
  readonly hasMissedLag: boolean
}

/** Explains why the column `stale` leaves out the jobs that have polled until they saw their write. */
function listPollingRows(runs: ReadonlyMap<ClusterRow, readonly CountedJob[]>): readonly Finding[] {
  const names = [...runs].flatMap(([{ name }, jobs]) =>
    jobs.some(({ hasReadStale, isStale }) => hasReadStale && !isStale) ? name : [],
  )
  const text = `Jobs of ${joinWords([...new Set(names)])} read a stale value, and repeated that read. They do not count as stale, but their times include the wait.`
  return listFindings('repeated-stale-read', 'note', names.length === 0 ? null : text)
}

const describeRow = ({ name, served }: ClusterRow): ClusterFacts & { readonly name: string } => ({
  name,
  ...describeCluster(served),
})

/**
 * Lists a note for each lag at which no request has reached a standby that was behind. Only the row `none` gets the
 * note, because the mitigations are meant to avoid the lag.
 */
const listMissedLags = (all: readonly Measurement[]): readonly Finding[] =>
  listFindings(
    'lag-not-met',
    'note',
    all.flatMap(({ row, hasMissedLag }) =>
      hasMissedLag && row.name === 'none'
        ? `At a lag of ${row.lagLabel} with ${count(row.standbys, 'standby')}, no request reached one that was behind. If the command outlasts that lag, raise --lags.`
        : [],
    ),
  )

/**
 * Lists the rows whose comparison with the baseline needs more runs. The list is empty once any figure is worse,
 * because further runs cannot change the verdict.
 */
function listUndecided(
  rows: readonly ClusterRow[],
  compare: (row: ClusterRow) => Compared | undefined,
): readonly ClusterRow[] {
  const outcomes = rows.map((row) => {
    const comparison = compare(row)?.comparison
    return isCompared(comparison) ? comparison.changes.map(({ outcome }) => outcome) : []
  })
  return outcomes.flat().includes('worse') ? [] : rows.filter((_, at) => outcomes[at]?.includes('undecided'))
}

/** Returns an Io whose messages replace the progress line, instead of continuing it. */
const clearProgressFirst = (io: Io): Io => ({
  ...io,
  stderr: {
    ...io.stderr,
    write(text) {
      startProgressLine(io).update(() => '')
      io.stderr.write(text)
    },
  },
})
