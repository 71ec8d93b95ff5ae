/** Finds logins that write although their token is a batch token (docs/vault/auth.md#alias-metadata). */

import { isJsonObject, type JsonObject } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import { dryRun } from '../measuring/dry-run.ts'

/** The claims of GitLab, GitHub, Buildkite, HCP Terraform and Kubernetes that differ from one job to the next. */
const CLAIM_OF_A_JOB =
  /^\/?(?:jti|iat|nbf|exp|sha|job_id|pipeline_id|run_id|run_number|check_run_id|build_id|build_number|build_commit|terraform_run_id|kubernetes\.io\/pod\/(?:name|uid))$/

const listClaims = ({ user_claim, claim_mappings }: JsonObject): readonly string[] => [
  ...(typeof user_claim === 'string' ? [user_claim] : []),
  ...(isJsonObject(claim_mappings) ? Object.keys(claim_mappings) : []),
]

/** Returns a claim that differs for each job, if a role in `given` stores one in the entity alias. */
const findClaimOfJob = ({ given }: Scenario): string | undefined =>
  given.requests
    .filter(({ path }) => /(?:^|\/)auth\/.+\/role\//.test(path))
    .flatMap(({ body }) => listClaims(body))
    .find((claim) => CLAIM_OF_A_JOB.test(claim))

/**
 * Makes every login change its alias if a role stores a per-job claim. A scenario has one JWT for all jobs, so the
 * switch `alias_metadata` must stand in for the differing claims.
 */
export function modelClaimsOfJobs<S extends Scenario>(scenario: S): S {
  if (findClaimOfJob(scenario) === undefined) return scenario
  const { server } = scenario
  return { ...scenario, server: { ...server, switches: { ...server.switches, alias_metadata: 'always-new' } } }
}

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
