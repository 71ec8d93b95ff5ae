/**
 * Generates the scenario's rows for the requests that followed a related change. Every sequence gets a row. A row only
 * points to the requests of the flows that may stand for it, and `compare` finds out by a simulation whether they do.
 */

import { formatMs } from '@fourtwelve/probe'
import type { JsonObject } from '@fourtwelve/protocol'
import { takeName } from '../jobs/clients.ts'
import { describeRequest } from '../lag/lag-errors.ts'
import { classifyChange } from '../lag/recent-changes.ts'
import { isStoring, type Sequence, type SilentKind } from '../lag/silent-requests.ts'
import type { Flow } from './flows.ts'
import { findLines, limitRows, nameLine, OWN_WRITE, type StepLine } from './lag-errors.ts'
import { comment, inline } from './yaml-text.ts'

const PURPOSE =
  'In the log, these reads followed a related change. If the lag can reach `pause`, compare calls a mitigation safe ' +
  'only if it takes all reads off the standbys, or if a simulation shows that the request in `simulated_as` misses ' +
  `that change. Delete a row if its read does not need the change. ${OWN_WRITE}`

/** `compare` simulates each entry of `simulated_as`, so a row names at most this many. */
const CANDIDATES_MAX = 4

interface Row {
  readonly kind: SilentKind
  readonly sequence: Sequence
}

const listRows = (kinds: readonly SilentKind[], isLost: boolean): readonly Row[] =>
  kinds
    .flatMap((kind) => kind.sequences.map((sequence) => ({ kind, sequence })))
    .filter(({ sequence }) => sequence.isLost === isLost)
    .toSorted((a, b) => a.sequence.pause - b.sequence.pause)

/** Lists the pairs of requests in the flows that have the roles of the logged request and of its change. */
function listCandidates({ kind, sequence: { writer, change } }: Row, flows: readonly Flow[]): readonly JsonObject[] {
  const listChanges = ({ client, lines }: Flow): readonly StepLine[] =>
    lines.flatMap((line) => {
      const step = client.kind.steps[line.at ?? -1]
      const changes = step !== undefined && (isStoring(step.operation) || step.operation.action === 'login')
      const isAlike = changes && classifyChange(step.operation) === change.kind && client.kind.role === change.role
      return isAlike ? [{ line, step }] : []
    })
  const candidates = flows.flatMap((flow) =>
    findLines(kind, flow).flatMap(({ line, step }) => {
      const simulated = { client: flow.client.name, request: nameLine(line) }
      // A simulated job knows the index of each of its writes. So a write of the same job cannot stand for one that
      // returned no index, or that another program has sent.
      const own = listChanges(flow).filter(
        (write) =>
          change.hasIndex &&
          (write.line.at ?? 0) < (line.at ?? 0) &&
          writer === (write.step.token === step.token ? 'same-sender' : 'other'),
      )
      const awaited = flows.find(({ client }) => client === flow.writer)
      return [
        ...(awaited === undefined
          ? []
          : listChanges(awaited).map((write) => ({
              ...simulated,
              after: nameLine(write.line),
              writer: awaited.client.name,
            }))),
        ...own.toReversed().map((write) => ({ ...simulated, after: nameLine(write.line) })),
      ]
    }),
  )
  return [...new Map(candidates.map((one) => [inline(one), one])).values()].slice(0, CANDIDATES_MAX)
}

function writeRow(row: Row, flows: readonly Flow[], counts: JsonObject = {}): JsonObject {
  const { kind, sequence } = row
  const candidates = listCandidates(row, flows)
  return {
    client: takeName(kind.role, '', new Set()),
    request: describeRequest(kind),
    ...counts,
    after: describeRequest(sequence.change),
    pause: formatMs(sequence.pause),
    ...(sequence.isOwnWrite ? { own_write: true } : {}),
    ...(candidates.length === 0 ? {} : { simulated_as: candidates }),
  }
}

/** Returns the rows of `lag_errors` for the changes that a standby accepted, and that therefore did nothing. */
export const listLostChanges = (kinds: readonly SilentKind[], flows: readonly Flow[]): readonly JsonObject[] =>
  listRows(kinds, true).map((row) =>
    writeRow(row, flows, {
      errors: row.sequence.requests,
      requests: row.kind.requests,
      silent: true,
      ...(row.kind.isCertain ? {} : { certain: false }),
    }),
  )

export function writeUnsimulatedReads(kinds: readonly SilentKind[], flows: readonly Flow[]): readonly string[] {
  const rows = limitRows(listRows(kinds, false).map((row) => writeRow(row, flows)))
  return rows.length === 0
    ? []
    : ['', ...comment(PURPOSE), 'unsimulated_reads:', ...rows.map((row) => `  - ${inline(row)}`)]
}
