/** A lag as the option `--lag` takes it. */

import { formatLag, type LagPlan } from '@fourtwelve/runtime-contract'

/** Returns the shell-quoted value for `--lag`, or null for lags by link and for a trace, which need more than that. */
export function lagOption({ default: lag, links }: LagPlan): string | null {
  if (links.length > 0 || (lag.kind === 'sampled' && lag.distribution.dist === 'trace')) return null
  const written = formatLag(lag)
  return typeof written === 'string' ? written : `'${JSON.stringify(written)}'`
}
