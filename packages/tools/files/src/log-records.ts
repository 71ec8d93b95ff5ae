/**
 * Splits a stream of text into records that can be searched one by one: lines, CSV rows, and JSON documents of several
 * lines. A document that is too large or truncated is emitted in parts, so that memory stays bounded.
 */

/** A JSON object or array whose opening bracket has been read, but not yet its closing bracket. */
interface Level {
  readonly start: number
  /** The start and end offsets of the complete strings, objects and arrays directly inside this object or array. */
  readonly values: (readonly [start: number, end: number])[]
}

/**
 * Finds the end of one JSON document in a stream, and splits the document into its inner values if it is too large. It
 * tracks only brackets and quotes, and leaves validation to `JSON.parse`.
 */
class DocumentSplitter {
  readonly #lengthMax: number
  readonly #onPart: (part: string) => void
  /** The part of the document that is still in memory. It begins at the offset `#kept`. */
  #text = ''
  #kept = 0
  /**
   * The number of enclosing objects and arrays that are no longer kept whole, because they were too large or too deep.
   * Each value directly inside the innermost of them is emitted as a separate part.
   */
  #outer = 0
  readonly #levels: Level[] = []
  /** The offset at which the current JSON string began, or null outside a string. */
  #quote: number | null = null
  #isEscaped = false

  constructor(lengthMax: number, onPart: (part: string) => void) {
    this.#lengthMax = lengthMax
    this.#onPart = onPart
  }

  /**
   * Whether the document continues on the next line. If a string is still open at the end of a line, the document is
   * truncated instead, because a JSON string cannot span lines.
   */
  get goesOn(): boolean {
    return this.#quote === null && this.#outer + this.#levels.length > 0
  }

  get isWhole(): boolean {
    return this.#quote === null && !this.goesOn
  }

  write(piece: string): void {
    const base = this.#kept + this.#text.length
    this.#text += piece
    for (let at = 0; at < piece.length; at++) {
      const character = piece[at]
      if (this.#quote !== null) {
        const endsString = character === '"' && !this.#isEscaped
        this.#isEscaped = character === '\\' && !this.#isEscaped
        if (!endsString) continue
        this.#endValue(this.#quote, base + at + 1)
        this.#quote = null
      } else if (character === '"') this.#quote = base + at
      else if (character === '{' || character === '[') {
        this.#levels.push({ start: base + at, values: [] })
        if (this.#levels.length > LEVELS_MAX) this.#giveUpLevel()
      } else if (character === '}' || character === ']') {
        const level = this.#levels.pop()
        if (level === undefined) this.#outer = Math.max(0, this.#outer - 1)
        else this.#endValue(level.start, base + at + 1)
      }
    }
    const end = base + piece.length
    while (end - (this.#levels[0]?.start ?? end) > this.#lengthMax) this.#giveUpLevel()
    const needed = this.#levels[0]?.start ?? this.#quote ?? end
    const kept = end - needed > this.#lengthMax ? end : needed
    if (kept <= this.#kept) return
    this.#text = this.#text.slice(kept - this.#kept)
    this.#kept = kept
  }

  /** Emits the complete values that remain of a truncated document. */
  end(): void {
    while (this.#levels.length > 0) this.#giveUpLevel()
  }

  #endValue(start: number, end: number): void {
    const level = this.#levels.at(-1)
    if (level === undefined) this.#handOn(start, end)
    else level.values.push([start, end])
  }

  #giveUpLevel(): void {
    this.#outer += 1
    for (const [start, end] of this.#levels.shift()?.values ?? []) this.#handOn(start, end)
  }

  #handOn(start: number, end: number): void {
    if (start >= this.#kept) this.#onPart(this.#text.slice(start - this.#kept, end - this.#kept))
  }
}
const LEVELS_MAX = 256

/**
 * Whether a line looks like the start of a JSON document of several lines: it begins with a bracket, and ends with an
 * opening bracket or a comma.
 */
const opensDocument = (line: string): boolean => /^\s*[[{]/.test(line) && '[{,'.includes(line.trimEnd().slice(-1))
const hasOpenQuote = (text: string): boolean => text.split('"').length % 2 === 0

export class RecordSplitter {
  readonly #lengthMax: number
  readonly #onRecord: (record: string, isPart: boolean) => void
  #line = ''
  #document: DocumentSplitter | null = null
  /** The CSV row so far, while one of its cells contains JSON that continues on the next line. Otherwise null. */
  #row: string | null = null
  /**
   * Whether the last line of the current document ended with `}` or `]`, so that a comma or a closing bracket must come
   * next.
   */
  #needsComma = false

  /**
   * Creates a splitter that calls `onRecord` for each record. `isPart` is true for text that was split as a JSON
   * document, such as one of several lines. Such text may be a mere fragment, such as a key. An empty record signals
   * that a document was truncated.
   */
  constructor(lengthMax: number, onRecord: (record: string, isPart: boolean) => void) {
    this.#lengthMax = lengthMax
    this.#onRecord = onRecord
  }

  write(text: string): void {
    const lines = text.split(text.includes('\n') ? '\n' : '\r')
    const last = lines.pop() ?? ''
    for (const line of lines) {
      this.#takeLine(this.#line + line)
      this.#line = ''
    }
    this.#line += last
    if (this.#line.length <= this.#lengthMax) return
    this.#needsComma = false
    this.#openDocument().write(this.#line)
    this.#line = ''
  }

  end(): void {
    // Treat a last line that begins like JSON as a document, because it may be a truncated one-line export whose
    // complete entries can still be used.
    if (/^[[{]/.test(this.#line)) this.#openDocument()
    this.#takeLine(this.#line)
    this.#endDocument()
  }

  #takeLine(line: string): void {
    if (this.#row !== null) {
      const goesOn = /^[\s}]/.test(line) && this.#row.length < this.#lengthMax
      if (goesOn) this.#row += line
      if (goesOn && !hasOpenQuote(line)) return
      this.#onRecord(this.#row, false)
      this.#row = null
      if (goesOn) return
    }
    // A line that was truncated after a comma looks like the start of a document. A missing comma after the next entry
    // shows that it was not, so the document ends here.
    if (this.#needsComma && /^\s*[^\s,\]}]/.test(line)) this.#endDocument()
    if (this.#document !== null || opensDocument(line)) {
      const document = this.#openDocument()
      document.write(line)
      this.#needsComma = /[\]}]/.test(line.trimEnd().slice(-1))
      if (!document.goesOn) this.#endDocument()
    } else if (line.trimEnd().endsWith('"{') && hasOpenQuote(line)) this.#row = line
    else if (line.trim() !== '') this.#onRecord(line, false)
  }

  #openDocument(): DocumentSplitter {
    return (this.#document ??= new DocumentSplitter(this.#lengthMax, (part) => this.#onRecord(part, true)))
  }

  #endDocument(): void {
    if (this.#document?.isWhole === false) this.#onRecord('', false)
    this.#document?.end()
    this.#needsComma = false
    this.#document = null
  }
}
