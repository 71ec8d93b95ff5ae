/** Whole numbers in memory that threads share without a lock, so that a thread which does not run blocks no other. */

export function createSharedNumbers(values: readonly number[]): BigInt64Array {
  const numbers = new BigInt64Array(new SharedArrayBuffer(values.length * BigInt64Array.BYTES_PER_ELEMENT))
  numbers.set(values.map(BigInt))
  return numbers
}

export const readShared = (numbers: BigInt64Array, at: number): number => Number(Atomics.load(numbers, at))

export function writeShared(numbers: BigInt64Array, at: number, value: number): void {
  Atomics.store(numbers, at, BigInt(value))
}

/** Writes `value` if the number is still `expected`, and returns whether it was. */
export const replaceShared = (numbers: BigInt64Array, at: number, expected: number, value: number): boolean =>
  Atomics.compareExchange(numbers, at, BigInt(expected), BigInt(value)) === BigInt(expected)

/** Raises a number to at least `value`. */
export function raiseShared(numbers: BigInt64Array, at: number, value: number): void {
  let current = readShared(numbers, at)
  while (current < value && !replaceShared(numbers, at, current, value)) current = readShared(numbers, at)
}
