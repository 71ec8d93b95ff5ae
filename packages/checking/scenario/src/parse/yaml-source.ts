/**
 * Parses YAML 1.2 with merge keys (or JSON) into plain data, and finds the line and column of each value. Duplicate
 * keys and values that JSON cannot represent are errors. The limits that fourtwelve has for all YAML input apply.
 */

import type { JsonValue } from '@fourtwelve/protocol'
import { applyMerges, isMergeKey, readYamlDocuments, type YamlDocument } from '@fourtwelve/text/yaml'
import { isAlias, isMap, isPair, isScalar, isSeq, type Alias, type Document, type YAMLMap } from 'yaml'
import type { Finding, Path } from '../problems/problem.ts'
import { findUnquotedPlaceholders, maskPlaceholders, UNQUOTED_PLACEHOLDER } from './unquoted-placeholders.ts'
import { caretExcerpt, explainLine, explainYamlError, NO_BREAK_SPACE } from './yaml-errors.ts'

/** The maximum length of a file in UTF-16 code units, which is ten times the largest handwritten scenario. */
export const TEXT_LENGTH_MAX = 262_144
/** The maximum number of syntax errors that are reported for one text. */
const SYNTAX_ERRORS_MAX = 20

interface Place {
  /** Lines count from 1. */
  readonly line: number
  /** Columns count UTF-16 code units, from 1. */
  readonly column: number
  /** False if the text does not contain the path. Then this is the place of its closest parent. */
  readonly exact: boolean
}

export interface Source {
  readonly value: JsonValue
  readonly warnings: readonly SyntaxProblem[]
  /** The start of the value at a path, or of its key. */
  locate(path: Path, at: 'key' | 'value'): Place
}

interface SyntaxProblem {
  readonly line: number
  readonly column: number
  readonly message: string
  /** The line, and a caret below the column. */
  readonly excerpt?: string
}

type ReadYaml = Source | { readonly problems: readonly SyntaxProblem[] }

/** Parses YAML. If the text is only one value of a file, as with `--set`, `at` is the path of that value. */
export function readYaml(text: string, at: string = ''): ReadYaml {
  if (text.length > TEXT_LENGTH_MAX) {
    return {
      problems: [
        { line: 1, column: 1, message: `the text has ${text.length} characters, but the limit is ${TEXT_LENGTH_MAX}` },
      ],
    }
  }
  const lines = lineStarts(text)
  const problemAt = (offset: number, message: string): SyntaxProblem => ({ ...placeAt(lines, offset), message })
  // The parser does not end a line at CR, so a comment would hide the lines after it.
  const loneCr = text.search(/\r[^\r\n]/)
  if (loneCr >= 0) return { problems: [problemAt(loneCr, 'this line ends with CR alone: save it with LF or CRLF')] }
  const [first, second] = readYamlDocuments(text, { schema: 'core' })
  if (first === undefined) return { problems: [problemAt(0, 'empty document')] }
  if ('excess' in first) return { problems: [problemAt(first.offset, first.excess)] }
  const { document, targets } = first
  if (document.errors.length + document.warnings.length > 0)
    return { problems: listSyntaxProblems(text, lines, document) }
  if (second !== undefined) {
    const offset = 'excess' in second ? second.offset : second.document.range[0]
    return { problems: [problemAt(offset, 'second document in one file: use a file for each')] }
  }
  const plain = new PlainReader(targets)
  const value = plain.read(document.contents, at)
  if (plain.errors.length > 0) {
    return {
      problems: plain.errors.slice(0, SYNTAX_ERRORS_MAX).map((error) => problemAt(error.offset, error.message)),
    }
  }
  const warnings = [...plain.idleMerges].slice(0, SYNTAX_ERRORS_MAX).map((offset) => problemAt(offset, IDLE_MERGE))
  return { value, warnings, locate: (path, part) => locate(lines, document, plain, path, part) }
}

function listSyntaxProblems(text: string, lines: readonly number[], document: Document): readonly SyntaxProblem[] {
  const problems = listMistakes(text, document).map(({ offset, message }): SyntaxProblem => {
    const place = placeAt(lines, offset)
    const line = text.slice(lines[place.line - 1] ?? 0, lines[place.line] ?? text.length)
    return { ...place, message: explainLine(line) ?? message, excerpt: caretExcerpt(line, place.column) }
  })
  return firstPerLine(problems).slice(0, SYNTAX_ERRORS_MAX)
}

interface Mistake {
  readonly offset: number
  readonly message: string
}

/** Lists the parser's errors. An unquoted placeholder is listed in place of all the errors that it causes. */
function listMistakes(text: string, document: Document): readonly Mistake[] {
  const explain = ({ errors, warnings }: Document): readonly Mistake[] =>
    [...errors, ...warnings].map((error) => ({
      offset: withinText(text, error.pos[0]),
      message: explainYamlError(error),
    }))
  const [masked] = text.includes('${') ? readYamlDocuments(maskPlaceholders(text), { schema: 'core' }) : []
  if (masked === undefined || 'excess' in masked) return explain(document)
  const unquoted = findUnquotedPlaceholders(text, masked.document).map((offset) => ({
    offset,
    message: UNQUOTED_PLACEHOLDER,
  }))
  if (unquoted.length === 0) return explain(document)
  return [...unquoted, ...explain(masked.document)].toSorted((a, b) => a.offset - b.offset)
}

/** Empty lines and comments. */
const LINES_WITHOUT_VALUES = /(?:[ \t]*(?:#.*)?\r?\n)*/y

/**
 * An error at the end of the text is reported after its last character, not on the empty lines that follow.
 * The parser reports wrong indentation on the empty lines and comments before the line that has it.
 */
function withinText(text: string, offset: number): number {
  if (text.slice(offset).trim() === '') return Math.min(offset, text.trimEnd().length)
  if (offset > 0 && text[offset - 1] !== '\n') return offset
  LINES_WITHOUT_VALUES.lastIndex = offset
  return offset + (LINES_WITHOUT_VALUES.exec(text)?.[0].length ?? 0)
}

/** One mistake can cause several parser errors in its line. The first describes it best. */
function firstPerLine(problems: readonly SyntaxProblem[]): readonly SyntaxProblem[] {
  const lines = new Set<number>()
  return problems.filter(({ line }) => lines.size !== lines.add(line).size)
}

const IDLE_MERGE = '`<<` merges only mappings, so it is an ordinary key here: write `<<: *name`, or quote it'

/** The paths of the server's version, in a configuration of `serve` and in a scenario. */
const VERSION_PATHS: ReadonlySet<string | null> = new Set(['version', 'server.version'])

/** Returns the path of `key` in the mapping at `at`, or null if that mapping cannot contain the server's version. */
const enter = (at: string | null, key: string): string | null =>
  at === '' ? key : at === 'server' ? `${at}.${key}` : null

/**
 * Returns a version such as 1.10 as it is written, because YAML reads it as the number 1.1. Returns null for a number
 * that a program may have written as JSON, because a trailing zero would be lost already. Also returns null for 1.0,
 * which is the version of the scenario format.
 */
function readVersion(node: unknown, key: unknown): string | null {
  if (!isScalar(node) || typeof node.value !== 'number' || node.value === 1) return null
  const { source = '' } = node
  const mayBeGenerated = isScalar(key) && key.type === 'QUOTE_DOUBLE' && source === String(node.value)
  return /^\d+\.\d+$/.test(source) && !mayBeGenerated ? source : null
}

/** Converts YAML nodes to JSON. */
class PlainReader {
  readonly errors: Mistake[] = []
  /**
   * The offsets of the `<<` keys whose value cannot be merged. Such a key is not an error, because a request body may
   * have a field named `<<`.
   */
  readonly idleMerges: Set<number> = new Set()
  /** The node that each alias refers to. */
  readonly targets: YamlDocument['targets']
  /** The pairs of each mapping by key, so that locating a value takes no search. */
  readonly rows: Map<unknown, ReadonlyMap<string, { readonly key: unknown; readonly value: unknown }>> = new Map()

  constructor(targets: YamlDocument['targets']) {
    this.targets = targets
  }

  read(node: unknown, at: string | null = null, key?: unknown): JsonValue {
    if (this.errors.length > SYNTAX_ERRORS_MAX) return null
    if (isAlias(node)) return this.readAlias(node, at)
    if (isMap(node)) return this.readMap(node, at)
    if (isSeq(node)) return node.items.map((item) => this.read(item))
    if (node === null) return null
    return (VERSION_PATHS.has(at) ? readVersion(node, key) : null) ?? this.readScalar(node)
  }

  private readAlias(alias: Alias, at: string | null): JsonValue {
    if (!this.targets.has(alias)) return this.fail(alias, `no anchor &${alias.source} before this alias`)
    return this.read(this.targets.get(alias), at)
  }

  private readMap(map: YAMLMap, at: string | null): JsonValue {
    const rows = new Map<string, JsonValue>()
    const pairs = new Map<string, { readonly key: unknown; readonly value: unknown }>()
    this.rows.set(map, pairs)
    const [, second] = map.items.filter(({ key }) => isMergeKey(key))
    if (second !== undefined)
      return this.fail(second, 'duplicate key "<<": merge a list, as in `<<: [*first, *second]`')
    for (const pair of applyMerges(map.items, this.targets)) {
      const { key, value } = pair
      if (isMergeKey(key)) this.idleMerges.add(offsetOf(key) ?? 0)
      const text = keyText(key)
      if (text !== null) pairs.set(text, pair)
      if (text === null) this.fail(key, 'a key must be text')
      else if (hasStraySpace(key, text)) this.fail(key, 'no-break space at a key: replace it with an ordinary one')
      else if (rows.has(text)) this.fail(key, `duplicate key "${text}"`)
      else if (text === '__proto__') this.fail(key, 'the key "__proto__" is not allowed')
      else rows.set(text, this.read(value, enter(at, text), key))
    }
    return Object.fromEntries(rows)
  }

  private readScalar(node: unknown): JsonValue {
    const value = isScalar(node) ? node.value : undefined
    if (value === null || typeof value === 'string' || typeof value === 'boolean') return value
    if (typeof value === 'number' && Number.isFinite(value)) return value
    return this.fail(node, 'not a JSON value: put it in quotes')
  }

  private fail(node: unknown, message: string): null {
    this.errors.push({ offset: offsetOf(node) ?? 0, message })
    return null
  }
}

/** YAML reads a no-break space before a key, or after its colon, as a part of the key. */
const hasStraySpace = (key: unknown, text: string): boolean =>
  isScalar(key) && key.type === 'PLAIN' && text.split(/:|^-/).some((part) => NO_BREAK_SPACE.test(part.charAt(0)))

function keyText(key: unknown): string | null {
  const value = isScalar(key) ? key.value : undefined
  if (value === null) return ''
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? String(value) : null
}

function offsetOf(node: unknown): number | null {
  if (isPair(node)) return offsetOf(node.key)
  return isMap(node) || isSeq(node) || isScalar(node) || isAlias(node) ? (node.range?.[0] ?? null) : null
}

/** The offset of each line. The LineCounter of the yaml package misses lines inside invalid YAML. */
function lineStarts(text: string): number[] {
  const starts = [0]
  for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', end + 1)) starts.push(end + 1)
  return starts
}

function placeAt(starts: readonly number[], offset: number): { line: number; column: number } {
  const line = Math.max(
    0,
    starts.findLastIndex((start) => start <= offset),
  )
  return { line: line + 1, column: offset - (starts[line] ?? 0) + 1 }
}

function locate(
  lines: readonly number[],
  document: Document.Parsed,
  plain: PlainReader,
  path: Path,
  at: Finding['at'],
): Place {
  let node: unknown = document.contents
  let offset = offsetOf(node) ?? 0
  for (const [depth, part] of path.entries()) {
    const inside = isAlias(node) ? plain.targets.get(node) : node
    const pair = isMap(inside) ? plain.rows.get(inside)?.get(String(part)) : undefined
    const item: unknown = isSeq(inside) && typeof part === 'number' ? inside.items[part] : pair?.value
    if (pair === undefined && item === undefined) return { ...placeAt(lines, offset), exact: false }
    const last = depth === path.length - 1
    offset = offsetOf(last && at === 'key' && pair !== undefined ? pair.key : item) ?? offsetOf(pair?.key) ?? offset
    node = item
  }
  return { ...placeAt(lines, offset), exact: true }
}
