/**
 * The reasons for which a sequence with a difference is sent again. A reason must explain the difference itself, so
 * that an intermittent bug of fourtwelve does not disappear in a repetition.
 */

import { isDeepStrictEqual } from 'node:util'
import { parseSeconds } from '../../../packages/vault/sdk/dist/formats/index.js'
import type { Difference } from './compare-answers.ts'
import type { StepOutcome } from './run-sequence.ts'

interface Reason {
  readonly name: string
  /** `ticks` is how often the clock reached a new second while the sequence was sent. */
  explains(difference: Difference, step: StepOutcome, ticks: number, sequence: readonly StepOutcome[]): boolean
}

export const REASONS: readonly Reason[] = [
  {
    // Both servers cut times to whole seconds, so one can say `59m59s` where the other says `1h`.
    name: 'the clock reached a new second, and only a time differs',
    explains: (difference, _, ticks) => ticks > 0 && isTimeWithin(difference, ticks + 1),
  },
  {
    // A new database mount of Vault fills its rotation queue in the background.
    name: 'Vault queued a new static role twice',
    explains: (_, { real }) => real.status === 500 && JSON.stringify(real.body).includes('duplicate item'),
  },
  {
    // Vault revokes a token in the background after its last use, whereas fourtwelve revokes it at once.
    name: 'Vault had not yet revoked a used-up token',
    explains: (difference, step, _, sequence) =>
      isKnownOnlyToVault(listLimitedTokens(sequence.slice(0, sequence.indexOf(step))), difference, step),
  },
]

/** A sequence is sent at most this often. The differences of the last time count, whatever their reason is. */
const SENDINGS_MAX = 4

/** Sends a sequence until no reason explains its differences. `onRepeat` gets the reasons for each repetition. */
export async function repeatForReasons(
  send: () => Promise<readonly StepOutcome[]>,
  onRepeat: (reasons: readonly string[]) => void,
  now: () => number = Date.now,
): Promise<readonly StepOutcome[]> {
  const readSecond = (): number => Math.floor(now() / 1_000)
  for (let sendings = 1; ; sendings++) {
    const began = readSecond()
    const result = await send()
    const reasons = findReasons(result, readSecond() - began)
    if (reasons.length === 0 || sendings === SENDINGS_MAX) return result
    onRepeat(reasons)
  }
}

/** Returns no reasons if nothing differs, or if one of the differences has no reason. */
function findReasons(result: readonly StepOutcome[], ticks: number): readonly string[] {
  const names = new Set<string>()
  for (const step of result) {
    for (const difference of step.differences) {
      const reason = REASONS.find((one) => one.explains(difference, step, ticks, result))
      if (reason === undefined) return []
      names.add(reason.name)
    }
  }
  return [...names]
}

/** Lists the placeholders, such as `${a_accessor}`, of wrapping tokens and other tokens that have a use limit. */
function listLimitedTokens(steps: readonly StepOutcome[]): readonly string[] {
  return steps
    .filter(({ real }) => /"num_uses":[1-9]|"wrap_info":\{/.test(JSON.stringify(real.body)))
    .flatMap(({ step }) => Object.keys(step.save ?? {}).map((name) => `\${${name}}`))
}

const TOKEN_NOT_FOUND = /invalid accessor|bad token|token not found|No token found/
/** Vault hides a used-up token first, and removes its accessor later. */
const ACCESSOR_NOT_FOUND = /invalid accessor|No token found/

/** Returns whether the whole difference is that only Vault lists or finds a token with one of these placeholders. */
function isKnownOnlyToVault(
  placeholders: readonly string[],
  { at, real, ours }: Difference,
  result: StepOutcome,
): boolean {
  const namesToken = (value: unknown): boolean =>
    placeholders.some((name) => JSON.stringify(value ?? null).includes(name))
  if (at === 'data.keys' && Array.isArray(real) && Array.isArray(ours))
    return isDeepStrictEqual(
      real.filter((key) => ours.includes(key) || !namesToken(key)),
      ours,
    )
  const isSaidOnlyByUs = (text: RegExp): boolean =>
    text.test(JSON.stringify(result.ours.body)) && !text.test(JSON.stringify(result.real.body))
  return namesToken(result.step.request.body) && [TOKEN_NOT_FOUND, ACCESSOR_NOT_FOUND].some(isSaidOnlyByUs)
}

/** The names of the fields that hold a number of seconds. */
const SECONDS_FIELD = /(?:ttl|duration|expires_in)$/
/** A duration of Go, such as `59m59s`, or the seconds of a normalized time, such as `+3600s` in `<now+3600s>`. */
const DURATION = /[+-]?\b(?:\d+(?:\.\d+)?[hms])+\b/g

/** Whether the two values are equal except for times, which are at most `secondsMax` apart. */
function isTimeWithin({ at, real, ours }: Difference, secondsMax: number): boolean {
  if (typeof real === 'number' && typeof ours === 'number')
    return SECONDS_FIELD.test(at) && Math.abs(real - ours) <= secondsMax
  if (typeof real !== 'string' || typeof ours !== 'string') return false
  if (real.replaceAll(DURATION, '<time>') !== ours.replaceAll(DURATION, '<time>')) return false
  const own = listSeconds(ours)
  return listSeconds(real).every((seconds, nth) => Math.abs(seconds - (own[nth] ?? Number.NaN)) <= secondsMax)
}

function listSeconds(text: string): readonly number[] {
  return Array.from(text.matchAll(DURATION), ([duration]) => {
    const read = parseSeconds(duration.replace(/^[+-]/, ''))
    if (!('value' in read)) return Number.NaN
    return duration.startsWith('-') ? -read.value : read.value
  })
}
