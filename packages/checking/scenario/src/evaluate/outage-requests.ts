/** Records when each client sent its requests around a single outage, and whether the outage has affected any. */

import { getOrCreate, seconds, type Micros } from '@fourtwelve/protocol'
import type { FaultName } from '@fourtwelve/runtime-contract'
import type { FaultRow, TimedFault } from '../model/scenario.ts'
import type { Attempt } from '../requests/operation.ts'

/** The faults that count as outages. Their harm depends on whether a job is running when they are injected. */
const OUTAGES: ReadonlySet<FaultName> = new Set([
  'kill',
  'restart',
  'pause',
  'cut',
  'step-down',
  'forwarding',
  'condition',
] as const)

/** An outage can affect requests for this long after its end, because a node needs time to recover. */
export const RECOVERY: Micros = seconds(5)
/**
 * For each client, the times of this many requests before an outage are kept, and of this many after it has started.
 */
export const OUTAGE_TIMES_MAX = 12

export interface ClientAtOutage {
  /** Whether the outage has affected the client, which means that an attempt was lost or got a server error. */
  isMet: boolean
  readonly before: number[]
  readonly after: number[]
}

export interface RequestsAtOutage {
  readonly row: TimedFault
  readonly clients: Map<string, ClientAtOutage>
}

export const watchOutages = (rows: readonly FaultRow[]): readonly RequestsAtOutage[] =>
  rows.flatMap((row) => (row.kind === 'once' && OUTAGES.has(row.fault.kind) ? [{ row, clients: new Map() }] : []))

export function recordAttempt({ row, clients }: RequestsAtOutage, name: string, attempt: Attempt): void {
  const { result, cause, began, ended } = attempt
  const client = getOrCreate(clients, name, () => ({ isMet: false, before: [], after: [] }))
  const { before, after } = client
  const hasFailed = result.kind === 'lost' || result.value.reply.status >= 500
  client.isMet ||= hasFailed && ended >= row.at && began <= row.at + (row.for ?? Infinity) + RECOVERY
  if (cause !== 'first') return
  if (began < row.at && before.push(began) > OUTAGE_TIMES_MAX) before.shift()
  if (began >= row.at && after.length < OUTAGE_TIMES_MAX) after.push(began)
}
