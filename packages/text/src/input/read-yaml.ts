/** Parses the YAML that users pass, within the limits of `limits.ts`. Callers decide what its documents mean. */

import {
  Composer,
  isAlias,
  isCollection,
  isPair,
  isScalar,
  Lexer,
  Parser,
  type Alias,
  type CST,
  type Document,
  type DocumentOptions,
  type ParseOptions,
  type SchemaOptions,
} from 'yaml'
import {
  YAML_DEPTH_MAX,
  YAML_DOCUMENTS_MAX,
  YAML_EXPANDED_LENGTH_MAX,
  YAML_FILE_VALUES_MAX,
  YAML_TOKENS_MAX,
  YAML_VALUES_MAX,
} from './limits.ts'

export { applyMerges, isMergeKey } from './merge-keys.ts'

export interface YamlDocument {
  readonly document: Document.Parsed
  /**
   * Maps each alias to the node that it refers to. An alias whose anchor does not exist has no entry, and the map is
   * empty if the document has a syntax error.
   */
  readonly targets: ReadonlyMap<Alias, unknown>
}

export interface YamlExcess {
  /** A message that names the exceeded limit. It never quotes the input, which may contain a credential. */
  readonly excess: string
  readonly offset: number
}

/**
 * Counts how much of each limit the documents of one file have used so far. YAML that is embedded in a string of
 * another YAML document counts toward the limits of the same file.
 */
export interface YamlUsage {
  documents: number
  values: number
  characters: number
}

/**
 * The maximum number of syntax errors that the parser records. Each error takes a kilobyte for its stack trace, and two
 * characters of input are enough to cause one.
 */
const ERRORS_MAX = 1_000

class ExcessError extends Error {
  readonly offset: number

  constructor(message: string, offset: number) {
    super(message)
    this.offset = offset
  }
}

/**
 * Yields the YAML documents in the text one by one. If a limit is exceeded, it yields a `YamlExcess` and stops. The
 * caller must check for duplicate keys, and read each mapping through `applyMerges`.
 */
export function* readYamlDocuments(
  text: string,
  options: ParseOptions & DocumentOptions & SchemaOptions = {},
  usage: YamlUsage = { documents: 0, values: 0, characters: 0 },
): Generator<YamlDocument | YamlExcess, undefined> {
  // The library's check for duplicate keys is turned off, because it takes quadratic time.
  const composer = new Composer({ ...options, uniqueKeys: false })
  limitErrors(composer)
  try {
    for (const document of composer.compose(parseTokens(text))) {
      if (++usage.documents > YAML_DOCUMENTS_MAX)
        throw new ExcessError(`more than ${YAML_DOCUMENTS_MAX} documents`, document.range[0])
      const isValid = document.errors.length === 0
      yield { document, targets: isValid ? resolveAliases(document, usage) : new Map() }
    }
  } catch (error) {
    if (!(error instanceof ExcessError)) throw error
    yield { excess: error.message, offset: error.offset }
  }
}

/** Limits the composer to ERRORS_MAX errors. The library has no option for that, so a private member is replaced. */
function limitErrors(composer: Composer): void {
  const report = composer['onError'] as (...parts: readonly unknown[]) => void
  const counts = { errors: 0, warnings: 0 }
  composer['onError'] = (source: unknown, code: unknown, message: unknown, isWarning?: boolean): void => {
    if (counts[isWarning === true ? 'warnings' : 'errors']++ < ERRORS_MAX) report(source, code, message, isWarning)
  }
}

/**
 * Yields the parser's tokens, and stops as soon as a limit is exceeded, because the syntax tree takes hundreds of times
 * the memory of the text.
 */
function* parseTokens(text: string): Generator<CST.Token> {
  const parser = new Parser()
  let tokens = 0
  let errors = 0
  for (const lexeme of new Lexer().lex(text)) {
    for (const token of parser.next(lexeme)) {
      if (token.type === 'document') tokens = 0
      if (token.type !== 'error' || errors++ < ERRORS_MAX) yield token
    }
    tokens += countLines(lexeme)
    if (tokens > YAML_TOKENS_MAX)
      throw new ExcessError(`more than ${YAML_TOKENS_MAX} words, marks and lines in one document`, parser.offset - 1)
    // The parser's stack holds the open collections plus two more items: the document and the current value.
    if (parser.stack.length > YAML_DEPTH_MAX + 2)
      throw new ExcessError(`nested deeper than ${YAML_DEPTH_MAX} levels`, parser.offset - 1)
  }
  yield* parser.end()
}

/** Counts the lines of a lexeme, such as a long scalar. A line break at its end does not begin another line. */
function countLines(lexeme: string): number {
  let lines = 1
  for (let at = lexeme.indexOf('\n'); at >= 0 && at < lexeme.length - 1; at = lexeme.indexOf('\n', at + 1)) lines += 1
  return lines
}

/**
 * Returns the node that each alias in the document refers to. It also counts values as if all aliases were expanded,
 * and throws as soon as a limit is exceeded.
 */
function resolveAliases(document: Document.Parsed, usage: YamlUsage): ReadonlyMap<Alias, unknown> {
  const anchors = new Map<string, unknown>()
  const targets = new Map<Alias, unknown>()
  const open = new Set<unknown>()
  let values = 0

  /**
   * Counts a node and its children toward the limits. `outer` is the outermost alias through which the node was
   * reached, or null if the node is visited at the place where it is written.
   */
  function visit(node: unknown, depth: number, outer: Alias | null, isKey: boolean = false): void {
    if (isPair(node)) {
      visit(node.key, depth, outer, true)
      return visit(node.value, depth, outer)
    }
    if (isAlias(node)) {
      if (outer === null && anchors.has(node.source)) targets.set(node, anchors.get(node.source))
      if (open.has(targets.get(node))) throw new ExcessError('an alias is inside its own anchor', findOffset(node))
      return visit(targets.get(node), depth, outer ?? node, isKey)
    }
    if (!isKey || isCollection(node)) {
      values += 1
      usage.values += 1
    }
    if (isScalar(node)) usage.characters += node.source?.length ?? 0
    const excess = findExcess(depth, values, usage)
    if (excess !== null) throw new ExcessError(`${excess} after expanding aliases`, findOffset(outer ?? node))
    if (!isScalar(node) && !isCollection(node)) return
    if (outer === null && node.anchor !== undefined) anchors.set(node.anchor, node)
    if (isScalar(node)) return
    open.add(node)
    for (const item of node.items) visit(item, depth + 1, outer)
    open.delete(node)
  }

  visit(document.contents, 0, null)
  return targets
}

function findExcess(depth: number, values: number, usage: YamlUsage): string | null {
  if (depth > YAML_DEPTH_MAX) return `nested deeper than ${YAML_DEPTH_MAX} levels`
  if (values > YAML_VALUES_MAX) return `more than ${YAML_VALUES_MAX} values`
  if (usage.values > YAML_FILE_VALUES_MAX) return `more than ${YAML_FILE_VALUES_MAX} values in all documents`
  return usage.characters > YAML_EXPANDED_LENGTH_MAX ? `more than ${YAML_EXPANDED_LENGTH_MAX} characters` : null
}

const findOffset = (node: unknown): number =>
  isAlias(node) || isScalar(node) || isCollection(node) ? (node.range?.[0] ?? 0) : 0
