/** `fourtwelve serve` */

import { nodesOfTopology } from '@fourtwelve/runtime-contract'
import { prepareThreads } from '@fourtwelve/live/spare-threads'
import { STORAGE_MODES, WORKER_ENTRY } from '@fourtwelve/test-cluster/preflight'
import type { Command } from 'commander'
import type { CommandContext } from '../../terminal/command.ts'
import { addClusterOptions } from '../../cluster/cluster-options.ts'
import { readDevRootToken } from './dev-root-token.ts'
import { DEFAULT_PORT, oneOf, readPort, type ServeFlags } from '../../cluster/options.ts'
import { planServe } from '../../cluster/plan.ts'

const EXAMPLES = `
Examples:
  $ fourtwelve serve --standbys 2 --lag 400ms --root-token root
  $ fourtwelve serve --config /etc/vault.d/vault.hcl
  $ fourtwelve serve --config cluster.yaml --set replication.allow_forwarding_via_token=new_token
  $ fourtwelve serve --port 0 --ready-file ready.json --json
  $ fourtwelve serve --clusters 2 --standbys 1
  $ fourtwelve serve --dialect openbao --set listener.consistency_max_index_wait=1s

Node n0 listens on --port, n1 on the next port, and so on. The control API listens on port + 100.
The load balancer listens on port - 1. Port 0 uses any free ports.
With --one-port, redirects name the host and port that the client has used.

--clusters 2 starts the primary \`east\` and its performance secondary \`west\`.
- Their nodes listen in the order east/n0, east/n1, west/n0, ...
- The load balancer is for the first cluster.
- All have the same root token. Other service tokens work only where they were created.
- A batch token works in every cluster if it was created with "no_parent": true, or by a login.
- --lag also makes west lag behind east. To give that link its own lag: fourtwelve ctl lag 'east->west' 2s
  In the configuration file: lag: { links: { east->west: 2s } }

Configuration file (all keys are optional):
  standbys: 2
  # or 400ms, raft, { dist: lognormal, median: 20ms, sigma: 0.8 }
  lag: { default: 20ms, n2: 1s }
  replication:
    allow_forwarding_via_token: new_token
    best_effort_wal_wait_duration: 2s
  election_timeout: 5s             # the wait before an election; at least 500ms
  disable_performance_standby: false  # true: standbys forward every request
  switches: { token_create: rpc }  # differences between versions of Vault
  given:                           # initial data
    policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' }
    users: { alice: { password: wonderland, token_policies: [app] } }
    secrets: { secret/data/app: { color: blue } }
    approles: { ci: { secret_id: s3cret, token_policies: [app] } }
    requests:                      # any other requests, in this order
      - { put: sys/mounts/transit, body: { type: transit } }

The ready file is JSON with addresses, root token and process id.
It is written when the cluster is ready, and again after each reset.

For testing only: do not store real secrets.
Press Ctrl-C to stop, and once more to stop immediately.
Exit codes: 0 stopped, 4 invalid input, 5 internal error, 130 stopped immediately.
`

export function addServeCommand(program: Command, { io, finish }: CommandContext): void {
  const command = program
    .command('serve')
    .description("Starts a live cluster that speaks Vault's HTTP API: an active node and lagging performance standbys.")
  addClusterOptions(command)
    .option('--port <port>', 'port of n0; 0 picks free ports', readPort, DEFAULT_PORT)
    .option(
      '--host <address>',
      'address to listen on; for clients on other machines, use 0.0.0.0 with --one-port',
      '127.0.0.1',
    )
    .option('--control-port <port>', 'port of the control API (default: port + 100)', readPort)
    .option('--balancer-port <port>', 'port of the load balancer (default: port - 1)', readPort)
    .option(
      '--one-port',
      'for containers: the load balancer listens on --port, and serves each node under a path such as /n1',
    )
    .option(
      '--root-token <token>',
      'root token to use (default for a new cluster: VAULT_DEV_ROOT_TOKEN_ID or BAO_DEV_ROOT_TOKEN_ID, otherwise random)',
    )
    .option('--kv-v1', 'mount KV version 1 at secret/ in a new cluster, as `vault server -dev-kv-v1` does')
    .option('--uninitialized', 'wait for `vault operator init` and `unseal`, as `vault server` does without -dev')
    .option('--data-dir <dir>', 'keep data in this directory (default: temporary)')
    .option(
      '--storage <mode>',
      'durable: survives power loss; nosync: survives a crash of the process; memory: survives nothing (default: durable with --data-dir, otherwise nosync)',
      oneOf(STORAGE_MODES),
    )
    .option('--tls-cert <file>', 'use this certificate (PEM)')
    .option('--tls-key <file>', 'key of the certificate (PEM)')
    .option('--ready-file <file>', 'write addresses and root token to this file when the cluster is ready')
    .option('--no-debug-headers', 'omit and ignore X-Fourtwelve-* headers')
    .option('--no-history', 'do not record a history: faster under load')
    .option('--json', 'print only one JSON object when ready')
    .addHelpText('after', EXAMPLES)
    .action(async (flags: ServeFlags) => {
      const plan = await planServe(flags, io)
      // The node threads load their modules while this thread loads its own.
      prepareThreads(WORKER_ENTRY, nodesOfTopology(plan.served.topology).length)
      const { serveUntilSignal } = await import('./until-signal.ts')
      finish(await serveUntilSignal({ ...plan, defaultRootToken: readDevRootToken(plan, io) }, io))
    })
}
