/** Reads the value of a flag that takes an integer. */

import { InvalidArgumentError } from 'commander'

interface IntegerFlag {
  readonly min: number
  readonly max: number
  /** The text must match this pattern. The default allows only digits. */
  readonly form?: RegExp
  /** The error message describes the range with these words instead of the two numbers. */
  readonly range?: string
}

/** This form allows every notation that `Number` reads, such as `1e3`. */
export const ANY_NOTATION: RegExp = /^/

export function readInteger(text: string, flag: IntegerFlag): number {
  const { min, max, form = /^\d+$/, range = `${min} to ${max}` } = flag
  const value = Number(text)
  if (form.test(text) && Number.isInteger(value) && value >= min && value <= max) return value
  throw new InvalidArgumentError(`Use an integer from ${range}.`)
}
