/** Adds up the lag errors, and decides whether the files show enough to count them at all. */

import { sumBy } from '@fourtwelve/protocol'
import type { LagErrorKind, LagErrors } from './lag-errors.ts'

export interface LagCount {
  /** The number of errors that lag has certainly caused, or null if the files show too little to count them. */
  readonly certain: number | null
  /** The number of further errors that lag has probably caused. They are not included in `certain`. */
  readonly likely: number
  readonly kinds: readonly LagErrorKind[]
}

export function countLagErrors(
  log: { readonly lagErrors: LagErrors; readonly hasStandby: boolean },
  files: readonly { readonly kind: string }[],
): LagCount {
  const { showsNodes, isReadOnly, kinds } = log.lagErrors
  const add = (isCertain: boolean): number => sumBy(kinds, (kind) => (kind.isCertain === isCertain ? kind.errors : 0))
  // If the logs of several nodes contain no write, they cannot show which node was active. But no standby can have been
  // behind either, so the count is known to be 0.
  const hadNoLag = isReadOnly && !log.hasStandby && files.filter(({ kind }) => kind === 'audit-log').length > 1
  const canTell = showsNodes || add(true) > 0 || (hadNoLag && kinds.length === 0)
  return { certain: canTell ? add(true) : null, likely: add(false), kinds }
}
