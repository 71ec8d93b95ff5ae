/** Formats the lags and shares that all tables and charts of the forwarding benchmark show. */

export const formatLag = (ms: number): string => (ms === 0 ? '0' : ms < 1000 ? `${ms} ms` : `${ms / 1000} s`)

/**
 * Formats a share as a percentage. A share close to 0 or 1 is shown as `<1%` or `>99%`, so that rounding never suggests
 * none or all.
 */
export function formatShare(share: number): string {
  if (share > 0 && share < 0.01) return '<1%'
  return share > 0.99 && share < 1 ? '>99%' : `${Math.round(100 * share)}%`
}
