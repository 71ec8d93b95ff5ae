/** Reads a file of Terraform, in HCL or JSON, into the shape of Terraform's JSON syntax. */

import type { JsonObject, JsonValue } from '@fourtwelve/protocol'
import { tryJson } from '@fourtwelve/text'
import type { Node, Parser } from 'web-tree-sitter'

export interface TerraformFile {
  /** The file's content. An expression other than a plain string or an object appears as `${EXPRESSION}`. */
  readonly content: JsonValue
  /**
   * The first line that could not be parsed, or null. If there is such a line, any block may be missing from `content`.
   */
  readonly badLine: number | null
}

/** Blocks and objects are read down to this depth, because no setting that matters here is nested deeper. */
const BLOCK_LEVELS_MAX = 3
const CACHED_FILES_MAX = 1_000

let loading: Promise<Parser> | undefined
let parser: Parser | undefined
const parsed = new Map<string, TerraformFile>()

/**
 * Loads the parser, which is WebAssembly and so loads only asynchronously. Await this before calling `parseTerraform`.
 */
export async function loadHclParser(): Promise<void> {
  loading ??= import('./hcl-parser.ts').then(({ createHclParser }) => createHclParser())
  parser = await loading
}

export function parseTerraform(name: string, text: string): TerraformFile {
  if (name.endsWith('.json')) return { content: tryJson(text) ?? null, badLine: null }
  const file = parsed.get(text) ?? parseHcl(text)
  if (parsed.size < CACHED_FILES_MAX) parsed.set(text, file)
  return file
}

/**
 * Rewrites valid forms that the grammar misreads: a number such as `1e3`, and a key in parentheses at the start of a
 * line. The length stays the same, so that names and values can be read from the original text.
 */
const avoidMisreadings = (text: string): string =>
  text
    .replaceAll(/(?<=\d)e[+-]?(?=\d)/gi, (exponent) => '0'.repeat(exponent.length))
    .replaceAll(/^([ \t]*)\(([\w.-]+)\)(?=[ \t]*[=:])/gm, '$1 $2 ')

function parseHcl(text: string): TerraformFile {
  const tree = parser?.parse(avoidMisreadings(text))
  if (tree == null) throw new Error('loadHclParser must be called first')
  try {
    const badRows: number[] = []
    for (let node = tree.rootNode; node.hasError;) {
      const inner = node.children.find(({ hasError }) => hasError)
      if (inner === undefined) badRows.push(node.startPosition.row)
      if (inner === undefined) break
      node = inner
    }
    const content = convertBody(tree.rootNode, 0, { text, badRows })
    return { content, badLine: badRows[0] === undefined ? null : badRows[0] + 1 }
  } finally {
    tree.delete()
  }
}

const listChildren = (node: Node, ...types: readonly string[]): readonly Node[] =>
  node.namedChildren.filter(({ type }) => types.includes(type))

interface Source {
  readonly text: string
  /** Collects the rows that could not be parsed. */
  readonly badRows: number[]
}

function convertBody(parent: Node, level: number, source: Source): JsonObject {
  const read = ({ startIndex, endIndex }: Node): string => source.text.slice(startIndex, endIndex)
  const fields = new Map<string, JsonValue[]>()
  let endOfAttribute = -1
  for (const item of listChildren(parent, 'body').flatMap((body) => listChildren(body, 'attribute', 'block'))) {
    // An item on the line where an attribute ends counts as an error. The grammar ignores line breaks, so that item is
    // probably the rest of a value that was misread.
    if (item.startPosition.row === endOfAttribute) source.badRows.push(endOfAttribute)
    const [name = '', ...labels] = listChildren(item, 'identifier', 'string_lit').map((node) => unquote(read(node)))
    const [expression] = listChildren(item, 'expression')
    if (expression !== undefined) endOfAttribute = item.endPosition.row
    const value =
      expression !== undefined
        ? convertExpression(expression, level, read)
        : labels.reduceRight<JsonValue>(
            (inner, label) => ({ [label]: inner }),
            level < BLOCK_LEVELS_MAX ? convertBody(item, level + 1, source) : {},
          )
    fields
      .set(name, fields.get(name) ?? [])
      .get(name)
      ?.push(value)
  }
  return Object.fromEntries(fields)
}

function convertExpression(expression: Node, level: number, read: (node: Node) => string): JsonValue {
  const text = read(expression)
  const inner = expression.namedChildren.length === 1 ? expression.firstNamedChild?.firstNamedChild : null
  if (inner?.type === 'string_lit' && text.startsWith('"')) return unquote(text)
  if (inner?.type !== 'object' || level >= BLOCK_LEVELS_MAX) return `\${${text}}`
  return Object.fromEntries(
    listChildren(inner, 'object_elem').flatMap((element) => {
      const [key, value] = listChildren(element, 'expression')
      return key && value ? [[unquote(read(key)), convertExpression(value, level + 1, read)]] : []
    }),
  )
}

function unquote(text: string): string {
  const value = tryJson(text)
  return typeof value === 'string' ? value : text
}
