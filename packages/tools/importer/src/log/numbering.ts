/** Assigns numbers to values such as paths and roles, so that a request can be stored as a row of numbers. */

import { digest } from './digest.ts'

/**
 * Gives each distinct value a number, starting at 0. After `sizeMax` values, every new value gets the number 0, which
 * limits the memory that a malicious file can use.
 */
export class Numbering<Value> {
  readonly #numbers = new Map<number, number>()
  readonly #values: Value[] = []
  readonly #sizeMax: number

  constructor(sizeMax: number) {
    this.#sizeMax = sizeMax
  }

  get size(): number {
    return this.#values.length
  }

  number(text: string, create: () => Value): number {
    const key = digest(text)
    const known = this.#numbers.get(key)
    if (known !== undefined || this.size >= this.#sizeMax) return known ?? 0
    this.#numbers.set(key, this.size)
    return this.#values.push(create()) - 1
  }

  at(number: number): Value {
    const value = this.#values[number]
    if (value === undefined) throw new Error(`no value has the number ${number}`)
    return value
  }
}
