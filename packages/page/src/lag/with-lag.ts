/** A scenario at the lag of a handle. */

import { withMedianLag } from '@fourtwelve/cluster'
import { micros, MICROS_PER_MS } from '@fourtwelve/protocol'
import type { Workload } from '@fourtwelve/comparison'

/** `lag` is the median in milliseconds. Undefined: as in the scenario. */
export function withLag(workload: Workload, lag: number | undefined): Workload {
  if (lag === undefined) return workload
  const median = micros(Math.round(lag * MICROS_PER_MS))
  const { stated } = workload
  return {
    ...workload,
    lag: withMedianLag(workload.lag, median),
    ...(stated === undefined ? {} : { stated: { ...stated, lag: withMedianLag(stated.lag, median) } }),
  }
}
