/**
 * Decodes the fields of a parsed text into strings, lists, values and parameter rules, with Vault's error texts.
 * Invariant: the first error is kept. After it, the results are meaningless.
 */

import type { JsonObject, JsonValue } from '@fourtwelve/protocol'
import { goQuote } from '../go/text.ts'
import { NOWHERE, positionText, type HclItem, type HclLiteral, type HclNode, type Position } from './syntax.ts'

export class HclDecoder {
  #error: string | null = null

  get error(): string | null {
    return this.#error
  }

  /** Decodes a string, or returns null if the key is absent. If the key is repeated, the last value counts. */
  text(items: readonly HclItem[], key: string, name: string): string | null {
    let text: string | null = null
    for (const part of partsOf(items, key)) text = this.#string(part, name)
    return text
  }

  /** Decodes a list of strings, or returns null if the key is absent. If the key is repeated, the lists are joined. */
  texts(items: readonly HclItem[], key: string, name: string): readonly string[] | null {
    let texts: string[] | null = null
    for (const part of partsOf(items, key)) {
      texts ??= []
      for (const [i, element] of this.#elements(part).entries()) texts.push(this.#string(element, `${name}[${i}]`))
    }
    return texts
  }

  /** Decodes a map of lists with lowercase keys, or returns null if `key` is absent. Repeated maps are merged. */
  parameters(items: readonly HclItem[], key: string, name: string): ReadonlyMap<string, readonly JsonValue[]> | null {
    let rules: Map<string, JsonValue[]> | null = null
    for (const part of partsOf(items, key)) {
      rules ??= new Map()
      for (const [parameter, value] of this.#entries(part, name)) {
        const values = this.#values(value, `${name}.${parameter}`)
        const known = rules.get(parameter.toLowerCase())
        if (known === undefined) rules.set(parameter.toLowerCase(), [...values])
        else for (const more of values) known.push(more)
      }
    }
    return rules
  }

  /** Decodes any value, or returns undefined if the key is absent. If the key is repeated, the last value counts. */
  value(items: readonly HclItem[], key: string, name: string): JsonValue | undefined {
    let value: JsonValue | undefined
    for (const part of partsOf(items, key)) value = this.#value(part, name, false)
    return value
  }

  #string(part: Part, name: string): string {
    if (part.kind === 'literal' && part.type !== 'FLOAT' && part.type !== 'BOOL') return part.value
    return this.#fail(part, `${name}: unknown type for string ${goTypeOf(part)}`, '')
  }

  #elements(part: Part): readonly Part[] {
    if (part.kind === 'list') return part.elements
    if (part.kind === 'object') return [part]
    if (part.kind === 'items') return part.items.map((item) => ({ kind: 'item', item }))
    return this.#fail(part, `unknown slice type: ${goTypeOf(part)}`, [])
  }

  #values(part: Part, name: string): readonly JsonValue[] {
    return this.#elements(part).map((element, i) => this.#value(element, `${name}[${i}]`, true))
  }

  /** Items with several keys are grouped by the first one. */
  #entries(part: Part, name: string): readonly (readonly [string, Part])[] {
    const items =
      part.kind === 'item' ? [part.item] : part.kind === 'object' || part.kind === 'items' ? part.items : null
    if (items === null) return this.#fail(part, `${name}: not an object type for map (${goTypeOf(part)})`, [])
    const groups = groupedByFirstKey(items)
    const seen = new Set<string>()
    const entries: (readonly [string, Part])[] = []
    for (const { keys, value } of items) {
      const key = keys[0]?.name
      if (key === undefined) return this.#fail(part, `${name}: map must have string keys`, [])
      if (seen.has(key)) continue
      if (keys.length === 1) entries.push([key, value])
      else {
        seen.add(key)
        entries.push([key, { kind: 'items', items: groups.get(key.toLowerCase()) ?? [] }])
      }
    }
    return entries
  }

  /** Vault decodes an object in a list as a map, and elsewhere as a list of maps. */
  #value(part: Part, name: string, inList: boolean): JsonValue {
    switch (part.kind) {
      case 'literal':
        return this.#scalar(part)
      case 'list':
        return this.#values(part, name)
      case 'item':
        this.#error ??= `${name}: cannot decode into interface: ${goTypeOf(part)}`
        return null
      case 'object':
      case 'items':
        if (inList) return this.#object(part, name)
        return this.#elements(part).map((element, i) => this.#object(element, `${name}[${i}]`))
    }
  }

  #object(part: Part, name: string): JsonObject {
    const entries = this.#entries(part, name)
    return Object.fromEntries(entries.map(([key, value]) => [key, this.#value(value, `${name}.${key}`, false)]))
  }

  #scalar(literal: HclLiteral): JsonValue {
    switch (literal.type) {
      case 'BOOL':
        return literal.value === 'true'
      case 'STRING':
      case 'HEREDOC':
        return literal.value
      case 'FLOAT':
        return this.#number(literal.value, Number(literal.value), Number.MAX_VALUE, 'strconv.ParseFloat')
      case 'NUMBER':
        return this.#number(literal.value, wholeNumber(literal.value), MAX_INT, 'strconv.ParseInt')
    }
  }

  #number(text: string, number: number, largest: number, reader: string): number {
    if (Math.abs(number) <= largest) return number
    const problem = Number.isNaN(number) ? 'invalid syntax' : 'value out of range'
    this.#error ??= `${reader}: parsing ${goQuote(text)}: ${problem}`
    return 0
  }

  #fail<Result>(part: Part, problem: string, result: Result): Result {
    this.#error ??= `At ${positionText(positionOf(part))}: ${problem}`
    return result
  }
}

/** The largest Go integer that is exact as a double. */
const MAX_INT = 2 ** 63 - 1024

/** Go's ParseInt with base 0: `0x1f`, `017` and `-5`. NaN for any other text. */
function wholeNumber(text: string): number {
  const digits = text.replace(/^-/, '')
  const sign = digits === text ? 1 : -1
  if (/^0[0-7]+$/.test(digits)) return sign * Number(`0o${digits.slice(1)}`)
  return /^(?:0[xX][0-9a-fA-F]+|0|[1-9]\d*)$/.test(digits) ? sign * Number(digits) : Number.NaN
}

/** A node, or items without their first key. */
type Part =
  | HclNode
  | { readonly kind: 'items'; readonly items: readonly HclItem[] }
  | { readonly kind: 'item'; readonly item: HclItem }

const GO_TYPES: Readonly<Record<Part['kind'], string>> = {
  literal: '*ast.LiteralType',
  list: '*ast.ListType',
  object: '*ast.ObjectType',
  items: '*ast.ObjectList',
  item: '*ast.ObjectItem',
}

export const goTypeOf = (part: Part): string => GO_TYPES[part.kind]

/**
 * Returns the values of the items named `key`. Labeled blocks come first, as one part, followed by each plain value.
 */
function partsOf(items: readonly HclItem[], key: string): readonly Part[] {
  const named = withoutFirstKey(items, key)
  const blocks = named.filter((item) => item.keys.length > 0)
  const values = named
    .filter((item) => item.keys.length === 0)
    .map(({ value }): Part => (value.kind === 'object' ? { kind: 'items', items: value.items } : value))
  return blocks.length > 0 ? [{ kind: 'items', items: blocks }, ...values] : values
}

/** The items whose first key is `key`, without it. The case does not matter, as in Vault. */
export const withoutFirstKey = (items: readonly HclItem[], key: string): readonly HclItem[] =>
  items
    .filter((item) => item.keys[0]?.name.toLowerCase() === key.toLowerCase())
    .map((item) => ({ ...item, keys: item.keys.slice(1) }))

/** Groups items by their first key in lower case, and removes that key from each item. */
function groupedByFirstKey(items: readonly HclItem[]): ReadonlyMap<string, readonly HclItem[]> {
  const groups = new Map<string, HclItem[]>()
  for (const item of items) {
    const key = item.keys[0]?.name.toLowerCase() ?? ''
    const group = groups.get(key) ?? []
    group.push({ ...item, keys: item.keys.slice(1) })
    groups.set(key, group)
  }
  return groups
}

function positionOf(part: Part): Position {
  switch (part.kind) {
    case 'items':
      return part.items[0]?.keys[0]?.position ?? NOWHERE
    case 'item':
      return part.item.keys[0]?.position ?? NOWHERE
    case 'literal':
    case 'list':
    case 'object':
      return part.position
  }
}
