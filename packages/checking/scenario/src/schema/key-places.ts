/** Searches a schema for the places where a key belongs. A place is a path of keys, such as `clients.N.flow`. */

import { getOrCreate, type JsonValue } from '@fourtwelve/protocol'
import { z } from 'zod'
import type { Path } from '../problems/problem.ts'
import { isImported, PARSE_OPTIONS } from './strict-object.ts'
import { unionMembers } from './union.ts'

/** This placeholder stands for any position in a list, as in the key path `clients.N.flow`. */
const ANY_ITEM = 'N'
/** This placeholder stands for a name that the user chooses, as in the key path `given.users.NAME.password`. */
const ANY_NAME = 'NAME'

interface KeyPlace {
  readonly path: Path
  readonly schema: z.core.$ZodType
}

/** Lists every key that a schema has at any depth, except for those inside the keys that only `import` writes. */
function listKeyPlaces(schema: z.core.$ZodType, path: Path = []): readonly KeyPlace[] {
  const members = unionMembers(schema)
  if (members !== null) return members.flatMap((member) => listKeyPlaces(member, path))
  const { def } = (schema as z.core.$ZodTypes)._zod
  if ('innerType' in def) return listKeyPlaces(def.innerType, path)
  if (def.type === 'pipe') return listKeyPlaces(def.in, path)
  if (def.type === 'array') return listKeyPlaces(def.element, [...path, ANY_ITEM])
  if (def.type === 'record') return listKeyPlaces(def.valueType, [...path, ANY_NAME])
  return Object.entries(def.type === 'object' ? def.shape : {}).flatMap(([key, inner]) => [
    { path: [...path, key], schema: inner },
    ...(isImported(inner) ? [] : listKeyPlaces(inner, [...path, key])),
  ])
}

/** Caches the places of each schema, because listing them takes longer than validating a file. */
const placesOf = new WeakMap<z.ZodType, readonly KeyPlace[]>()

interface Candidate {
  readonly path: Path
  /** The number of leading keys that `path` shares with the path of the unknown key, or -1 if the two are equal. */
  readonly shared: number
  readonly acceptsValue: boolean
}

const compareCandidates = (a: Candidate, b: Candidate): number =>
  Number(b.acceptsValue) - Number(a.acceptsValue) || b.shared - a.shared || a.path.length - b.path.length

/**
 * Returns the best places for the unknown key at the end of `path`. Places that accept its value come first, then those
 * nearest to `path`, and then the shallowest.
 */
export function findKeyPlaces(schema: z.ZodType, path: Path, value: JsonValue | undefined): readonly Path[] {
  const places = getOrCreate(placesOf, schema, () => listKeyPlaces(schema))
  const isShared = (part: Path[number], at: number): boolean =>
    part === path[at] || part === ANY_NAME || (part === ANY_ITEM && typeof path[at] === 'number')
  // The items of two lists are different things, so the `wait` of a client is not a misplaced step.
  const isInOtherList = ([list, item]: Path): boolean =>
    typeof path[1] === 'number' && item === ANY_ITEM && list !== path[0]
  const candidates = places
    .filter((place) => place.path.at(-1) === path.at(-1) && !isInOtherList(place.path))
    .map((place): Candidate => {
      const shared = place.path.findIndex((part, at) => !isShared(part, at))
      const accepts = (input: unknown): boolean => z.safeParse(place.schema, input, PARSE_OPTIONS).success
      // A schema that accepts even NaN leaves its check to a later step, so it says nothing about the value.
      const acceptsValue = accepts(value) && !accepts(NaN)
      return { path: [...path.slice(0, shared), ...place.path.slice(shared)], shared, acceptsValue }
    })
  // The key is not misplaced if another kind of the same mapping has it, such as another fault.
  if (candidates.some(({ shared }) => shared < 0)) return []
  return candidates
    .filter((candidate) => candidates.every((other) => compareCandidates(candidate, other) <= 0))
    .map((candidate) => candidate.path)
}
