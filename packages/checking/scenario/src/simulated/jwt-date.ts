/** Explains why a simulation rejects a JWT that is valid today. Vault's own error text does not name the date. */

import { RUN_START_DATE } from '@fourtwelve/simulation'

/** Returns advice if one of these errors of a simulated cluster is about the times in a JWT, and otherwise nothing. */
export function explainJwtDate(errors: readonly string[]): readonly string[] {
  const claims = errors.flatMap((error) => /invalid [a-z ]+ \((nbf|iat|exp)\) claim/.exec(error)?.[1] ?? [])
  if (claims.length === 0) return []
  const fix = claims[0] === 'exp' ? 'exp is after the end of the run' : 'nbf and iat are before that date'
  return [
    `The simulated clock starts on ${RUN_START_DATE}. Use a JWT whose ${fix}, as in the bundled scenarios 57 (JWT) and 58 (Kubernetes).`,
  ]
}
