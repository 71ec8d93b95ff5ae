/**
 * Reads a text character by character, and counts lines and columns.
 * Invariant: reading past the end returns END forever, so every scan ends. One character can be put back.
 */

import type { Position } from './syntax.ts'

/** Returned at the end of the text. */
export const END = ''

export class TextCursor {
  readonly #text: string
  #at = 0
  #line = 1
  /** The column of the last character read. Reading past the end still increases it, as in Vault's error positions. */
  #column = 0
  #lastLineLength = 0
  #beforeNext = { at: 0, line: 1, column: 0 }
  #nullAt: Position | null = null

  constructor(text: string) {
    this.#text = text
  }

  /** The number of UTF-16 units read so far. */
  get at(): number {
    return this.#at
  }

  get isAtEnd(): boolean {
    return this.#at === this.#text.length
  }

  /** The position of the first null character that was read, if any. */
  get nullAt(): Position | null {
    return this.#nullAt
  }

  /** The position of the last character read. A line break belongs to the line that it ends. */
  get position(): Position {
    if (this.#column > 0) return { line: this.#line, column: this.#column }
    if (this.#lastLineLength > 0) return { line: this.#line - 1, column: this.#lastLineLength }
    return { line: 1, column: 1 }
  }

  /** Reads one character. Returns END for a null character too, although more text may follow. */
  next(): string {
    const char = this.peek()
    if (char === END) {
      this.#column++
      return END
    }
    this.#beforeNext = { at: this.#at, line: this.#line, column: this.#column }
    this.#at += char.length
    this.#column++
    if (char === '\n') {
      this.#line++
      this.#lastLineLength = this.#column
      this.#column = 0
    }
    if (char !== '\0') return char
    this.#nullAt ??= this.position
    return END
  }

  /** Puts back the last character, which must not be END. */
  unread(): void {
    this.#at = this.#beforeNext.at
    this.#line = this.#beforeNext.line
    this.#column = this.#beforeNext.column
  }

  peek(): string {
    const code = this.#text.codePointAt(this.#at)
    return code === undefined ? END : String.fromCodePoint(code)
  }

  /**
   * Skips `units` UTF-16 units. At the end of the text, adds `looks` to the column, because Go's scanner looks ahead
   * that often.
   */
  skip(units: number, looks: number): void {
    for (const end = this.#at + units; this.#at < end;) this.next()
    if (this.isAtEnd) this.#column += looks
  }

  /** The text from unit `start` to the last character. */
  since(start: number): string {
    return this.#text.slice(start, this.#at)
  }

  /** Null when the sticky expression does not match at unit `at`. */
  match(sticky: RegExp, at: number): string | null {
    sticky.lastIndex = at
    return sticky.exec(this.#text)?.[0] ?? null
  }
}
