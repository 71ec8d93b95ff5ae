/** Describes the result of the search for a lag limit. */

import type { Doubt } from './doubts.ts'
import type { Weakness } from './limit-test.ts'
import type { LagLimit } from './search-lags.ts'

export interface FoundLimit {
  readonly limit: LagLimit
  /** What makes a job fail above the limit. The field is absent if the limit is `any`. */
  readonly weakness?: Weakness
  /** Whether jobs may fail in a way that no limit test settles, so that the true limit may be lower. */
  readonly isLimitUnknown?: true
  /** What may fail a job below a limit that is unknown. */
  readonly doubt?: Doubt
}
