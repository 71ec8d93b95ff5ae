/**
 * The result of the forwarding benchmark, as its JSON file has it. A percentile is null if too many jobs failed to have
 * it. A CPU time is null if the system cannot measure the CPU time of a thread.
 */

export interface JobFigures {
  readonly p50Ms: number | null
  /** The 412s for each job. */
  readonly rejections: number
}

export interface LiveFigures extends JobFigures {
  readonly p99Ms: number | null
  /** Tokens came so late that work of this row may count for another. */
  readonly isOverloaded: boolean
  /** A share of the jobs, from 0 to 1. */
  readonly failed: number
  /** A share of the jobs, from 0 to 1. */
  readonly forwarded: number
  /** For each job. */
  readonly activeCpuMicros: number | null
}

export interface FirstReadRow extends LiveFigures {
  readonly mitigation: string
  readonly lagMs: number
  readonly simulated: JobFigures
  /**
   * Where the two differ: a second simulation, in which the client is as far from a node as the nodes from each
   * other.
   */
  readonly distant?: JobFigures
}

export interface FirstRead {
  readonly standbys: number
  /** Jobs a second. */
  readonly rate: number
  /** In each row. */
  readonly jobs: number
  readonly rows: readonly FirstReadRow[]
}

export interface RequestRow {
  /** `fourtwelve`, or a rival with its version. */
  readonly server: string
  readonly way: 'active node' | 'standby' | 'forwarded'
  /** With one connection. */
  readonly p50Ms: number | null
  readonly p99Ms: number | null
  /** With many connections. */
  readonly perSecond: number
  readonly activeCpuMicros: number | null
}

/** All figures but the rate are for each token. */
export interface TokenRow {
  readonly type: 'service' | 'batch'
  readonly standbys: number
  readonly entries: number
  /** The growth of the active node's files. */
  readonly bytes: number
  readonly activeCpuMicros: number | null
  readonly busiestCpuMicros: number | null
  readonly perSecond: number
}

/** `--only` leaves tables out. */
export interface Forwarding {
  readonly firstRead?: FirstRead
  readonly oneRequest?: readonly RequestRow[]
  readonly tokenTypes?: readonly TokenRow[]
}
