/**
 * Formats a share such as 0.283 as `28%`. Decimals are added as far as needed to show `digits` significant digits,
 * as in `0.3%`. A share is never rounded to 0% or 100%, because those would claim none or all.
 */
export function formatShare(share: number, digits: number = 1): string {
  const percent = 100 * share
  const rounded = percent < 10 ** (digits - 1) ? Number(percent.toPrecision(digits)) : Math.round(percent)
  const highest = 100 - 1 / 10 ** Math.max(0, digits - 2)
  return `${share < 1 ? Math.min(highest, rounded) : rounded}%`
}
