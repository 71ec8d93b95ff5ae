/** Chooses the mitigations that take part in a comparison. */

import { dialectOf } from '@fourtwelve/protocol'
import { hasHandOver } from '@fourtwelve/scenario'
import { findDependencies } from '../lag-limits/dependencies.ts'
import { BOTH_INDEXES, listMitigations } from '../mitigations/all-mitigations.ts'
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

/** Lists what `compare` simulates if the user names no mitigation. */
export function listDefaultMitigations(workload: Workload): readonly Mitigation[] {
  const needsBoth = hasHandOver(workload.clients) && readsOwnWrites(workload)
  return [...listMitigations(workload), ...(needsBoth ? [BOTH_INDEXES[dialectOf(workload.server).name]] : [])]
}

function readsOwnWrites(workload: Workload): boolean {
  const { clients, lagErrors = [], unsimulatedReads = [] } = workload
  const logged = [...lagErrors, ...unsimulatedReads, ...clients.flatMap(({ observed }) => observed ?? [])]
  return logged.some(({ isOwnWrite }) => isOwnWrite) || findDependencies(workload).some(({ own }) => own.length > 0)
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
