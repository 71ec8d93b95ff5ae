/** Some paths below `sys/` decode their body into a Go struct, which converts nothing: `"3"` is not a number there. */

import type { JsonObject, JsonValue } from '@fourtwelve/protocol'
import { readBool, readInt, readString, readStringList, unmark, type FieldTable } from '@fourtwelve/vault-sdk'

const GO_TYPES: ReadonlyMap<unknown, string> = new Map<unknown, string>([
  [readBool, 'bool'],
  [readInt, 'int'],
  [readString, 'string'],
  [readStringList, '[]string'],
])

/** The fields of these structs have no JSON tags, so errors show their capitalized Go names. */
const UNTAGGED: ReadonlySet<string> = new Set(['UnsealRequest', 'GenerateRootUpdateRequest', 'RekeyUpdateRequest'])

/** Returns the error of the first field that has the wrong type, or null. */
export function validateStruct(struct: string, fields: FieldTable, data: JsonObject): string | null {
  for (const [field, value] of Object.entries(data)) {
    const read = Object.hasOwn(fields, field) ? fields[field] : undefined
    const type = read === undefined ? undefined : GO_TYPES.get(unmark(read))
    const mismatch = type === undefined ? null : findMismatch(value, type)
    if (mismatch === null) continue
    const name = UNTAGGED.has(struct) ? field.charAt(0).toUpperCase() + field.slice(1) : field
    const into = `Go struct field ${struct}.${name} of type ${mismatch.type}`
    return `failed to parse JSON input: json: cannot unmarshal ${mismatch.kind} into ${into}`
  }
  return null
}

function findMismatch(value: JsonValue, type: string): { readonly kind: string; readonly type: string } | null {
  if (value === null) return null
  if (Array.isArray(value)) {
    if (type !== '[]string') return { kind: 'array', type }
    return value.map((item: JsonValue) => findMismatch(item, 'string')).find((found) => found !== null) ?? null
  }
  if (typeof value === 'number' && type === 'int')
    return Number.isInteger(value) ? null : { kind: `number ${value}`, type }
  const kind = typeof value === 'boolean' ? 'bool' : typeof value
  return kind === type ? null : { kind, type }
}
