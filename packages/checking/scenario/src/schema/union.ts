/**
 * Unions with precise error messages.
 * The union of zod reports the errors of all its members. These select a member first, and report only its errors.
 */

import { isMapping } from '@fourtwelve/protocol'
import { z } from 'zod'
import { explainIssues } from './explain-issues.ts'
import { closestMatch } from '../problems/closest-match.ts'
import { PARSE_OPTIONS, addIssue } from './strict-object.ts'

/** The error to report when a value fits no member of a union. */
export interface UnionError {
  readonly error: string
  readonly suggestion?: string | null
}

/** Remembers each union's members for the JSON Schema, because zod sees our unions only as transform functions. */
const membersOf = new WeakMap<z.core.$ZodType, readonly z.ZodType[]>()

/** `select` returns the member that the value is meant for. */
export function union<T>(
  members: readonly z.ZodType<T>[],
  select: (value: unknown) => z.ZodType<T> | UnionError,
): z.ZodType<T> {
  const schema = z.unknown().transform((value, context): T => {
    if (value === undefined) return addIssue(context, value, 'missing')
    const member = select(value)
    if ('error' in member) return addIssue(context, value, member.error, member.suggestion)
    return parseWith(member, value, context)
  })
  membersOf.set(schema, members)
  return schema
}

/** Parses a value by another schema. Its issues become those of the context. */
export function parseWith<T>(schema: z.ZodType<T>, value: unknown, context: z.RefinementCtx): T {
  const parsed = schema.safeParse(value, PARSE_OPTIONS)
  if (parsed.success) return parsed.data
  for (const { path, message, suggestion, at } of explainIssues(parsed.error.issues)) {
    context.issues.push({ code: 'custom', path: [...path], message, input: value, params: { suggestion, at } })
  }
  return z.NEVER
}

/**
 * Returns a union's members, or null if the schema is not a union. zod's `describe` returns a copy of a schema, so the
 * schema's parents are searched too.
 */
export function unionMembers(schema: z.core.$ZodType): readonly z.ZodType[] | null {
  const { parent } = schema._zod
  return membersOf.get(schema) ?? (parent === undefined ? null : unionMembers(parent))
}

/** Returns a union of mappings that are distinguished by the value of one key, such as `dist: uniform`. */
export function unionByTag<T>(key: string, members: Readonly<Record<string, z.ZodType<T>>>): z.ZodType<T> {
  const tags = Object.keys(members)
  return union(Object.values(members), (value) => {
    if (!isMapping(value)) return { error: `must be a mapping with \`${key}\`` }
    const tag = value[key]
    if (tag === undefined) return { error: `missing \`${key}\`: use one of ${tags.join(', ')}` }
    const member = typeof tag === 'string' && Object.hasOwn(members, tag) ? members[tag] : undefined
    if (member !== undefined) return member
    const suggestion = typeof tag === 'string' ? closestMatch(tag, tags) : null
    const list = suggestion === null ? `: use one of ${tags.join(', ')}` : ''
    return { error: `unknown \`${key}\` ${JSON.stringify(tag)}${list}`, suggestion }
  })
}

/** An error lists only the first kinds of a longer union, which are the common ones. */
const KINDS_LISTED_MAX = 10

/**
 * Returns a union of mappings that differ by their keys, such as `wait` and `get`. `misplaced` has the error for each
 * key that is valid only elsewhere in a file.
 */
export function unionByKey<T>(
  members: Readonly<Record<string, z.ZodType<T>>>,
  misplaced: Readonly<Record<string, string>> = {},
): z.ZodType<T> {
  const keys = Object.keys(members)
  return union([...new Set(Object.values(members))], (value) => {
    const list = `${keys.length > KINDS_LISTED_MAX ? 'a key such as' : 'one of'} ${keys.slice(0, KINDS_LISTED_MAX).join(', ')}`
    if (!isMapping(value)) return { error: `must be a mapping with ${list}` }
    for (const [key, error] of Object.entries(misplaced)) if (Object.hasOwn(value, key)) return { error }
    const [first, second] = keys.filter((key) => Object.hasOwn(value, key))
    const member = first === undefined ? undefined : members[first]
    if (first === undefined || member === undefined) {
      const typo = Object.keys(value).find((key) => closestMatch(key, keys) !== null)
      if (typo === undefined) return { error: `must have ${list}` }
      return { error: `unknown key "${typo}"`, suggestion: closestMatch(typo, keys) }
    }
    if (second !== undefined) return { error: `\`${first}\` and \`${second}\` exclude each other: remove one` }
    return member
  })
}
