/** Bytes that were received and not read yet. Adding them takes linear time, however small the pieces are. */

const EMPTY = Buffer.alloc(0)

export class ByteQueue {
  /** The unread bytes are those from `#start` to `#end`. Bytes that `take` has returned are never overwritten. */
  #bytes: Buffer = EMPTY
  #start = 0
  #end = 0

  get length(): number {
    return this.#end - this.#start
  }

  /** Appends bytes. The first piece is not copied, because most requests arrive in one piece. */
  add(piece: Buffer): void {
    const { length } = this
    if (length === 0) {
      this.#bytes = piece
      this.#start = 0
      this.#end = piece.length
      return
    }
    if (this.#end + piece.length > this.#bytes.length) {
      const larger = Buffer.allocUnsafe(2 * (length + piece.length))
      this.#bytes.copy(larger, 0, this.#start, this.#end)
      this.#bytes = larger
      this.#start = 0
      this.#end = length
    }
    this.#end += piece.copy(this.#bytes, this.#end)
  }

  /** Removes the first bytes, at most `length`, and returns them. */
  take(length: number): Buffer {
    const taken = this.#bytes.subarray(this.#start, Math.min(this.#end, this.#start + length))
    this.#start += taken.length
    return taken
  }

  /** Returns the offset of the first occurrence of `wanted` at or after `from`, or -1. */
  find(wanted: Buffer, from: number): number {
    const at = this.#bytes.indexOf(wanted, this.#start + from)
    return at === -1 || at + wanted.length > this.#end ? -1 : at - this.#start
  }

  /** Returns a range of the unread bytes as text with one character for each byte, without removing them. */
  text(from: number, to: number): string {
    return this.#bytes.toString('latin1', this.#start + from, Math.min(this.#end, this.#start + to))
  }
}
