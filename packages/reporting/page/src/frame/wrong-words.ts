/** Describes in words how many jobs read stale data. */

import type { WrongJobs } from './fates.ts'

/** Returns phrases such as `9 read a stale value` and `1 misses a hand-over`. A phrase whose count is 0 is left out. */
export function listOutdated({ oldValue, missedHandOver }: WrongJobs, tense: 'present' | 'past'): readonly string[] {
  const misses = tense === 'past' ? 'missed' : missedHandOver === 1 ? 'misses' : 'miss'
  return [
    ...(oldValue === 0
      ? []
      : [`${oldValue} ${tense === 'present' && oldValue === 1 ? 'reads' : 'read'} a stale value`]),
    ...(missedHandOver === 0 ? [] : [`${missedHandOver} ${misses} a hand-over`]),
  ]
}
