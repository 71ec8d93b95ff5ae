/** Lists of policy names, as tokens and roles store them. */

export const ROOT_POLICY_NAME = 'root'

export const DEFAULT_POLICY_NAME = 'default'

/**
 * The form of names in tokens: trimmed, in lower case, sorted, without duplicates
 * (observed on Vault). `root` replaces all others. `addDefault` adds `default`, except to `root`.
 */
export function normalizePolicyNames(names: readonly string[], addDefault: boolean): readonly string[] {
  const normalized = new Set(names.map((name) => name.trim().toLowerCase()).filter((name) => name !== ''))
  if (normalized.has(ROOT_POLICY_NAME)) return [ROOT_POLICY_NAME]
  if (addDefault) normalized.add(DEFAULT_POLICY_NAME)
  return [...normalized].sort()
}

/** Whether two lists name the same policies. `default` is ignored, because tokens get it by themselves. */
export function equalButDefault(a: readonly string[], b: readonly string[]): boolean {
  const comparable = (names: readonly string[]): string =>
    JSON.stringify(
      [...new Set(names.map((name) => name.trim().toLowerCase()))]
        .filter((name) => name !== DEFAULT_POLICY_NAME)
        .sort(),
    )
  return comparable(a) === comparable(b)
}
