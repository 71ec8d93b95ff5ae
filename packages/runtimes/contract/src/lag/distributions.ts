/**
 * Distributions of times: of replication lag, and of delays of the network and the disk.
 *
 * To add one, add its parameters to `DistributionParameters` and its entry to DISTRIBUTIONS. Scenario files, the
 * control API, `--lag`, validation and documentation are derived from these.
 *
 * Invariant: a sample is a whole number of microseconds from 0 to MAX_LAG, the same on every machine for the same
 * stream.
 */

import {
  findPercentile,
  formatDuration,
  micros,
  seconds,
  type JsonObject,
  type JsonValue,
  type Micros,
} from '@fourtwelve/protocol'
import { exp, ln, normalQuantile, normalTail } from '../math/exact-math.ts'

export interface Random {
  /** Returns a number that is at least 0 and below 1. */
  unit(): number
  /** Returns an integer that is at least 0 and below `bound`. */
  below(bound: number): number
}

interface DistributionParameters {
  readonly constant: { readonly value: Micros }
  readonly uniform: { readonly min: Micros; readonly max: Micros }
  readonly normal: { readonly mean: Micros; readonly stddev: Micros; readonly min: Micros }
  readonly lognormal: { readonly median: Micros; readonly sigma: number }
  readonly exponential: { readonly mean: Micros; readonly min: Micros }
  readonly percentiles: Readonly<Record<'min' | 'median' | 'p90' | 'p99' | 'max', Micros>>
  readonly trace: { readonly values: readonly Micros[] }
}

export type DistributionName = keyof DistributionParameters
type DistributionOf<D extends DistributionName> = { [K in D]: { readonly dist: K } & DistributionParameters[K] }[D]
export type Distribution = DistributionOf<DistributionName>

/** How a parameter is written in files, and its limits: times are from 0 to MAX_LAG, numbers from 0 to `max`. */
export type DistributionParameter =
  | { readonly kind: 'time'; readonly help?: string; readonly default?: Micros }
  | { readonly kind: 'number'; readonly help: string; readonly max: number }
  /** Times from a column of a CSV file: written as `file` and `column`. */
  | { readonly kind: 'trace' }

interface DistributionSpec<P> {
  readonly help: string
  readonly parameters: { readonly [N in keyof P]: DistributionParameter }
  /**
   * Checks the parameters against each other, after each has passed its own limits. Returns an error message or null.
   */
  readonly validate?: (parameters: P) => string | null
  /** Returns the quantile function, for `p` from 0 to 1. Its results need not be integers or below MAX_LAG. */
  readonly quantile: (parameters: P) => (p: number) => number
  /**
   * Creates a source of samples that are not random. Without `sequence`, a sample is the quantile of a random number.
   */
  readonly sequence?: (parameters: P) => () => Micros
}

/** The upper limit of a configured or sampled time. It keeps the sum of a few lags and a timestamp a safe integer. */
export const MAX_LAG: Micros = seconds(365 * 86_400)

const NO_TIME = micros(0)

export const DISTRIBUTIONS: { readonly [D in DistributionName]: DistributionSpec<DistributionParameters[D]> } = {
  constant: {
    help: 'The time is always `value`.',
    parameters: { value: { kind: 'time' } },
    quantile:
      ({ value }) =>
      () =>
        value,
    sequence:
      ({ value }) =>
      () =>
        value,
  },

  uniform: {
    help: 'All times from `min` to `max` are equally likely.',
    parameters: { min: { kind: 'time' }, max: { kind: 'time' } },
    validate: ({ min, max }) =>
      min <= max ? null : `min (${formatDuration(min)}) must not be above max (${formatDuration(max)})`,
    quantile:
      ({ min, max }) =>
      (p) =>
        Math.min(max, min + Math.floor(p * (max - min + 1))),
  },

  // The distribution is truncated at `min` instead of clamped, so that samples do not pile up there.
  normal: {
    help: 'A normal distribution, truncated so that no time is below `min`.',
    parameters: {
      mean: { kind: 'time' },
      stddev: { kind: 'time', help: 'Standard deviation.' },
      min: { kind: 'time', help: 'Nothing below this.', default: NO_TIME },
    },
    quantile({ mean, stddev, min }) {
      // `share` is the probability of a value above `min`. It underflows to 0 if `min` is so far above the mean that
      // the samples would be within about stddev/37 of `min`.
      const share = stddev === 0 ? 0 : normalTail((min - mean) / stddev)
      if (share === 0) return () => Math.max(mean, min)
      return (p) => Math.max(min, mean - stddev * normalQuantile(share * (1 - p)))
    },
  },

  lognormal: {
    help: 'Most times are near `median`, and a few are much longer. A larger `sigma` spreads them more.',
    parameters: {
      median: { kind: 'time' },
      // With a sigma above 20, many samples would be either 0 or MAX_LAG.
      sigma: { kind: 'number', help: 'Standard deviation of the logarithm, about 0.3 to 1.5.', max: 20 },
    },
    quantile:
      ({ median, sigma }) =>
      (p) =>
        median === 0 || sigma === 0 ? median : median * exp(sigma * normalQuantile(p)),
  },

  // An exponential distribution is memoryless, so truncating it at `min` is the same as adding `min` to each sample.
  exponential: {
    help: 'Each time is `min` plus an exponentially distributed time whose average is `mean`.',
    parameters: { mean: { kind: 'time' }, min: { kind: 'time', help: 'Nothing below this.', default: NO_TIME } },
    quantile:
      ({ mean, min }) =>
      (p) =>
        mean === 0 ? min : min - mean * ln(1 - p),
  },

  percentiles: {
    help: 'The times have these percentiles, and are spread evenly between them.',
    parameters: {
      min: { kind: 'time' },
      median: { kind: 'time' },
      p90: { kind: 'time' },
      p99: { kind: 'time' },
      max: { kind: 'time' },
    },
    validate: ({ min, median, p90, p99, max }) =>
      min <= median && median <= p90 && p90 <= p99 && p99 <= max
        ? null
        : `min, median, p90, p99 and max must be in ascending order, not ${[min, median, p90, p99, max].map((time) => formatDuration(time)).join(', ')}`,
    quantile:
      ({ min, median, p90, p99, max }) =>
      (p) => {
        const progress = (from: number, to: number): number => Math.min(1, Math.max(0, (p - from) / (to - from)))
        return (
          min +
          (median - min) * progress(0, 0.5) +
          (p90 - median) * progress(0.5, 0.9) +
          (p99 - p90) * progress(0.9, 0.99) +
          (max - p99) * progress(0.99, 1)
        )
      },
  },

  trace: {
    help: 'Replays measured times from a CSV file in order, and starts again after the last one.',
    parameters: { values: { kind: 'trace' } },
    quantile({ values }) {
      const sorted = Float64Array.from(values).sort()
      return (p) => findPercentile(sorted, 100 * p) ?? 0
    },
    sequence({ values }) {
      let at = 0
      return () => {
        const value = values[at]
        if (value === undefined) throw new Error(`a trace of ${values.length} values was changed while it was in use`)
        at = (at + 1) % values.length
        return value
      }
    },
  },
}

/** Returns a random number strictly between 0 and 1, where the quantiles of unbounded distributions are finite. */
const openUnit = (random: Pick<Random, 'unit'>): number => random.unit() || SMALLEST_UNIT
/** The value is 2^-53, which is just large enough that `1 - SMALLEST_UNIT` is below 1. */
const SMALLEST_UNIT: number = Number.EPSILON / 2

/**
 * Returns a function that draws samples. Each sample takes one number from `random`, except that constants and traces
 * take none.
 * @throws Error when the distribution is invalid. Call `validateDistribution` first if it comes from a user.
 */
export function sampler<D extends DistributionName>(
  distribution: DistributionOf<D>,
  random: Pick<Random, 'unit'>,
): () => Micros {
  const quantile = quantileOf(distribution)
  return DISTRIBUTIONS[distribution.dist].sequence?.(distribution) ?? (() => micros(quantile(openUnit(random))))
}

/**
 * Returns the distribution's quantile function, for `p` from 0 to 1, capped at MAX_LAG.
 * @throws Error when the distribution is invalid.
 */
export function quantileOf<D extends DistributionName>(distribution: DistributionOf<D>): (p: number) => number {
  const error = validateDistribution(distribution)
  if (error !== null) throw new Error(`invalid ${distribution.dist} distribution: ${error}`)
  const quantile = DISTRIBUTIONS[distribution.dist].quantile(distribution)
  return (p) => Math.min(MAX_LAG, quantile(p))
}

export function validateDistribution<D extends DistributionName>(distribution: DistributionOf<D>): string | null {
  const { parameters, validate } = DISTRIBUTIONS[distribution.dist]
  const values: Readonly<Record<string, unknown>> = distribution
  for (const [name, parameter] of Object.entries<DistributionParameter>(parameters)) {
    const error = parameterError(name, parameter, values[name])
    if (error !== null) return error
  }
  return validate?.(distribution) ?? null
}

function parameterError(name: string, parameter: DistributionParameter, value: unknown): string | null {
  switch (parameter.kind) {
    case 'time':
      return timeError(name, value)
    case 'number':
      return numberError(name, value, parameter.max)
    case 'trace': {
      if (!Array.isArray(value) || value.length === 0) return `${name} must not be empty`
      const at = value.findIndex((time) => timeError(name, time) !== null)
      return at < 0 ? null : timeError(`${name}[${at}]`, value[at])
    }
  }
}

export function timeError(name: string, value: unknown): string | null {
  if (Number.isInteger(value) && Number(value) >= 0 && Number(value) <= MAX_LAG) return null
  const shown = Number.isSafeInteger(value) ? formatDuration(micros(Number(value))) : String(value)
  return `${name} must be from 0s to ${formatDuration(MAX_LAG)}, not ${shown}`
}

export const numberError = (name: string, value: unknown, max: number): string | null =>
  typeof value === 'number' && value >= 0 && value <= max
    ? null
    : `${name} must be from 0 to ${max}, not ${String(value)}`

/**
 * Formats a distribution as in scenario files: `{ dist: uniform, min: 10ms, max: 40ms }`. A trace shows only its
 * length.
 */
export function formatDistribution(distribution: Distribution): JsonObject {
  const { dist } = distribution
  const values: Readonly<Record<string, unknown>> = distribution
  const format = (kind: DistributionParameter['kind'], value: unknown): JsonValue => {
    if (Array.isArray(value)) return value.length
    return kind === 'time' ? formatDuration(micros(Number(value))) : Number(value)
  }
  const parameters = Object.entries<DistributionParameter>(DISTRIBUTIONS[dist].parameters)
  return { dist, ...Object.fromEntries(parameters.map(([name, { kind }]) => [name, format(kind, values[name])])) }
}

/** Creates a distribution from unchecked parameters, such as those of a file, or returns what is wrong with them. */
export function createDistribution(dist: DistributionName, given: object): Distribution | { readonly error: string } {
  const values: Readonly<Record<string, unknown>> = { ...given }
  const parameters = Object.entries<DistributionParameter>(DISTRIBUTIONS[dist].parameters).map(([name, parameter]) => [
    name,
    values[name] ?? (parameter.kind === 'time' ? parameter.default : undefined),
  ])
  // `validateDistribution` checks what the cast claims: the type and the limits of every parameter.
  const distribution = { dist, ...Object.fromEntries(parameters) } as Distribution
  const error = validateDistribution(distribution)
  return error === null ? distribution : { error }
}

interface Quantile {
  /** This share of the times is at most `time`. The share is above 0 and below 1, and the time is above 0. */
  readonly share: number
  readonly time: Micros
}

/** Rounding `sigma` to this many digits keeps it readable, and hardly moves the quantiles. */
const SIGMA_DIGITS = 4

/** Returns the lognormal distribution through two quantiles, or an error if its parameters exceed their limits. */
export function fitLognormal(low: Quantile, high: Quantile): Distribution | { readonly error: string } {
  const sigma = ln(high.time / low.time) / (normalQuantile(high.share) - normalQuantile(low.share))
  const median = Math.max(1, Math.round(low.time * exp(-sigma * normalQuantile(low.share))))
  return createDistribution('lognormal', { median, sigma: Number(sigma.toPrecision(SIGMA_DIGITS)) })
}
