/**
 * Migrates the saved parts that name a client preset which 2.0.0 no longer has, such as `go-1.0.0`. Users replace the
 * name in their scenario, and the part must then still be recognized.
 */

import { digestOfJson } from './digest.ts'

const VERSION_SUFFIX = /-1\.\d+\.0$/
const RENAMED: ReadonlyMap<string, string> = new Map([
  ['index', 'read-your-writes'],
  ['go-bare', 'go-no-retry'],
  ['blind-forward', 'unconditional-forward'],
])

export const upgradePreset = (name: string): string => RENAMED.get(name) ?? name.replace(VERSION_SUFFIX, '')

/** Replaces the presets that a saved command names in its `--set` flags. */
export const upgradeCommand = (command: string): string =>
  command.replaceAll(/(?<=\bmitigation(?:=|: +))[\w.-]+/g, upgradePreset)

const PRESET_IN_JSON = /(?<="mitigation":")([\w-]+)(?=")/
/** The most digests that are computed for one scenario. */
const VARIANTS_MAX = 1_024

const listSuffixes = (preset: string): readonly string[] =>
  preset === 'java-retry' ? ['', '-1.9.0', '-1.10.0'] : ['', '-1.0.0']

/**
 * Lists the digests that `value` had if some of its presets ended in a version. The names in `RENAMED` need no such
 * list, because a digest has always been computed from today's name.
 */
export function listVersionedDigests(value: object, salt: string): readonly string[] {
  // The pieces at odd positions are the presets.
  const pieces = JSON.stringify(value).split(PRESET_IN_JSON)
  const presets = pieces.filter((_, at) => at % 2 === 1)
  const fitsLimit = presets.reduce((product, name) => product * listSuffixes(name).length, 1) <= VARIANTS_MAX
  // If there are too many combinations, all uses of one preset get the same suffix.
  const groupOf = (name: string, nth: number): string => (fitsLimit ? String(nth) : name)
  let choices: readonly Readonly<Record<string, string>>[] = [{}]
  for (const [group, name] of new Map(presets.map((each, nth) => [groupOf(each, nth), each])))
    choices = choices
      .flatMap((chosen) => listSuffixes(name).map((suffix) => ({ ...chosen, [group]: suffix })))
      .slice(0, VARIANTS_MAX)
  return choices.map((chosen) =>
    digestOfJson(
      pieces.map((piece, at) => (at % 2 === 0 ? piece : piece + chosen[groupOf(piece, (at - 1) / 2)])).join(''),
      salt,
    ),
  )
}
