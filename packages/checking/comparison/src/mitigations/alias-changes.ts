/** Finds logins that write although their token is a batch token (docs/vault/auth.md#alias-metadata). */

import { findClaimOfJob, type Scenario } from '@fourtwelve/scenario'
import { dryRun } from '../measuring/dry-run.ts'

const WRITES = 'writes on the active node, and a standby waits for that write'

/**
 * Returns a sentence for the cost of batch tokens, or an empty text if the user's own jobs only log in with userpass.
 */
export function describeAliasWrites(scenario: Scenario, isExample: boolean): string {
  const logins = dryRun(scenario).jobs.flatMap((steps) => steps.filter((step) => step.kind === 'login'))
  if (!isExample && logins.every(({ role }) => role?.type === 'userpass')) return ''
  if (scenario.server.switches.alias_metadata === 'always-new') {
    const claim = findClaimOfJob(scenario)
    const cause = claim === undefined ? 'its metadata is new' : `the role keeps the claim ${claim} in the alias`
    return `Every login still ${WRITES}, because ${cause}.`
  }
  return logins.some((one) =>
    logins.some((other) => other.entityId === one.entityId && other.metadata !== one.metadata),
  )
    ? `These jobs share an alias but not its metadata, so a login often still ${WRITES}.`
    : 'A login still writes if it changes the metadata of its alias, as a mapped job_id does.'
}
