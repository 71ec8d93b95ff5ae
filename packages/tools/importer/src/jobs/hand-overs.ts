/**
 * Describes the hand-overs in a log for the output of `import`. In a hand-over, one job needs what another job has just
 * written.
 */

import { findPercentile } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import type { Operation } from '../log/operation.ts'
import type { Need } from '../reads/prerequisites.ts'
import type { Client } from './clients.ts'
import type { Kind } from './kinds.ts'
import { Times } from './pauses.ts'

export interface HandOver {
  /** The role of the jobs that write. `reader` is the role of the jobs that need the write. */
  readonly writer: string
  readonly reader: string
  /** The name of the scenario's client that represents the reading jobs. */
  readonly client: string
  readonly need: Need
  /** An example of the write. Like `read`, it comes from one job, and other jobs may use other paths. */
  readonly write: Operation
  readonly read: Operation
  readonly jobs: number
  /**
   * The median time from the response to the write until the reading job sends the step that waits for it, in
   * milliseconds.
   */
  readonly gap: number
  /** Whether the reading job logs in only after the write. */
  readonly logsInAfter: boolean
  /**
   * Whether the scenario simulates this dependency. It is false if the reading jobs were merged into a client that
   * waits for no write.
   */
  readonly isSimulated: boolean
}

export function listHandOvers(clients: readonly Client[]): readonly HandOver[] {
  return clients.flatMap((client) =>
    [client.kind, ...client.others].flatMap((kind) => describeKind(kind, client) ?? []),
  )
}

function describeKind(kind: Kind, client: Client): HandOver | null {
  const { wait, role, delays, steps } = kind
  if (wait === null) return null
  const { writer, write, read, need } = wait.link
  const simulatedWriter = kind === client.kind ? client.writer : null
  const gaps = Times.pool(
    delays.map(({ handOver }) => handOver),
    null,
  )
  // Prefer the client's pauses in the scenario to the logged gaps, because the logged gaps include the time for which a
  // standby delayed the response to the write.
  const waited = simulatedWriter === null ? gaps : Float64Array.from(client.pauses[wait.at] ?? gaps).toSorted()
  return {
    writer: simulatedWriter?.kind.role ?? writer,
    reader: role,
    client: client.name,
    need,
    write: read.action === 'login' ? write : (simulatedWriter?.kind.steps[simulatedWriter.at]?.operation ?? write),
    read: steps.find(({ follows }) => follows === wait.link)?.operation ?? read,
    jobs: gaps.length,
    gap: findPercentile(waited, 50) ?? 0,
    logsInAfter: steps[wait.at]?.operation.action === 'login',
    isSimulated: client.writer !== null,
  }
}

export const formatPath = ({ namespace, mount, key }: Operation): string =>
  [namespace, mount, key].filter(Boolean).join('/')

const formatGap = (time: number): string =>
  time < 995
    ? `${Number(Math.max(1, Math.round(time)).toPrecision(2))} ms`
    : `${Number((time / 1_000).toPrecision(2))} s`

/** Returns a sentence such as `rotator writes secret/data/db, and deployer reads it about 20 ms later (40 jobs).` */
export function describeHandOver(handOver: HandOver): string {
  const { writer, reader, need, jobs, gap, logsInAfter } = handOver
  const later = `about ${formatGap(gap)} later`
  const other = reader !== writer ? reader : need === 'wrapping' ? 'another job' : `another job of ${reader}`
  const [writes, uses] = describeActions(handOver)
  const then = logsInAfter && need !== 'secret-id' ? `logs in ${later} and ${uses}` : `${uses} ${later}`
  return `${writer} ${writes}, and ${other} ${then} (${count(jobs, 'job')}).`
}

/** Returns what the writer does, and what the reader then does. */
function describeActions({ need, write, read }: HandOver): readonly [string, string] {
  const path = formatPath(write)
  switch (need) {
    case 'secret-id':
      return ['gets a secret ID', 'logs in with it']
    case 'wrapping':
      return [`gets a wrapped response from ${path}`, 'unwraps it']
    case 'token':
      return ['gets a new token', read.key.startsWith('renew') ? 'renews it' : 'looks it up']
    case 'ciphertext':
      return [`gets a ciphertext from ${path}`, 'decrypts it']
    case 'policy':
      return [`writes ${path}`, 'needs that policy']
    case 'mount':
      return [`writes ${path}`, 'uses that mount']
    case 'path':
      if (read.action === 'list') return [`writes ${path}`, 'lists its folder']
      if (read.engine === 'transit') return [`writes ${path}`, 'uses that key']
      return [`writes ${path}`, read.action === 'read' ? 'reads it' : 'changes it']
  }
}
