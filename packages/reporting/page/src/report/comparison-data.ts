/** The report of `compare` and `sweep`: mitigations side by side. */

import type { Snippet, Workload } from '@fourtwelve/comparison'
import type { Scenario } from '@fourtwelve/scenario'
import { ticks } from 'd3-array'
import type { ZoneKinds } from '../loom/marks.ts'
import type { ClientTableProps } from '../frame/client-table.tsx'
import type { HandleLag } from '../lag/handle-lag.ts'
import { countOutdated, type WrongJobs } from '../frame/fates.ts'
import type { Limit, SweepData } from '../lag/sweep-data.ts'
import { fitJob, measureLag, type JobWindow } from '../loom/fit-window.ts'
import { cutRecording, isSameJob, type JobName, type Recording } from '../recording/recording.ts'
import { isWrong } from '../recording/worst-job.ts'
import type { PageAdvice } from '../simulator/advise.ts'

export interface ComparisonData {
  readonly view: 'comparison'
  /** `compare job` */
  readonly title: string
  readonly seed: number
  /** What was compared. */
  readonly workload: string
  /** Null in a sweep. */
  readonly advice: PageAdvice | null
  /** What well-known clients would do with these jobs. Null in a sweep. */
  readonly clients: ClientTableProps | null
  /** Names the baseline, the recommendation and a few alternatives. The other rows are folded. Empty in a sweep. */
  readonly main: readonly string[]
  /** Says which mitigations could not be played, or cannot be followed. */
  readonly exclusions: readonly string[]
  readonly rows: readonly ComparedRow[]
  readonly hasHandOver: boolean
  /** What the curves are over. Null without curves. */
  readonly range: Range | null
  /** Repeats it. */
  readonly command: string
  /** Null in a sweep, which has several. */
  readonly lag: HandleLag | null
  /** To compare at other lags in the page. Null in a sweep, and for a live cluster. */
  readonly again: ComparedAgain | null
  /** Those of the points of a sweep. Empty after `merge` of a result without `--shard`, which has figures only. */
  readonly scenarios: readonly Scenario[]
}

export interface ComparedAgain {
  readonly scenario: Workload
  /** Repeats it at another lag, which follows. */
  readonly command: string
  /** What is known of other lags, by mitigation. */
  readonly sweep: SweepData['answers']
}

export interface Range {
  readonly from: number
  readonly to: number
  /** `lag` */
  readonly name: string
  /** Labels of its axis. */
  readonly ticks: readonly { readonly at: number; readonly text: string }[]
}

const TICKS = 5

/** The values of a short list. Those of a range are where its curves change: then round ones. */
export function ticksOf(values: readonly number[]): readonly number[] {
  const listed = [...new Set(values)]
  return listed.length <= TICKS ? listed : ticks(Math.min(...listed), Math.max(...listed), TICKS - 1)
}

/** With shares of all jobs, from 0 to 1. */
export interface RowFigures extends WrongJobs {
  /** Until 95 of 100 jobs are done, in milliseconds. Null: never. */
  readonly time: number | null
  readonly jobs: number
  /** Null if a saved sweep lacks the figure. */
  readonly busy: number | null
  /** The share of its time that the busiest standby is busy, in the runs of the command. */
  readonly standbyBusy?: number | undefined
}

export interface ComparedRow extends RowFigures {
  readonly mitigation: string
  /** What to do; in a sweep, from where on jobs fail. */
  readonly phrase: string
  /** The line to change. */
  readonly change: string
  readonly code: readonly Snippet[]
  readonly price: string
  /** The counts that are 0 stay so up to this lag. */
  readonly limit: Limit
  /** One and the same job in every row. Null in a sweep, and in a folded row. */
  readonly picture: RowPicture | null
  readonly curve: readonly CurvePoint[]
  /** The parts of a sweep's range in which a node is full. */
  readonly fullSpans?: readonly Pick<Range, 'from' | 'to'>[]
}

export interface RowPicture {
  /** It has only the job that is drawn. */
  readonly recording: Recording
  readonly window: JobWindow
  readonly zones: ZoneKinds
}

export interface CurvePoint extends WrongJobs {
  /** Between the ends of the range. */
  readonly at: number
  /** `3.5s` */
  readonly text: string
  /** Null without scenarios. */
  readonly run: PointRun | null
}

/** The first run of a point. */
export interface PointRun {
  /** An index of `scenarios`. */
  readonly scenario: number
  /** In milliseconds. Absent: as in the scenario. */
  readonly lag?: number | undefined
  readonly mitigation: string
  /** Repeats it. */
  readonly command: string
}

/** In milliseconds, at the usual lags. */
const PICTURE_LENGTH = 7_200
/** A pixel is a 400th of the picture, and much finer times would take much of the file. */
const WHOLE_MS_FROM = 1_000

/** Null: the run has no such job. */
export function drawJob(
  recording: Recording,
  job: JobName | undefined,
  zones: ZoneKinds,
  stated: number,
): RowPicture | null {
  const drawn = recording.jobs.find((one) => isSameJob(one, job))
  if (drawn === undefined) return null
  const lag = measureLag(recording, stated)
  const window = fitJob(recording, drawn, lag, PICTURE_LENGTH)
  const { begin, length } = window
  // An entry of this long ago can still be on its way at the left edge.
  const cut = cutRecording(recording, drawn, begin - length / 20 - 2 * lag, begin + length + 2 * lag)
  const round = (time: number): number => (length < WHOLE_MS_FROM ? time : Math.floor(time))
  const written = cut.written.filter((time) => time <= begin + length).map(round)
  const applied = Object.fromEntries(
    Object.entries(cut.applied).map(([node, list = []]) => [
      node,
      list
        .filter((_, at) => (list[at - 1]?.[1] ?? 0) < cut.firstIndex + written.length)
        .map(([time, through]) => [round(time), through] as const),
    ]),
  )
  return { recording: { ...cut, written, applied, jobs: [drawn] }, window, zones }
}

export type Group = 'right' | 'full' | 'old' | 'failed'

export function groupOf(figures: RowFigures): Group {
  if (figures.failed > 0) return 'failed'
  if (countOutdated(figures) > 0) return 'old'
  return Math.max(figures.busy ?? 0, figures.standbyBusy ?? 0) > 1 ? 'full' : 'right'
}

/** For a job that went wrong, a report searches at most so many of the runs that its figures add up. */
export const RUNS_SEARCHED_MAX = 20

/** Tells whether the figures of several runs have failed jobs, or else other wrong ones, and this run has none. */
export const lacksProblem = ({ jobs }: Recording, figures: WrongJobs): boolean =>
  figures.failed > 0
    ? jobs.every(({ outcome }) => outcome !== 'failed')
    : countOutdated(figures) > 0 && !jobs.some(isWrong)
