/** Defines what counts as harm in the user's logs. */

import type { LoggedLagError, Scenario } from '@fourtwelve/scenario'

/** A silent read may have been fresh, but a standby accepts a change only if it finds nothing to store. */
export const countHarm = ({ isSilent, request, errors }: LoggedLagError): number =>
  isSilent && /^(?:GET|LIST) /.test(request) ? 0 : errors

/** Whether the user's logs have any error or stale read from lag, whether or not the simulation reproduces it. */
export const showsHarm = ({ lagErrors = [], clients, observed: accessLog }: Scenario): boolean =>
  lagErrors.some((row) => countHarm(row) > 0) ||
  clients.some(({ observed }) => observed !== undefined && observed.oldReads + observed.missingReads > 0) ||
  (accessLog !== undefined && accessLog.http412 > 0)
