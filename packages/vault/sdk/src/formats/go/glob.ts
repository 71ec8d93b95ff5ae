/** Names with `*`, as in Vault's lists of policies and aliases: it stands for any text, at any place. */

export const matchesGlob = (globs: readonly string[], text: string): boolean =>
  globs.some((glob) => matches(glob.split('*'), text))

/** Matches a glob that is split at its `*`s. The first part must begin the text, and the last part must end it. */
function matches([first = '', ...rest]: readonly string[], text: string): boolean {
  const last = rest.pop()
  if (last === undefined) return text === first
  if (!text.startsWith(first) || !text.endsWith(last) || text.length < first.length + last.length) return false
  let at = first.length
  for (const part of rest) {
    const found = text.indexOf(part, at)
    if (found === -1) return false
    at = found + part.length
  }
  return at <= text.length - last.length
}
