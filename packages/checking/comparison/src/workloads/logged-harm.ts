/** Defines what counts as harm in the user's logs. */

import type { LoggedLagError } from '@fourtwelve/scenario'
import type { Workload } from './workload.ts'
import { findWorstLag } from './worst-lag.ts'

/** Whether lag can be the cause of a row. A silent request that came later than the worst lag had nothing to change. */
export const isWithinWorstLag = ({ pause }: LoggedLagError, workload: Workload): boolean =>
  pause === undefined || pause <= findWorstLag(workload)

/** A silent read may have been fresh, but a standby accepts a change only if it finds nothing to store. */
export const countHarm = ({ isSilent, request, errors }: LoggedLagError): number =>
  isSilent && /^(?:GET|LIST) /.test(request) ? 0 : errors

/** Whether the user's logs have any error or stale read from lag, whether or not the simulation reproduces it. */
export function showsHarm(workload: Workload): boolean {
  const { lagErrors = [], clients, observed: accessLog } = workload
  return (
    lagErrors.some((row) => countHarm(row) > 0 && isWithinWorstLag(row, workload)) ||
    clients.some(({ observed }) => observed !== undefined && observed.oldReads + observed.missingReads > 0) ||
    (accessLog !== undefined && accessLog.http412 > 0)
  )
}
