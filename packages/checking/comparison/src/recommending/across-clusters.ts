/** Jobs that use two clusters with performance replication. They show whether a mitigation works across clusters. */

import { formatProblem, parseScenario, type Scenario } from '@fourtwelve/scenario'
import { CREATED_BATCH_TOKENS, createsOnlyOrphans } from '../mitigations/created-tokens.ts'
import { applyMitigation, type Mitigation } from '../mitigations/mitigation.ts'
import { NO_JOBS } from '../measuring/results.ts'
import type { RunWorkload } from '../measuring/sample.ts'

const LOGIN = 'post: auth/userpass/login/ci, token: none, body: { password: pw }'
const CHILD_CREATION = 'post: auth/token/create, body: { policies: [ci] }'

/**
 * The job `token` uses the primary's token in the secondary, after replication has caught up. The job `secret` has a
 * token in each cluster, and immediately reads in the secondary what it wrote in the primary. Each job runs on both
 * nodes of a cluster.
 */
const TOKEN_JOBS = `
duration: 1s
topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } }
lag: { default: 20ms, links: { east->west: 500ms } }
given:
  policies: { ci: 'path "secret/data/*" { capabilities = ["read"] }' }
  users: { ci: { password: pw, token_policies: [ci] } }
  secrets: { secret/data/app: { color: green } }
clients:
  - name: token
    sessions: 2
    arrival: once
    flow:
      - { ${LOGIN}, save: { tok: auth.client_token } }
      - { get: secret/data/app, cluster: west, token: tok, pause: 1s }
`

const JOBS = `${TOKEN_JOBS}
  - name: secret
    sessions: 2
    arrival: once
    flow:
      - { put: secret/data/app, body: { data: { color: red } } }
      - { get: secret/data/app, cluster: west, expect: { status: 200, body: { data.data.color: red } } }
`

/** A mitigation that needs a hand-over runs these jobs instead, in which another job writes the secret. */
const HAND_OVER_JOBS = `${TOKEN_JOBS}
  - name: secret
    arrival: { per_hand_over: 2 }
    flow:
      - { get: secret/data/app, cluster: west, after: red, expect: { status: 200, body: { data.data.color: red } } }
  - name: writer
    sessions: 1
    arrival: once
    flow:
      - { put: secret/data/app, body: { data: { color: red } }, hand_over: red }
`

interface TwoClusterJobs {
  /** The name of the mitigation. */
  readonly mitigation: string
  readonly workload: Scenario
}

/** Returns up to two workloads for each mitigation. They have the switches of the `compared` workload. */
function jobsInTwoClusters(mitigations: readonly Mitigation[], compared: Scenario): readonly TwoClusterJobs[] {
  const { switches } = compared.server
  // A batch token with a parent is valid in one cluster only, unlike the orphan that a login returns.
  const hasParent = CREATED_BATCH_TOKENS.isFor(compared) && !createsOnlyOrphans(compared)
  const scenarios = [JOBS, HAND_OVER_JOBS].map((text) => {
    const parsed = parseScenario(hasParent ? text.replace(LOGIN, CHILD_CREATION) : text, {
      file: 'jobs in two clusters',
    })
    if ('problems' in parsed) throw new Error(parsed.problems.map(formatProblem).join('\n'))
    return { ...parsed.scenario, server: { ...parsed.scenario.server, switches } }
  })
  return mitigations.flatMap((mitigation) => {
    const scenario = scenarios.find((one) => applyMitigation(mitigation, one) !== null)
    if (scenario === undefined) return []
    const changed = { ...scenario, ...applyMitigation(mitigation, scenario) }
    const staysInCluster = mitigation.changes.some(({ coversOneCluster }) => coversOneCluster)
    const tokenJobs = changed.clients.filter(({ name }) => name === 'token')
    const secretJobs = changed.clients.filter(({ name }) => name !== 'token')
    return (staysInCluster ? [tokenJobs] : [tokenJobs, secretJobs]).map((clients) => ({
      mitigation: mitigation.name,
      workload: { ...changed, clients },
    }))
  })
}

/** The names of the mitigations that work across clusters, in each of two ways. */
export interface AcrossClusters {
  /** The secondary accepts tokens of the primary. */
  readonly token: ReadonlySet<string>
  /** Jobs read in the secondary what they wrote in the primary. */
  readonly secret: ReadonlySet<string>
}

/** Simulates a few more jobs under each mitigation, in two clusters. */
export async function compareAcrossClusters(
  mitigations: readonly Mitigation[],
  compared: Scenario,
  run: RunWorkload,
): Promise<AcrossClusters> {
  const jobs = jobsInTwoClusters(mitigations, compared)
  const results = await Promise.all(jobs.map(({ workload }) => run(workload)))
  const right = jobs.filter((_, at) => {
    const { jobs: jobCount, failed, oldValue, missedHandOver } = results[at] ?? NO_JOBS
    return jobCount > 0 && failed + oldValue + missedHandOver === 0
  })
  const namesOf = (client: keyof AcrossClusters): ReadonlySet<string> =>
    new Set(right.flatMap(({ mitigation, workload }) => (workload.clients[0]?.name === client ? [mitigation] : [])))
  return { token: namesOf('token'), secret: namesOf('secret') }
}
