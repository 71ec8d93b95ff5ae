/**
 * The changes that mitigations consist of. `compare` plays each of MITIGATIONS, `--only` any combination.
 *
 * To add one, add an entry to CHANGES. Table, code, `--list` and documentation derive from it.
 */

import { micros, seconds, type Micros } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import { CLIENT_CHANGES, type ClientChangeName } from './client-changes.ts'
import { batchTokens, childBatchTokens, followsLogin } from './login-changes.ts'
import type { Change } from './mitigation.ts'
import { eachClient, withReplication } from './workload-changes.ts'

/** People choose a round number above the lag that they know of. */
const SLEEP: Micros = seconds(5)

export type ChangeName =
  | ClientChangeName
  | 'new-token-forwarding'
  | 'sticky'
  | 'active-only'
  | 'sleep'
  | 'batch'
  | 'child-batch'

export const CHANGES: Readonly<Record<ChangeName, Change>> = {
  ...CLIENT_CHANGES,

  'new-token-forwarding': {
    phrase: 'let standbys forward requests with new tokens',
    part: 'servers',
    decides: 'forwarding of new tokens',
    line: 'allow_forwarding_via_token',
    code: [{ where: 'vault.hcl, on every node', text: 'replication { allow_forwarding_via_token = "new_token" }' }],
    limits:
      'A node reads the file when it starts. Clients that send X-Vault-Index, such as Terraform, still get a 412.',
    apply: (scenario) => withReplication(scenario, { allow_forwarding_via_token: 'new_token' }),
  },

  sticky: {
    phrase: 'keep each job on one node',
    part: 'load balancer',
    decides: 'routing',
    line: 'balance source',
    code: [
      {
        where: 'haproxy.cfg, in the backend',
        text: 'balance source\nhash-type consistent\noption httpchk GET /v1/sys/health?perfstandbyok=true',
      },
    ],
    limits:
      'A login waits for its own standby for 2 s at most. Tokens that another machine created can get a 412. Jobs behind one address share a node.',
    apply: (scenario) => withRouting(scenario, 'sticky'),
  },

  'active-only': {
    phrase: 'send every request to the active node',
    part: 'load balancer',
    decides: 'routing',
    line: 'httpchk GET /v1/sys/health',
    code: [{ where: 'haproxy.cfg, in the backend', text: 'option httpchk GET /v1/sys/health' }],
    limits: 'The standbys no longer take load off the active node.',
    apply: (scenario) => withRouting(scenario, 'active-only'),
  },

  sleep: {
    phrase: 'wait 5 s after the login',
    part: 'jobs',
    decides: 'a pause',
    line: 'sleep 5',
    code: [{ where: 'your script, after the login', text: 'sleep 5' }],
    limits: 'Every job takes 5 s longer, and fails when the lag is longer.',
    apply: (scenario) =>
      hasLogin(scenario)
        ? eachClient(scenario, (client) => ({
            ...client,
            flow: client.flow.map((request, at) =>
              followsLogin(client.flow, at) ? { ...request, pause: micros(request.pause + SLEEP) } : request,
            ),
          }))
        : null,
  },

  batch: {
    phrase: 'use batch tokens',
    part: 'login role',
    decides: 'the type of token',
    line: 'token_type=batch',
    code: [
      {
        where: 'the role that your jobs log in with (for jwt, repeat its other parameters)',
        text: 'vault write auth/approle/role/ci token_type=batch',
      },
    ],
    limits:
      'Batch tokens cannot be renewed or revoked, and create no other tokens: Terraform needs skip_child_token = true.',
    apply: batchTokens,
  },

  'child-batch': {
    phrase: 'create a batch token after the login',
    part: 'jobs',
    decides: 'the type of token',
    line: 'vault token create -type=batch',
    code: [
      {
        where: 'a policy of the role that your jobs log in with',
        text: 'path "auth/token/create" { capabilities = ["create", "update"] }',
      },
      {
        where: 'your script, after the login',
        text: 'export VAULT_TOKEN=$(vault token create -type=batch -field=token)',
      },
    ],
    limits: 'A standby that does not have the parent token yet returns 403, which no client retries.',
    apply: childBatchTokens,
  },
}

const hasLogin = ({ clients }: Scenario): boolean =>
  clients.some(({ flow }) => flow.some((_, at) => followsLogin(flow, at)))

/** Null if the requests of the workload name their nodes. */
function withRouting(scenario: Scenario, kind: 'sticky' | 'active-only'): Scenario | null {
  const isFixed = scenario.clients.every(
    ({ routing, flow }) => routing.kind === 'node' || flow.every(({ node }) => node !== null),
  )
  return isFixed ? null : eachClient(scenario, (client) => ({ ...client, routing: { kind } }))
}
