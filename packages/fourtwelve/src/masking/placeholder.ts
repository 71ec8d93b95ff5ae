/** Defines the text that reports show in place of a secret. */

/** The placeholder has no characters that are special in a shell, in YAML or in Markdown. */
export const REDACTED = 'REDACTED'

export const isPlaceholder = (value: string | number): boolean => /^REDACTED(?:-\d+)?$/.test(String(value))
