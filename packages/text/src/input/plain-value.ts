/**
 * A value that the YAML and JSON readers return. This type duplicates `JsonValue`, which cannot be imported here
 * because its package is in a higher layer.
 */

export type PlainValue = null | boolean | number | string | readonly PlainValue[] | PlainObject
interface PlainObject {
  readonly [key: string]: PlainValue
}
