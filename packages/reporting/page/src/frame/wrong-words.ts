/** The ways in which jobs go wrong, in words. */

import type { WrongJobs } from './fates.ts'

/** `9 read a stale value`, `1 misses a hand-over`. A count of 0 is left out. */
export function listOutdated({ oldValue, missedHandOver }: WrongJobs, tense: 'present' | 'past'): readonly string[] {
  const misses = tense === 'past' ? 'missed' : missedHandOver === 1 ? 'misses' : 'miss'
  return [
    ...(oldValue === 0
      ? []
      : [`${oldValue} ${tense === 'present' && oldValue === 1 ? 'reads' : 'read'} a stale value`]),
    ...(missedHandOver === 0 ? [] : [`${missedHandOver} ${misses} a hand-over`]),
  ]
}
