/** Chooses the mitigations that take part in a comparison. */

import { isEligible, tryMitigation, type Mitigation } from '../mitigations/mitigation.ts'
import type { Workload } from '../workloads/workload.ts'

export interface Candidate {
  readonly mitigation: Mitigation
  /** The workload with the mitigation applied. */
  readonly changed: Workload
}

export interface CandidateOptions {
  readonly mitigations: readonly Mitigation[]
  /** Leaves out the mitigations that are never recommended for these clients. The other results stay the same. */
  readonly onlyEligible?: boolean
}

export interface Exclusion {
  readonly mitigation: string
  readonly reason: string
}

export function chooseCandidates(
  workload: Workload,
  { mitigations, onlyEligible = false }: CandidateOptions,
): { readonly candidates: readonly Candidate[]; readonly notApplicable: readonly Exclusion[] } {
  const candidates: Candidate[] = []
  const notApplicable: Exclusion[] = []
  for (const mitigation of mitigations) {
    const changed = tryMitigation(mitigation, workload)
    if ('reason' in changed) notApplicable.push({ mitigation: mitigation.name, reason: changed.reason })
    else if (!onlyEligible || isEligible(mitigation, workload)) candidates.push({ mitigation, changed })
  }
  return { candidates, notApplicable }
}
