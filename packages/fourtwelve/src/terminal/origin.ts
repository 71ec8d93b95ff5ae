/** Says what has measured a result, so that the result can be shared as it is. */

import { describeMeasurement } from '@fourtwelve/benchmark/measuring/result'
import type { Origin } from '@fourtwelve/verdict'
import { VERSION } from './version.ts'

export const findOrigin = (seed: number | null, isLive: boolean): Origin => ({
  version: VERSION,
  seed,
  ...(isLive && describeMeasurement()),
})
