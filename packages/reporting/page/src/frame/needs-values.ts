/** The sentence of a report whose scenario gives another result without the secrets of `--set`. */

export const NEEDS_VALUES =
  'This page cannot simulate, because the result depends on a value of --set that reports leave out.'
