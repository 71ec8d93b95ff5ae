/**
 * Defines the built-in job of `bench` as a scenario, so that a mitigation applies to it as it does to a user's file.
 */

import { DISTANT_CLIENT_MS, type Pace } from '@fourtwelve/benchmark'
import type { Mitigation } from '@fourtwelve/comparison'
import type { Scenario } from '@fourtwelve/scenario'
import { loadRun } from '../../../inputs/load-run.ts'
import { addMitigation } from '../../../inputs/mitigation-option.ts'

export interface FixedSetup extends Pace {
  readonly lagMs: number
  readonly standbys: number
  /** Whether the client has the same network delay to the nodes as the nodes have between them, instead of none. */
  readonly isDistant?: boolean
}

const writeScenario = ({ lagMs, standbys, rate, jobs, isDistant = false }: FixedSetup, routing: string): string => `
name: first-read
lag: ${lagMs}ms
topology: { standbys: ${standbys} }
duration: ${Math.ceil(jobs / rate)}s
${isDistant ? `network: { client: ${DISTANT_CLIENT_MS}ms }` : ''}
server: { replication: { allow_forwarding_via_header: true } }
given:
  policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' }
  secrets: { secret/data/app: { color: blue } }
clients:
  - name: job
    arrival: { rate: ${rate}/s }
    flows_max: ${jobs}
    mitigation: none
    routing: ${routing}
    flow:
      - { post: auth/token/create, node: n0, body: { policies: [app], ttl: 1h }, save: { mine: auth.client_token } }
      - { get: secret/data/app, token: mine }
`

/** Throws UserError if the mitigation does not apply to the fixed job. */
export function loadFixedJob(mitigation: Mitigation, setup: FixedSetup): Scenario {
  // The read goes straight to a standby, except with `active-only`, which needs a load balancer that it can change.
  const text = writeScenario(setup, mitigation.name.split('+').includes('active-only') ? 'random' : 'n1')
  const loaded = loadRun('first-read.yaml', { set: [], acceptsOnlyInvariants: false }, () => ({ text }))
  if ('problems' in loaded) throw new Error(loaded.problems.join('\n'))
  return addMitigation(mitigation, loaded.scenario)
}
