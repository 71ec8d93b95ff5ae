/** Renders the result of a command for its page. */

import type { Result } from '@fourtwelve/checker'
import type { RunData } from '@fourtwelve/page'
import { explainVerdict, listRemarks } from '@fourtwelve/report'

/** `passed` says what was checked, and stands in for the reason of a pass. */
export function resultData(result: Result, passed: string): Pick<RunData, 'verdict' | 'reason' | 'remarks'> {
  const { warnings, notes } = listRemarks(result)
  return { verdict: result.verdict, reason: explainVerdict(result) || passed, remarks: [...warnings, ...notes] }
}
