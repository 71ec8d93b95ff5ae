/** Generates the scenario's key `unsimulated_reads`, from which `compare` learns what its simulation cannot confirm. */

import { formatMs } from '@fourtwelve/probe'
import { LAG_ERRORS_MAX } from '@fourtwelve/scenario'
import { takeName } from '../jobs/clients.ts'
import { describeRequest } from '../lag/lag-errors.ts'
import type { ReadAfterChange } from '../lag/reads-after-changes.ts'
import { classifyChange } from '../lag/recent-changes.ts'
import type { SilentKind } from '../lag/silent-requests.ts'
import type { Operation } from '../log/operation.ts'
import { simulatesRequest } from './coverage.ts'
import type { Flow } from './flows.ts'
import { OWN_WRITE, simulatesDependency } from './lag-errors.ts'
import { comment, inline } from './yaml-text.ts'

const PURPOSE =
  'In the log, these reads followed a change in the same mount, and no flow simulates that. If the ' +
  'lag can reach `pause`, compare calls a mitigation safe only if it takes all reads off the standbys. Delete a row ' +
  `if its read does not need the change. ${OWN_WRITE}`

function isSimulated(read: ReadAfterChange, flow: Flow): boolean {
  const isChange = (write: Operation | undefined): boolean =>
    write !== undefined && classifyChange(write) === read.change.kind
  switch (read.writer) {
    case 'same-sender':
      return simulatesDependency(read, flow, isChange)
    case 'same-token':
      // A flow joins the programs that share a token into one job, which would wrongly know the writer's index.
      return simulatesDependency(read, flow, (write, isOfSameJob) => !isOfSameJob && isChange(write))
    case 'other':
      // For a simulated request, the search for hand-overs has decided whether it needs another job's write.
      return (
        simulatesRequest(flow, read.role, read.operation) ||
        simulatesDependency(read, flow, (write, isOfSameJob) => !isOfSameJob && isChange(write))
      )
  }
}

/** `listed` are the requests that already have a row under `lag_errors`. */
export function writeUnsimulatedReads(
  reads: readonly ReadAfterChange[],
  listed: readonly SilentKind[],
  flows: readonly Flow[],
): readonly string[] {
  const isListed = (read: ReadAfterChange): boolean =>
    listed.some(
      (kind) =>
        kind.role === read.role &&
        describeRequest(kind) === describeRequest(read) &&
        (read.isOwnWrite || !kind.isOwnWrite),
    )
  const open = reads.filter((read) => !flows.some((flow) => isSimulated(read, flow)) && !isListed(read))
  // The limit must not cut off the closest read that no index protects, because that read decides the verdict.
  const unprotected = open.find(({ isOwnWrite }) => !isOwnWrite)
  const kept = new Set(unprotected === undefined ? open : [unprotected, ...open])
  const rows = [...kept]
    .slice(0, LAG_ERRORS_MAX)
    .toSorted((a, b) => a.pause - b.pause)
    .map((read) => ({
      client: takeName(read.role, '', new Set()),
      request: describeRequest(read),
      after: describeRequest(read.change),
      pause: formatMs(read.pause),
      ...(read.isOwnWrite ? { own_write: true } : {}),
    }))
  return rows.length === 0
    ? []
    : ['', ...comment(PURPOSE), 'unsimulated_reads:', ...rows.map((row) => `  - ${inline(row)}`)]
}
