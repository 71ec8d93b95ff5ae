/** What the report of a probe shows. */

interface LagPoint {
  /** Seconds since the start. */
  readonly at: number
  /** The mean and the highest lag of the samples near this time, in milliseconds. */
  readonly mean: number
  readonly max: number
}

export interface ProbedStandby {
  readonly address: string
  /** Why the standby has no ordinary lag measurement, or null. */
  readonly state: string | null
  /** Seconds from the start to the first write that never arrived, or null. */
  readonly stuckAt: number | null
  readonly figures: readonly (readonly [name: string, value: string])[]
  readonly medianMs: number
  readonly points: readonly LagPoint[]
}

export interface ProbeData {
  readonly view: 'probe'
  readonly server: string
  readonly period: string
  readonly summary: string
  readonly durationSeconds: number
  /** The times of failovers, in seconds since the start. */
  readonly failovers: readonly number[]
  readonly standbys: readonly ProbedStandby[]
  readonly notes: readonly string[]
  readonly nextSteps: readonly { readonly purpose: string; readonly command: string }[]
}
