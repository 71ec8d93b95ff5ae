/** Reports the rows of a `bench` baseline that the new run has not measured, because a pass says nothing about them. */

import { listFindings, type Finding } from '@fourtwelve/checker'
import { count, joinWords } from '@fourtwelve/text'
import type { SavedRun } from './saved-results.ts'

export function listUnmeasured(unmeasured: readonly SavedRun[]): readonly Finding[] {
  const names = joinWords([...new Set(unmeasured.map(({ keys }) => String(keys[0])))])
  const text = `Not compared: ${count(unmeasured.length, 'row')} of the baseline that this run lacks, with ${names}.`
  return listFindings('not-compared', 'note', unmeasured.length === 0 ? null : text)
}
