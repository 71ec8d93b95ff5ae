/** Turns a flag such as `--standbys 3` into a setting, and finds the values of `--set` that the flag overrides. */

import type { JsonValue } from '@fourtwelve/protocol'
import { findValue, startsWith } from '../problems/paths.ts'
import { isMapping } from '../schema/strict-object.ts'
import { applySettings, type Setting, type SettingsApplied } from './set-value.ts'

/** Returns a setting that remembers its `flag` for messages, or no setting if the flag was not given. */
export const convertFlag = (
  path: string,
  value: string | number | undefined,
  flag: string = `--${path.split('.').at(-1)?.replaceAll('_', '-')} ${value}`,
): readonly Setting[] => (value === undefined ? [] : [Object.assign([path, String(value)] as const, { flag })])

export const findFlag = (setting: Setting): string | null => ('flag' in setting ? String(setting.flag) : null)

/** The warning does not quote the value of `--set`, because a mapping may hold a password. */
export const describeOverride = (flag: string, [path]: Setting): string =>
  `warning: ${flag} overrides the value from --set ${path}`

/** A parsed rate keeps its unit, so `2/s` and `120/min` are equal only as quotients. */
const normalizeRate = (_: string, value: unknown): unknown =>
  isMapping(value) && typeof value['count'] === 'number' && typeof value['per'] === 'number'
    ? { ...value, count: value['count'] / value['per'], per: 1 }
    : value

/**
 * Returns a warning for each `--set` whose value a flag has changed. `applyOnly` returns the file with only some of
 * the settings. `parse` gives two spellings of a value, such as `1s` and `1000ms`, the same result.
 */
export function listOverrides(
  { value, applied }: SettingsApplied,
  applyOnly: (isApplied: (setting: Setting) => boolean) => JsonValue,
  parse: (file: JsonValue) => unknown,
): readonly string[] {
  const isFromSet = (setting: Setting): boolean => findFlag(setting) === null
  const warnings = applied.flatMap(({ setting, path }, at) => {
    const flag = findFlag(setting)
    if (flag === null) return []
    const earlier = applied
      .slice(0, at)
      .findLast((one) => isFromSet(one.setting) && (startsWith(one.path, path) || startsWith(path, one.path)))
    if (earlier === undefined) return []
    const dropped = findValue(applyOnly(isFromSet), path)
    if (dropped === undefined) return []
    const restored = applySettings(value, [[path.join('.'), JSON.stringify(dropped)]], {}, {}).value
    const isSame = JSON.stringify(parse(restored), normalizeRate) === JSON.stringify(parse(value), normalizeRate)
    return isSame ? [] : [describeOverride(flag, earlier.setting)]
  })
  return [...new Set(warnings)]
}
