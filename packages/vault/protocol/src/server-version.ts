/** Reads and compares the versions of Vault and OpenBao. */

/**
 * Parses a version such as `2.6.2`, `v2.6` or `1.18.5+ent` into its major, minor and patch numbers. Returns null if the
 * text does not begin with a version.
 */
export function parseVersion(text: string): readonly [major: number, minor: number, patch: number] | null {
  const match = /^v?(\d+)\.(\d+)(?:\.(\d+))?/.exec(text)
  return match === null ? null : [Number(match[1]), Number(match[2]), Number(match[3] ?? 0)]
}

/** A prerelease counts as its release. Returns false if the version cannot be parsed, as when a server redacts it. */
export function isVersionAtLeast(version: string, major: number, minor = 0, patch = 0): boolean {
  const own = parseVersion(version)
  return own !== null && (own[0] - major || own[1] - minor || own[2] - patch) >= 0
}
