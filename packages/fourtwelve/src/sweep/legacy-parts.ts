/** Lets a sweep continue from a part of format 1, whose digest is of the file as written. */

import type { Scenario } from '@fourtwelve/scenario'
import { digestOf, type Part } from '../shards/part.ts'

/** That release had no switch `failover`. */
function asReleased(written: Scenario): object {
  const { failover: _, ...switches } = written.server.switches
  return { ...written, server: { ...written.server, switches }, crypto: 'fake' }
}

/** `written` is null for a built-in workload, which the command alone determines. */
export const isSameLegacyWork = (earlier: Part, command: string, written: Scenario | null): boolean =>
  earlier.version === 1 &&
  earlier.command === command &&
  (written === null || earlier.digest === digestOf(asReleased(written), '1.0.0'))
