/**
 * The random numbers of a simulated run, except those of lags: named streams from one seed. Not for secrets.
 * Invariant: a stream depends on the seed and its name only, so an additional number from one does not change another.
 */

import type { Random } from '@fourtwelve/runtime-contract'

export interface RandomStream extends Random {
  uint32(): number
  bytes(length: number): Uint8Array
}

export interface ResumableStream extends RandomStream {
  save(): StreamPosition
  /** Continues with the numbers that followed a `save`, of this stream or of another. */
  restore(position: StreamPosition): void
}

export type StreamPosition = readonly [number, number, number, number]

export interface RandomStreams {
  /** The stream with this name: the same object in every call. Throws for more than STREAMS_MAX names. */
  stream(name: string): ResumableStream
}

/**
 * The limit catches code that creates a stream for each event, which would fill the memory. Name streams after things
 * that exist for the whole run, such as links.
 */
const STREAMS_MAX = 1_000_000

/** Throws if the seed is not a safe integer. */
export function createRandomStreams(seed: number): RandomStreams {
  if (!Number.isSafeInteger(seed)) {
    throw new Error(`invalid seed ${seed}: it must be a whole number from -(2^53-1) to 2^53-1`)
  }
  const streams = new Map<string, ResumableStream>()
  return {
    stream(name) {
      let stream = streams.get(name)
      if (stream === undefined) {
        if (streams.size >= STREAMS_MAX) {
          throw new Error(
            `more than ${STREAMS_MAX} streams with "${name}": name them after what exists for the whole run`,
          )
        }
        stream = new Sfc32(seed, name)
        streams.set(name, stream)
      }
      return stream
    },
  }
}

const TWO_32 = 0x1_0000_0000
const WARM_UP_ROUNDS = 16

/** Chris Doty-Humphrey's sfc32: 128 bits of state, passes PractRand, period of at least 2^32. */
class Sfc32 implements ResumableStream {
  #a = 0
  #b = 0
  #c = 0
  #counter = 1

  constructor(seed: number, name: string) {
    ;[this.#a, this.#b, this.#c] = hashOfSeed(seed, name)
    for (let i = 0; i < WARM_UP_ROUNDS; i++) this.uint32()
  }

  save(): StreamPosition {
    return [this.#a, this.#b, this.#c, this.#counter]
  }

  restore(position: StreamPosition): void {
    ;[this.#a, this.#b, this.#c, this.#counter] = position
  }

  uint32(): number {
    const sum = (this.#a + this.#b + this.#counter) | 0
    this.#counter = (this.#counter + 1) | 0
    this.#a = this.#b ^ (this.#b >>> 9)
    this.#b = (this.#c + (this.#c << 3)) | 0
    this.#c = (((this.#c << 21) | (this.#c >>> 11)) + sum) | 0
    return sum >>> 0
  }

  /** Returns 53 random bits divided by 2^53, which needs no rounding. */
  unit(): number {
    const high = this.uint32() >>> 5
    const low = this.uint32() >>> 6
    return (high * 0x400_0000 + low) / 0x20_0000_0000_0000
  }

  /**
   * Takes as many bits as `bound - 1` has, and repeats until they are below the bound: unbiased, fewer than two rounds
   * on average.
   */
  below(bound: number): number {
    if (!Number.isSafeInteger(bound) || bound < 1) {
      throw new Error(`invalid bound ${bound}: it must be a whole number from 1 to 2^53-1`)
    }
    if (bound === 1) return 0
    const last = bound - 1
    // The loops have no limit, because a limit would add a bias. More than 100 rounds have a probability below 2^-100.
    if (last < TWO_32) {
      const mask = 0xffff_ffff >>> Math.clz32(last)
      for (;;) {
        const value = (this.uint32() & mask) >>> 0
        if (value <= last) return value
      }
    }
    const highMask = 0xffff_ffff >>> Math.clz32(Math.floor(last / TWO_32))
    for (;;) {
      const value = (this.uint32() & highMask) * TWO_32 + this.uint32()
      if (value <= last) return value
    }
  }

  bytes(length: number): Uint8Array {
    const bytes = new Uint8Array(length)
    for (let i = 0; i < length; i += 4) {
      const word = this.uint32()
      bytes[i] = word
      // Writes beyond the end of a Uint8Array have no effect.
      bytes[i + 1] = word >>> 8
      bytes[i + 2] = word >>> 16
      bytes[i + 3] = word >>> 24
    }
    return bytes
  }
}

/** 96 bits that all depend on both halves of the seed and on every character of the name. */
function hashOfSeed(seed: number, name: string): [number, number, number] {
  // In two's complement, different safe integers differ in at least one half.
  let a = absorb(0x9e37_79b9, seed | 0)
  let b = absorb(0x243f_6a88, Math.floor(seed / TWO_32) | 0)
  let c = absorb(0xb7e1_5162, name.length)
  for (let i = -2; i < name.length; i++) {
    // Two extra rounds come first, so that the halves of the seed are mixed even for an empty name.
    const code = i < 0 ? 0 : name.charCodeAt(i)
    a = absorb(a ^ c, code)
    b = absorb(b ^ a, code)
    c = absorb(c ^ b, code)
  }
  return [a, b, c]
}

/** The finalizer of MurmurHash3. For a given state, different words have different results. */
function absorb(state: number, word: number): number {
  let mixed = state ^ word
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85eb_ca6b)
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2_ae35)
  return mixed ^ (mixed >>> 16)
}
