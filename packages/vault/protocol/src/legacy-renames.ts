/**
 * Translates plain data between the names of an earlier release and today's. The tables are in the other `legacy-*.ts`
 * files, next to the input or output that they describe.
 */

/** Maps each old name to today's. */
export type LegacyNames = Readonly<Record<string, string>>

type Mapping = Readonly<Record<string, unknown>>

/** What was renamed in a value, or in each item of a list. Other places, such as users' data, are left alone. */
export interface Renames {
  readonly keys?: LegacyNames
  readonly values?: LegacyNames
  /** The renames below each of today's keys. `*` stands for any key. */
  readonly inside?: Readonly<Record<string, Renames>>
  /** Upgrades a mapping in which more than a name has changed. */
  readonly upgrade?: (mapping: Mapping, warn: (message: string) => void) => Mapping
}

/** The fields of `T` that had another name, under that name. */
export type LegacyFields<T, Names extends LegacyNames> = {
  readonly [Key in keyof T as { [Old in keyof Names]: Names[Old] extends Key ? Old : never }[keyof Names]]: T[Key]
}

/** Only the first word of a text is a name, as in the condition `survived_412{client:ci} >= 1`. */
const NAME = /[\w-]+/

export const upgradeName = (text: string, names: LegacyNames = {}): string =>
  text.replace(NAME, (name) => (Object.hasOwn(names, name) ? (names[name] ?? name) : name))

export const downgradeName = (text: string, names: LegacyNames = {}): string =>
  text.replace(NAME, (name) => Object.keys(names).find((old) => names[old] === name) ?? name)

export const findRenames = ({ inside = {} }: Renames, key: string): Renames | undefined =>
  Object.hasOwn(inside, key) ? inside[key] : inside['*']

const isMapping = (value: unknown): value is Mapping => typeof value === 'object' && value !== null

/** Changes names only, which is safe for a value that is not complete yet. */
export const upgradeNames = <T>(value: T, renames: Renames): T => translate(value, renames, (mapping) => mapping)

/** Changes names, and calls each `upgrade` of the table. */
export const upgradeValue = <T>(value: T, renames: Renames, warn?: (message: string) => void): T =>
  translate(value, renames, (mapping, { upgrade }) => upgrade?.(mapping, (message) => warn?.(message)) ?? mapping)

/**
 * Replaces old names at every depth. If an old key and its new key have different values, both stay, so that validation
 * rejects them and neither value is lost silently.
 */
function translate<T>(
  value: T,
  renames: Renames | undefined,
  finish: (mapping: Mapping, renames: Renames) => Mapping,
): T {
  if (renames === undefined) return value
  if (typeof value === 'string') return upgradeName(value, renames.values) as T
  if (Array.isArray(value)) return value.map((item: unknown) => translate(item, renames, finish)) as T
  if (!isMapping(value)) return value
  const entries = Object.entries(value).map(([written, inner]): [string, unknown] => {
    const key = upgradeName(written, renames.keys)
    if (Object.hasOwn(value, key) && value[key] !== inner) return [written, inner]
    return [key, translate(inner, findRenames(renames, key), finish)]
  })
  return finish(Object.fromEntries(entries), renames) as T
}

/**
 * Replaces today's names with the old ones. `keeps` selects which of today's names stay as well. The value of an old
 * key contains only old names.
 */
export function downgradeNames(
  value: unknown,
  renames: Renames | undefined,
  keeps: 'nothing' | 'keys' | 'keys-and-values' = 'nothing',
): unknown {
  if (renames === undefined) return value
  if (typeof value === 'string') return keeps === 'keys-and-values' ? value : downgradeName(value, renames.values)
  if (Array.isArray(value)) return value.map((item: unknown) => downgradeNames(item, renames, keeps))
  if (!isMapping(value)) return value
  const current: [string, unknown][] = []
  const legacy: [string, unknown][] = []
  for (const [key, inner] of Object.entries(value)) {
    const old = downgradeName(key, renames.keys)
    const below = findRenames(renames, key)
    if (old === key) {
      current.push([key, downgradeNames(inner, below, keeps)])
    } else {
      if (keeps !== 'nothing') current.push([key, inner])
      legacy.push([old, downgradeNames(inner, below)])
    }
  }
  return Object.fromEntries([...current, ...legacy])
}

/** Adds each renamed field under its old name too, because a program that reads a missing field would get no error. */
export const addLegacyFields = <T>(value: T, renames: Renames): T =>
  downgradeNames(value, renames, 'keys-and-values') as T
