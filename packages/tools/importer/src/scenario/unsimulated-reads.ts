/** Generates the scenario's key `unsimulated_reads`, from which `compare` learns what its simulation cannot confirm. */

import { formatMs } from '@fourtwelve/probe'
import { LAG_ERRORS_MAX } from '@fourtwelve/scenario'
import { takeName } from '../jobs/clients.ts'
import { describeRequest } from '../lag/lag-errors.ts'
import { classifyChange, type ReadAfterChange } from '../lag/reads-after-changes.ts'
import type { SilentKind } from '../lag/silent-requests.ts'
import type { Flow } from './flows.ts'
import { simulatesDependency } from './lag-errors.ts'
import { comment, inline } from './yaml-text.ts'

const PURPOSE =
  'In the log, these reads followed a change by the same token in the same mount, and no flow simulates that. If the ' +
  'lag can reach `pause`, compare calls a mitigation safe only if it takes all reads off the standbys. Delete a row ' +
  'if its read does not need the change.'

/** `listed` are the requests that already have a row under `lag_errors`. */
export function writeUnsimulatedReads(
  reads: readonly ReadAfterChange[],
  listed: readonly SilentKind[],
  flows: readonly Flow[],
): readonly string[] {
  const isSimulated = (read: ReadAfterChange): boolean =>
    flows.some((flow) =>
      simulatesDependency(read, flow, (write) => write !== undefined && classifyChange(write) === read.change.kind),
    )
  const isListed = (read: ReadAfterChange): boolean =>
    listed.some((kind) => kind.role === read.role && describeRequest(kind) === describeRequest(read))
  const rows = reads
    .filter((read) => !isSimulated(read) && !isListed(read))
    .slice(0, LAG_ERRORS_MAX)
    .map((read) => ({
      client: takeName(read.role, '', new Set()),
      request: describeRequest(read),
      after: describeRequest(read.change),
      pause: formatMs(read.pause),
    }))
  return rows.length === 0
    ? []
    : ['', ...comment(PURPOSE), 'unsimulated_reads:', ...rows.map((row) => `  - ${inline(row)}`)]
}
