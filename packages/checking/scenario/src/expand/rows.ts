/** The entries of `steps` and of a `flow`, as plain data that has passed the schema. */

import { isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import type { Finding, Path } from '../problems/problem.ts'
import { REQUEST_KEYS } from '../schema/request.ts'

export interface Row {
  readonly value: JsonObject
  /** The place in the user's file that the row comes from. */
  readonly path: Path
}

/** Receives each problem that the expansion finds. */
export type Report = (finding: Finding) => void

export const listMappings = (list: JsonValue | undefined): readonly JsonObject[] =>
  Array.isArray(list) ? list.filter(isJsonObject) : []

export const readRows = (list: JsonValue | undefined, path: Path): readonly Row[] =>
  listMappings(list).map((value, at) => ({ value, path: [...path, at] }))

/** Returns whether an entry of `steps` or of a `flow` sends a request, unlike a wait or a fault. */
export const isRequestRow = (value: JsonObject): boolean => REQUEST_KEYS.some((key) => Object.hasOwn(value, key))
