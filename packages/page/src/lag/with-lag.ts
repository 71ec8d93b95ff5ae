/** A scenario at the lag of a handle. */

import { withMedianLag } from '@fourtwelve/cluster'
import { micros, MICROS_PER_MS } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'

/** `lag` is the median in milliseconds. Undefined: as in the scenario. */
export const withLag = (scenario: Scenario, lag: number | undefined): Scenario =>
  lag === undefined
    ? scenario
    : { ...scenario, lag: withMedianLag(scenario.lag, micros(Math.round(lag * MICROS_PER_MS))) }
