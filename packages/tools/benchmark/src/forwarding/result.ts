/**
 * Defines the result of the forwarding benchmark, as it is saved in JSON. A percentile is null if so many jobs failed
 * that it would be a failed job. A CPU time is null if the system cannot measure the CPU time of a thread.
 */

/**
 * The network delay between the client and a node in the simulation `distant`. It equals the delay between two nodes.
 */
export const DISTANT_CLIENT_MS = 0.2

export interface JobFigures {
  readonly p50Ms: number | null
  /** The average number of 412 responses per job. */
  readonly rejections: number
}

interface FailoverMark {
  /** This flag is true if the active node has changed. No figure of the table is valid then. */
  readonly hasFailedOver?: boolean
}

export interface LiveFigures extends JobFigures, FailoverMark {
  readonly p99Ms: number | null
  /** This flag is true if most jobs waited for the machine, or if it stalled for seconds. No figure is valid then. */
  readonly isOverloaded: boolean
  /** This flag is true if `p99Ms` is not valid, because the slowest jobs waited for the machine. */
  readonly isP99Disturbed: boolean
  /** `failed` is the share of the jobs that failed, from 0 to 1. */
  readonly failed: number
  /** The share of the jobs whose read was forwarded to the active node, from 0 to 1. */
  readonly forwarded: number
  /** The active node's average CPU time per job, in microseconds. */
  readonly activeCpuMicros: number | null
}

/** The tables and charts show this row for the fixed job and for the jobs of a file. */
export interface JobsRow extends LiveFigures {
  /** `--mitigation` takes this name. */
  readonly name: string
  /** `stale` is the share of the jobs that read a stale value. The fixed job has none, because it writes no secret. */
  readonly stale?: number
  /**
   * The average number of requests that a job has sent to the active node. Only `bench -- COMMAND` measures this
   * figure.
   */
  readonly activeRequests?: number
}

export interface FirstReadRow extends LiveFigures {
  readonly mitigation: string
  readonly lagMs: number
  /** `simulated` is the result of simulating the same jobs with a client that has no network delay. */
  readonly simulated: JobFigures
  /**
   * The result of a second simulation, in which the client has the same network delay as the nodes have between them.
   * The column `sim` shows this result, because a live client also has a delay.
   */
  readonly distant: JobFigures
}

export interface FirstRead {
  readonly standbys: number
  /** The number of jobs that started per second. */
  readonly rate: number
  /** The number of jobs in each row. */
  readonly jobs: number
  readonly rows: readonly FirstReadRow[]
}

export interface LoadRow extends FailoverMark {
  /** This flag is true if a server stopped responding during the measurement. The row's figures are then not valid. */
  readonly hasStalled: boolean
}

export interface RequestRow extends LoadRow {
  /** The name of the measured server: `fourtwelve`, or Vault or OpenBao with its version. */
  readonly server: string
  readonly way: 'active node' | 'standby' | 'forwarded'
  /** The median latency in milliseconds, measured with a single connection. */
  readonly p50Ms: number | null
  readonly p99Ms: number | null
  /** The requests per second, measured with many connections. */
  readonly perSecond: number
  readonly activeCpuMicros: number | null
}

/**
 * The cost of creating one type of token in a cluster of one size. The log entries, bytes and CPU times are averages
 * per token.
 */
export interface TokenRow extends LoadRow {
  readonly type: 'service' | 'batch'
  readonly standbys: number
  readonly entries: number
  /** The bytes by which the active node's files grow for each token. */
  readonly bytes: number
  readonly activeCpuMicros: number | null
  readonly busiestCpuMicros: number | null
  readonly perSecond: number
}

export type CapacityRow = WorkingRow | FailingRow

export interface WorkingRow {
  /** The name of the mitigation in `compare`. */
  readonly mitigation: string
  readonly standbys: number
  /** The rate of jobs at which the busiest node is busy all the time. */
  readonly jobsPerSecond: number
  /** `both` means that the active node and a standby are full at about the same rate. */
  readonly fullFirst: 'active' | 'standby' | 'both'
  /** The time within which 95% of the jobs finish, at a rate far below the highest. */
  readonly p95Ms: number
}

/** A row in which jobs fail has no figures, because a failed job skips its later requests. */
interface FailingRow extends Pick<WorkingRow, 'mitigation' | 'standbys'> {
  readonly jobsPerSecond: null
  readonly fullFirst: null
  readonly p95Ms: null
  /** `failed` is the share of the jobs that failed, from 0 to 1. */
  readonly failed: number
}

export interface CapacityTable {
  /** This table is computed by the model of load, and not measured on this machine. */
  readonly source: 'model'
  /** The number of reads in a job. */
  readonly reads: number
  /** The number of CPU cores of each node. */
  readonly cores: number
  readonly lagMs: number
  readonly rows: readonly CapacityRow[]
}

/** The tables of the forwarding benchmark. A table is absent if `--only` did not select it. */
export interface Forwarding {
  readonly firstRead?: FirstRead
  readonly oneRequest?: readonly RequestRow[]
  readonly tokenTypes?: readonly TokenRow[]
  readonly capacity?: CapacityTable
}
