/** Lists the settings of a server's configuration, in HCL or JSON, without interpreting them. */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { readJson, UserError } from '@fourtwelve/text'
import { parseHcl, type HclItem } from '@fourtwelve/vault-sdk/formats'

/**
 * One setting of a configuration. Its `path` includes the names of the enclosing blocks, as in `storage.raft.path`. An
 * empty block is a setting with the value `{}`.
 */
export interface Setting {
  readonly path: string
  readonly value: JsonValue
  /** The line number of the setting in an HCL file, or 0 in a JSON file. */
  readonly line: number
  /**
   * Has a symbol for each of the first two names of `path`, which identifies the block that the name belongs to. The
   * settings of two `listener "tcp"` blocks have the same paths, but different symbols.
   */
  readonly blocks: readonly symbol[]
}

/**
 * The most characters that a configuration may have. The limit protects memory, because the syntax tree takes a hundred
 * times the size of the text. A real configuration has a few thousand characters.
 */
const CONFIG_LENGTH_MAX = 1_048_576
/**
 * The most characters in the full path of a setting. The limit protects memory, because the path of every setting in a
 * block repeats the block's name.
 */
const NAME_LENGTH_MAX = 500
const ERROR_LENGTH_MAX = 200
const BLOCK_DEPTH_MAX = 2

export function listSettings(file: string, text: string): readonly Setting[] {
  if (text.length > CONFIG_LENGTH_MAX)
    throw new UserError(
      `${file} is longer than the limit of ${CONFIG_LENGTH_MAX} characters for a server's configuration: check that it is the right file`,
    )
  if (text.trimStart().startsWith('{')) {
    const read = readJson(text)
    if ('value' in read) return flattenJson(file, [], [], read.value)
    throw new UserError(`${file}${read.line === null ? '' : `:${read.line}`}: ${read.error}`)
  }
  // Web pages and chat programs replace spaces with no-break spaces, so those are changed back.
  const document = parseHcl(text.replaceAll('\u00A0', ' ').replaceAll(/\r\n?/g, '\n'))
  if (document.kind === 'items') return document.items.flatMap((item) => flattenHcl(file, [], [], item))
  throw new UserError(
    /^[ \t]*[\w-]+: *[|>]/m.test(text)
      ? `${file} looks like YAML, but not like values for the Helm chart of Vault or OpenBao. If it has a configuration inside, as values for Bitnami's chart do, save the HCL alone`
      : `${file}: invalid HCL: ${shortenError(document.error)}`,
  )
}

/**
 * Shortens an HCL syntax error. The full error names every list that encloses the mistake, and may quote a key of any
 * length.
 */
function shortenError(error: string): string {
  const inner = error.replace(/^(?:At [\d:]+ error while trying to parse \w+ within list: )+/, '')
  const half = ERROR_LENGTH_MAX / 2
  return inner.length > ERROR_LENGTH_MAX ? `${inner.slice(0, half)}…${inner.slice(-half)}` : inner
}

function extendPath(place: string, outer: readonly string[], names: readonly string[]): readonly string[] {
  const path = [...outer, ...names]
  if (path.reduce((length, name) => length + name.length + 1, -1) <= NAME_LENGTH_MAX) return path
  throw new UserError(
    `${place}: the name of a setting with its blocks is longer than the limit of ${NAME_LENGTH_MAX} characters: look for a missing brace or quote`,
  )
}

/** Returns `blocks` for the settings of a new block: the symbols of the enclosing blocks, followed by a new one. */
function enterBlock(enclosing: Setting['blocks'], path: readonly string[]): Setting['blocks'] {
  const block = Symbol('block')
  return path.slice(0, BLOCK_DEPTH_MAX).map((_, depth) => enclosing[depth] ?? block)
}

function flattenJson(
  file: string,
  path: readonly string[],
  enclosing: Setting['blocks'],
  value: JsonValue,
): readonly Setting[] {
  if (Array.isArray(value) && value.some(isJsonObject))
    return value.flatMap((item) => flattenJson(file, path, enclosing, item))
  const blocks = enterBlock(enclosing, path)
  const entries = isJsonObject(value) ? Object.entries(value) : []
  if (entries.length === 0) return path.length === 0 ? [] : [{ path: path.join('.'), value, line: 0, blocks }]
  return entries.flatMap(([key, inner]) => flattenJson(file, extendPath(file, path, [key]), blocks, inner))
}

function flattenHcl(
  file: string,
  outer: readonly string[],
  enclosing: Setting['blocks'],
  { keys, value }: HclItem,
): readonly Setting[] {
  const line = keys[0]?.position.line ?? 0
  const names = keys.map(({ name }) => name)
  const path = extendPath(`${file}:${line}`, outer, names)
  const nodes = value.kind === 'list' ? value.elements : [value]
  const inner = nodes.flatMap((node) => {
    const blocks = enterBlock(enclosing, path)
    return node.kind === 'object' ? node.items.flatMap((item) => flattenHcl(file, path, blocks, item)) : []
  })
  if (inner.length > 0) return inner
  const texts = nodes.map((node) => (node.kind === 'literal' ? node.value : {}))
  return [
    {
      path: path.join('.'),
      value: value.kind === 'list' ? texts : (texts[0] ?? null),
      line,
      blocks: enterBlock(enclosing, path),
    },
  ]
}
