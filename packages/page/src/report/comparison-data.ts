/** The report of `compare` and `sweep`: mitigations side by side. */

import type { Snippet } from '@fourtwelve/comparison'
import type { Scenario } from '@fourtwelve/scenario'
import { scaleLinear } from 'd3-scale'
import type { ZoneKinds } from '../loom/marks.ts'
import type { SweepData } from '../lag/sweep-data.ts'
import { cutRecording, type Recording } from '../recording/recording.ts'

export interface ComparisonData {
  readonly view: 'comparison'
  /** `compare job` */
  readonly title: string
  readonly seed: number
  /** What was compared. */
  readonly workload: string
  readonly recommendation: {
    readonly mitigation: string
    readonly text: string
    readonly code: readonly Snippet[]
    /** Lines of text, as `compare` prints them. */
    readonly alternatives: string
  } | null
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

export interface ComparedLag {
  readonly kind: 'constant' | 'random' | 'raft'
  /** In milliseconds. The median of a random one, the longest of `raft`. */
  readonly time: number
}

export interface ComparedAgain {
  readonly scenario: Scenario
  /** Repeats it at another lag, which follows. */
  readonly command: string
  /** What is known of other lags, by mitigation. */
  readonly sweep: Pick<SweepData, 'answers' | 'limits'>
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
  readonly active: number
}

export interface ComparedRow extends RowFigures {
  readonly mitigation: string
  /** What to do; in a sweep, from where on jobs fail. */
  readonly phrase: string
  /** The line to change. */
  readonly change: string
  /** One and the same job in every row. Null in a sweep. */
  readonly picture: RowPicture | null
  readonly curve: readonly CurvePoint[]
}

export interface RowPicture {
  readonly recording: Recording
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
const AFTER = 14_000

/** Null: the run has no such job. */
export function drawJob(recording: Recording, job: number, zones: ZoneKinds): RowPicture | null {
  const drawn = recording.jobs[job]
  if (drawn === undefined) return null
  return { recording: cutRecording(recording, drawn, drawn.began - BEFORE, drawn.began + AFTER), job, zones }
}

export type Group = 'right' | 'old' | 'failed'

export const groupOf = ({ failed, oldValue }: RowFigures): Group =>
  failed > 0 ? 'failed' : oldValue > 0 ? 'old' : 'right'
