/** Saves the source of a scenario without the secrets of `--set`, and takes them from the flags of a later command. */

import { replaceInFile, replaceInSetting, type SecretValue, type Setting } from '@fourtwelve/scenario'
import { joinWords } from '@fourtwelve/text'
import type { Mask } from '../masking/mask.ts'
import { isPlaceholder } from '../masking/placeholder.ts'
import { digestResult } from '../masking/same-result.ts'
import { loadSavedSource, type LoadedDefinition, type Source, type SourceFlags } from './source.ts'

interface SavedSource {
  readonly source: Source
  readonly flags: SourceFlags
}

const digestLoaded = (loaded: LoadedDefinition): string | null =>
  'problem' in loaded ? null : digestResult(loaded.scenario)

export const maskSource = (source: Source, mask: Mask): Source => ({ ...source, text: mask.file(source.text) })

/** Returns what `--json` saves. If `--set` has secrets, the scenario is simulated with and without them. */
export async function saveSource(file: string, real: SavedSource, mask: Mask): Promise<SavedSource> {
  const [source, flags] = [maskSource(real.source, mask), mask.flags(real.flags)]
  if (mask.paths.size === 0) return { source, flags }
  const result = digestLoaded(await loadSavedSource(file, real.source, real.flags))
  const changes_result = result === null || result !== digestLoaded(await loadSavedSource(file, source, flags))
  return { source, flags: { ...flags, masked: { changes_result, result } } }
}

/** Maps each secret place of a setting to its value. */
function listSecrets(setting: Setting): readonly (readonly [place: string, value: SecretValue])[] {
  const secrets: (readonly [string, SecretValue])[] = []
  replaceInSetting(setting, (value, place) => {
    secrets.push([place.join('.'), value])
    return value
  })
  return secrets
}

/**
 * Loads a saved scenario. `set` has the settings of the current command, whose values replace the placeholders unless
 * they change the saved result. Only the release that has saved that result can check it, as `isSameRelease` says.
 * `request` is a sentence that asks for the values, if the scenario needs them.
 */
export async function restoreSource(
  file: string,
  { source, flags }: SavedSource,
  set: readonly Setting[],
  isSameRelease: boolean,
): Promise<LoadedDefinition | { readonly request: string }> {
  const loadMasked = (): Promise<LoadedDefinition> => loadSavedSource(file, source, flags)
  const { masked } = flags
  if (masked === undefined) return loadMasked()
  const given = new Map(set.flatMap(listSecrets))
  const saved = flags.set.flatMap((setting) =>
    listSecrets(setting).flatMap(([place, value]) => (isPlaceholder(value) ? { setting, place, value } : [])),
  )
  const values = new Map(saved.flatMap(({ place, value }) => (given.has(place) ? [[value, given.get(place)]] : [])))
  const restore = (value: SecretValue): SecretValue => values.get(value) ?? value
  const restored = await loadSavedSource(
    file,
    { ...source, text: replaceInFile(source.text, restore) },
    { ...flags, set: flags.set.map((setting) => replaceInSetting(setting, restore)) },
  )
  if (!masked.changes_result) {
    const loaded = await loadMasked()
    return values.size > 0 && digestLoaded(restored) === digestLoaded(loaded) ? restored : loaded
  }
  const missing = saved.filter(({ value }) => !values.has(value))
  const isChecked = isSameRelease && masked.result !== null
  if (isChecked ? digestLoaded(restored) === masked.result : missing.length === 0) return restored
  const paths = new Set((missing.length > 0 ? missing : saved).map(({ setting: [path] }) => `--set ${path}=VALUE`))
  return {
    request:
      missing.length > 0
        ? `The baseline does not contain the values of its --set, but its result depends on them. Add ${joinWords([...paths])} again.`
        : `The baseline was saved with other values of --set, which it does not contain. Give those values again in ${joinWords([...paths])}, or save a new baseline.`,
  }
}
