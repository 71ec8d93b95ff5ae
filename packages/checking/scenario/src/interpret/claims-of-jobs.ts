/** Finds the roles whose logins store a different value for each job (docs/vault/auth.md#alias-metadata). */

import { isJsonObject, type JsonObject } from '@fourtwelve/protocol'
import type { Scenario } from '../model/scenario.ts'
import { inferSwitch } from './infer-switch.ts'

/** Matches the JWT claims that differ for each job of GitLab, GitHub, Buildkite, HCP Terraform or Kubernetes. */
const CLAIM_OF_A_JOB =
  /^\/?(?:jti|iat|nbf|exp|sha|job_id|pipeline_id|run_id|run_number|check_run_id|build_id|build_number|build_commit|terraform_run_id|kubernetes\.io\/pod\/(?:name|uid))$/

const listClaims = ({ user_claim, claim_mappings }: JsonObject): readonly string[] => [
  ...(typeof user_claim === 'string' ? [user_claim] : []),
  ...(isJsonObject(claim_mappings) ? Object.keys(claim_mappings) : []),
]

/** Returns a claim that differs for each job, if a role in `given` stores one in the entity alias. */
export const findClaimOfJob = ({ given }: Scenario): string | undefined =>
  given.requests
    .filter(({ path }) => /(?:^|\/)auth\/.+\/role\//.test(path))
    .flatMap(({ body }) => listClaims(body ?? {}))
    .find((claim) => CLAIM_OF_A_JOB.test(claim))

/**
 * Makes every login write its entity alias, if a role stores a claim that differs for each job, such as a job's ID.
 * Real jobs cause that write with their own JWTs. A scenario has only one JWT for all jobs, so it sets the switch
 * `alias_metadata` instead.
 */
export const modelClaimsOfJobs = (scenario: Scenario): Scenario =>
  findClaimOfJob(scenario) === undefined ? scenario : inferSwitch(scenario, 'alias_metadata', 'always-new')
