/** Finds the programs and the platform of a workload. */

import type { ProgramName } from '@fourtwelve/client'
import type { Platform, Scenario } from '@fourtwelve/scenario'
import { getSituation } from './workload.ts'

export const listPrograms = ({ clients }: Scenario): readonly ProgramName[] => [
  ...new Set(clients.flatMap(({ program }) => program ?? [])),
]

/**
 * Returns the platform, or null if it is not known. The Secrets Operator implies Kubernetes, because it runs only
 * there.
 */
export const findPlatform = (scenario: Scenario): Platform | null =>
  getSituation(scenario).platform ?? (listPrograms(scenario).includes('operator') ? 'kubernetes' : null)
