/** Parses Helm values and manifests as Helm does: merge keys are supported, and the last of two duplicate keys wins. */

import type { JsonValue } from '@fourtwelve/protocol'
import { UserError } from '@fourtwelve/text'
import { applyMerges, isMergeKey, readYamlDocuments, type YamlDocument, type YamlUsage } from '@fourtwelve/text/yaml'
import { isAlias, isMap, isPair, isScalar, isSeq, type Pair } from 'yaml'

/**
 * The most characters that a Kubernetes file may have. The limit leaves room for rendered manifests, which reach a
 * megabyte with their custom resource definitions.
 */
const MANIFEST_LENGTH_MAX = 4_194_304

const SYNTAX_HINT = 'check the quotes, and indent with spaces. Render a template of a chart first, with `helm template`'
const SIZE_HINT = "pass only Vault's part"

/**
 * Parses a YAML text and returns its documents. `path` names the text in errors. Throws UserError if the YAML is
 * invalid or too large.
 */
export type ParseDocuments = (path: string, text: string) => readonly JsonValue[]

/**
 * Cleans up a text that was pasted from a web page or a chat. No-break spaces become ordinary spaces, all line endings
 * become `\n`, and the lines of code fences become empty.
 */
const cleanPastedText = (text: string): string =>
  text
    .replaceAll('\u00A0', ' ')
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(/^```.*$/gm, '')

/**
 * Creates the YAML parser for one file. The limits on the number of documents, values and characters apply to the file
 * and any YAML embedded in its strings together.
 */
export function createFileParser(): ParseDocuments {
  const usage: YamlUsage = { documents: 0, values: 0, characters: 0 }
  return (path, pasted) => {
    if (pasted.length > MANIFEST_LENGTH_MAX)
      throw new UserError(`${path} is longer than the limit of ${MANIFEST_LENGTH_MAX} characters: ${SIZE_HINT}`)
    const text = cleanPastedText(pasted)
    const refuse = (offset: number, problem: string): never => {
      throw new UserError(`${path}:${text.slice(0, offset).split('\n').length}: ${problem}`)
    }
    return Array.from(readYamlDocuments(text, {}, usage), (read) => {
      if ('excess' in read) return refuse(read.offset, `${read.excess}: ${SIZE_HINT}`)
      // The parser's own message is not shown, because it quotes the text, which may contain a credential.
      const [error] = read.document.errors
      if (error !== undefined) return refuse(error.pos[0], `invalid YAML: ${SYNTAX_HINT}`)
      return convertDocument(read, refuse)
    })
  }
}

/**
 * Converts a YAML document to JSON. The library's `toJS` is not used, because it takes quadratic time for aliases and
 * refuses an anchor that is used 100 times.
 */
function convertDocument(
  { document, targets }: YamlDocument,
  refuse: (offset: number, problem: string) => never,
): JsonValue {
  function convert(node: unknown): JsonValue {
    if (isAlias(node)) {
      if (targets.has(node)) return convert(targets.get(node))
      return refuse(node.range?.[0] ?? 0, 'invalid YAML: an alias has no anchor: quote a value that begins with *')
    }
    if (isSeq(node)) return node.items.map(convert)
    if (isMap(node)) return convertPairs(node.items)
    if (isPair(node)) return convertPairs([node])
    if (!isScalar(node)) return null
    const { value, source = null } = node
    if (typeof value === 'number') return Number.isFinite(value) ? value : null
    return value === null || typeof value === 'string' || typeof value === 'boolean' ? value : source
  }

  function convertPairs(pairs: readonly Pair[]): JsonValue {
    const entries = new Map<string, JsonValue>()
    for (const { key, value } of applyMerges(pairs, targets)) {
      const name = convert(key) ?? ''
      // An unquoted template such as `{{ .Release.Name }}` parses as a mapping whose key is a mapping. Such a key
      // becomes the empty string.
      entries.set(typeof name === 'object' ? '' : String(name), convert(value))
      if (isScalar(key) && isMergeKey(key))
        return refuse(key.range?.[0] ?? 0, 'invalid YAML: `<<` must be followed by mappings')
    }
    return Object.fromEntries(entries)
  }

  return convert(document.contents)
}
