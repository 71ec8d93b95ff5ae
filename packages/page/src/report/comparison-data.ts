/** The report of `compare` and `sweep`: mitigations side by side. */

import type { Snippet, Workload } from '@fourtwelve/comparison'
import type { Scenario } from '@fourtwelve/scenario'
import { scaleLinear } from 'd3-scale'
import type { ZoneKinds } from '../loom/marks.ts'
import type { Limit, SweepData } from '../lag/sweep-data.ts'
import { cutRecording, type Recording } from '../recording/recording.ts'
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
  /** What the result means for the user's own clients, and a table of known ones. Null in a sweep. */
  readonly clients: ComparedClients | null
  /** Names the baseline, the recommendation and a few alternatives. The other rows are folded. Empty in a sweep. */
  readonly main: readonly string[]
  /** Says which mitigations could not be played, or cannot be followed. */
  readonly exclusions: readonly string[]
  readonly rows: readonly ComparedRow[]
  /** What the curves are over. Null without curves. */
  readonly range: Range | null
  /** Repeats it. */
  readonly command: string
  /** Null in a sweep, which has several. */
  readonly lag: ComparedLag | null
  /** To compare at other lags in the page. Null in a sweep, and for a live cluster. */
  readonly again: ComparedAgain | null
  /** Those of the points of a sweep. Empty after `merge` of a result without `--shard`, which has figures only. */
  readonly scenarios: readonly Scenario[]
}

export interface ComparedClients {
  readonly own: string
  readonly titles: readonly string[]
  readonly rows: readonly (readonly string[])[]
}

export interface ComparedLag {
  readonly kind: 'constant' | 'random' | 'raft'
  /** In milliseconds. The median of a random one, the longest of `raft`. */
  readonly time: number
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
  return listed.length <= TICKS
    ? listed
    : scaleLinear()
        .domain([Math.min(...listed), Math.max(...listed)])
        .ticks(TICKS - 1)
}

export interface RowFigures {
  /** Shares of all jobs, from 0 to 1. */
  readonly failed: number
  readonly oldValue: number
  /** Until 95 of 100 jobs are done, in milliseconds. Null: never. */
  readonly time: number | null
  readonly jobs: number
  /** Null if a saved sweep lacks the figure. */
  readonly busy: number | null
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
}

export interface RowPicture {
  /** It has only the job that is drawn. */
  readonly recording: Recording
  /** The position of that job in its run. */
  readonly job: number
  readonly zones: ZoneKinds
}

export interface CurvePoint {
  /** Between the ends of the range. */
  readonly at: number
  readonly failed: number
  readonly oldValue: number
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

/** Around the start of the job, in milliseconds. */
const BEFORE = 8_000
const AFTER = 8_000

/** Null: the run has no such job. */
export function drawJob(recording: Recording, job: number, zones: ZoneKinds): RowPicture | null {
  const drawn = recording.jobs[job]
  if (drawn === undefined) return null
  const cut = cutRecording(recording, drawn, drawn.began - BEFORE, drawn.began + AFTER)
  // A pixel is 19 ms wide, and finer times would take much of the file.
  const written = cut.written.map(Math.floor)
  const applied = Object.fromEntries(
    Object.entries(cut.applied).map(([node, list = []]) => [
      node,
      list.map(([time, through]) => [Math.floor(time), through] as const),
    ]),
  )
  return { recording: { ...cut, written, applied, jobs: cut.jobs.slice(job, job + 1) }, job, zones }
}

export type Group = 'right' | 'old' | 'failed'

export const groupOf = ({ failed, oldValue }: RowFigures): Group =>
  failed > 0 ? 'failed' : oldValue > 0 ? 'old' : 'right'
