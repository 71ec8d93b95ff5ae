/** Building blocks of the schemas. */

import type { JsonObject, JsonValue } from '@fourtwelve/protocol'
import { z } from 'zod'

const importedKeys = new WeakSet<z.core.$ZodType>()

/** Marks the schema of a key that only `import` writes, so that no error offers the key. Call it after `describe`. */
export function markImported<T extends z.ZodType>(schema: T): T {
  importedKeys.add(schema)
  return schema
}

export const isImported = (schema: z.core.$ZodType): boolean => importedKeys.has(schema)

/** A mapping in which unknown keys are errors. */
export function strictObject<S extends z.ZodRawShape>(shape: S): z.ZodObject<S, z.core.$strict> {
  const offered = Object.entries(shape).flatMap(([key, schema]) => (isImported(schema) ? [] : [key]))
  const known = JSON.stringify([Object.keys(shape), offered])
  return z.strictObject(shape, { error: (issue) => (issue.code === 'unrecognized_keys' ? known : undefined) })
}

/**
 * Returns all keys of a mapping, and the keys to offer in an error. They come from the message of an issue of
 * `strictObject`, because a zod issue has no other field for them.
 */
export function knownKeys(message: string): readonly (readonly string[])[] {
  return z.array(z.array(z.string())).parse(JSON.parse(message))
}

/**
 * `reportInput` puts the invalid value into each issue, for its message. `jitless` skips zod's compilation, because
 * most schemas are used only once.
 */
export const PARSE_OPTIONS: { readonly reportInput: true; readonly jitless: true } = {
  reportInput: true,
  jitless: true,
}

/** This schema accepts anything, because the YAML parser returns only JSON values. */
export const jsonValue: z.ZodType<JsonValue> = z.custom<JsonValue>()
export const jsonObject: z.ZodType<JsonObject> = z.record(z.string(), jsonValue)

/** Adds an issue in a transform. The transform must return the result. */
export function addIssue(
  context: z.RefinementCtx,
  input: unknown,
  message: string,
  suggestion: string | null = null,
): never {
  context.issues.push({ code: 'custom', message, input, params: { suggestion } })
  return z.NEVER
}
