/** A lognormal time that is stated by two of its percentiles, as in `{ p50: 15ms, p99: 400ms }`. */

import { formatDuration, type Micros } from '@fourtwelve/protocol'
import { fitLognormal, type Distribution } from '@fourtwelve/runtime-contract'
import { z } from 'zod'
import { positiveDuration } from './durations.ts'
import { addIssue, strictObject } from './strict-object.ts'

const PERCENTILE_PATTERN = '^p(?!0+(\\.0+)?$)\\d{1,2}(\\.\\d{1,4})?$'
const PERCENTILE = new RegExp(PERCENTILE_PATTERN)

/** Returns whether a key is meant as a percentile, even if it is not a valid one, such as `p999`. */
export const looksLikePercentile = (key: string): boolean => /^p\(?\d/i.test(key)

export interface Sampled {
  readonly distribution: Distribution
  readonly changesEvery: Micros | undefined
}

export type ChangesEvery = z.ZodType<Micros | undefined>

/** Returns the schema for a mapping that has these keys. Editors get the pattern of the keys instead. */
export function twoPercentiles(keys: readonly string[], changesEvery: ChangesEvery): z.ZodType<Sampled> {
  const names = keys.filter((key) => PERCENTILE.test(key)).toSorted((a, b) => readPercent(a) - readPercent(b))
  const times: Readonly<Record<string, z.ZodType<Micros>>> = Object.fromEntries(
    names.map((name) => [name, positiveDuration]),
  )
  return strictObject({ ...times, changes_every: changesEvery })
    .meta({
      description: 'A lognormal time through two percentiles, such as { p50: 15ms, p99: 400ms }.',
      patternProperties: { [PERCENTILE_PATTERN]: { type: 'string' } },
      minProperties: 2,
    })
    .transform(({ changes_every: changes, ...raw }, zod): Sampled => {
      const stated: Readonly<Record<string, Micros>> = raw
      const [low, high, ...others] = names.flatMap((name) => {
        const time = stated[name]
        return time === undefined ? [] : [{ name, share: readPercent(name) / 100, time }]
      })
      if (low === undefined || high === undefined || low.share === high.share)
        return addIssue(zod, raw, 'needs two different percentiles, as in { p50: 15ms, p99: 400ms }')
      if (others.length > 0)
        return addIssue(zod, raw, `takes only two percentiles: remove ${names.slice(1, -1).join(', ')}`)
      if (high.time < low.time)
        return addIssue(
          zod,
          raw,
          `${high.name} (${formatDuration(high.time)}) must not be below ${low.name} (${formatDuration(low.time)})`,
        )
      const distribution = fitLognormal(low, high)
      return 'error' in distribution
        ? addIssue(zod, raw, `no lognormal time has these percentiles, because its ${distribution.error}`)
        : { distribution, changesEvery: changes }
    })
}

const readPercent = (name: string): number => Number(name.slice(1))
