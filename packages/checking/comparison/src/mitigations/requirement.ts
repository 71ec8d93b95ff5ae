/** Finds the oldest version of the servers for which a result is valid. */

import { dialectOf } from '@fourtwelve/protocol'
import { resolvePolicy, type ClientLoad, type Feature } from '@fourtwelve/scenario'
import type { JobStep } from '../measuring/job-steps.ts'
import { applyStepDown } from '../workloads/kept-connections.ts'
import { applyMitigation, listNeeds, type Mitigation } from './mitigation.ts'
import { dryRun } from '../measuring/dry-run.ts'
import { readsOnStandbys } from './standby-reads.ts'
import { describeRequirement } from '../workloads/versions.ts'
import type { Workload } from '../workloads/workload.ts'

/**
 * Names the oldest servers that have what the mitigation needs, and what the clients and the configuration already rely
 * on. Returns null if any version will do, or if the user's version is known.
 */
export function findRequirement(mitigation: Mitigation, workload: Workload): string | null {
  const changed = applyStepDown(applyMitigation(mitigation, workload) ?? workload)
  const { jobs } = dryRun(changed)
  const used = changed.clients.flatMap((client, at) => findUsedFeature(client, jobs[at] ?? [], changed) ?? [])
  return describeRequirement(workload, [...listNeeds(mitigation, workload), ...used])
}

/** Returns the feature of the servers that protects a client from lag, or null if the client uses none. */
function findUsedFeature(client: ClientLoad, steps: readonly JobStep[], workload: Workload): Feature | null {
  const { server } = workload
  const withoutHeaders = { ...server, listener: { ...server.listener, consistency_missing_header_forward: false } }
  if (!readsOnStandbys({ ...client, mitigation: 'none' }, { ...workload, server: withoutHeaders })) return null
  const { index, retry } = resolvePolicy(client, dialectOf(server))
  const sendsHeaders = index.kind === 'remember' || client.flow.some((one) => one.index.length > 0 || one.forward)
  if (sendsHeaders || !readsOnStandbys(client, workload)) return 'index'
  const hasNewToken =
    steps.some((step) => step.kind === 'child' || (step.kind === 'login' && !step.isBatch)) ||
    client.flow.some(({ token, after }) => token.kind === 'saved' && after !== undefined && steps[0]?.kind !== 'login')
  const handles412 =
    (retry.kind !== 'none' && retry.statuses.includes(412)) ||
    server.replication.allow_forwarding_via_token === 'new_token'
  return dialectOf(server).name === 'vault' && hasNewToken && handles412 ? 'token-index' : null
}
