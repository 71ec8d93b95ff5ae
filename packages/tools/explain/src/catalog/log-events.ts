/**
 * The server log lines about failovers, forwarding and replication that `explain` knows, as Vault and hashicorp/raft
 * word them.
 */

import { NO_REQUEST, type KnownError } from './known-error.ts'

const FAILOVER = 'docs/vault/failover.md#failover-timeline'

export const describeEvent = (event: Omit<KnownError, 'status' | 'retry' | 'scenario'>): KnownError => ({
  ...event,
  status: null,
  retry: NO_REQUEST,
  scenario: null,
})

/**
 * The known lines of a server's log, the most serious first. Lines from the Raft library are marked `isGeneric`,
 * because Consul and Nomad use the same library and log the same words.
 */
export const LOG_EVENTS: readonly KnownError[] = [
  describeEvent({
    name: 'quorum-lost',
    title: 'failed to contact quorum of nodes, stepping down',
    pattern: /failed to contact quorum of nodes/i,
    isGeneric: true,
    meaning: 'The active node did not hear from a majority in time, and gave up its role.',
    causes: [
      'If another node becomes active, this one was cut off, or stalled by its disk or CPU.',
      'If none does, a majority of the voters is down or sealed.',
    ],
    lag: ['no', 'Writes fail until a node has won an election.'],
    page: 'docs/vault/failover.md#deposed-leader',
  }),
  describeEvent({
    name: 'active-node-deposed',
    title: 'leadership lost, stopping active operation',
    pattern: /leadership lost, stopping active operation/,
    meaning:
      'This node was active, and has lost its lock without being asked to step down. The lines before may show why.',
    causes: [
      'With Raft, it lost contact with a majority, or another node won an election.',
      'With other storage, such as Consul, it could not renew its lock there.',
    ],
    lag: ['no', 'Requests that were under way can end with a 500. If it repeats, the cluster has no stable leader.'],
    page: 'docs/vault/failover.md#deposed-leader',
  }),
  describeEvent({
    name: 'setup-failed',
    title: 'post-unseal setup failed',
    pattern: /(?:post-unseal|leader advertisement|(?<=core: )cluster) setup failed/,
    meaning:
      'The node could not start to serve, for the reason in this line. If all nodes log it, none becomes active.',
    lag: ['no', 'Repair what the line names, such as an audit device, a plugin or the storage.'],
    page: 'docs/vault/failover.md#setup',
  }),
  describeEvent({
    name: 'lock-not-acquired',
    title: 'failed to acquire lock',
    pattern: /(?<=core: |"@message": ?")failed to acquire lock/,
    meaning: 'The node tried to become the active node, and could not take the lock in the storage.',
    causes: [
      'With "node is not the leader" or "leadership lost", Raft has changed its leader again meanwhile.',
      'With another error, the storage cannot be reached, refuses the node, or still holds an old lock or session.',
    ],
    lag: ['no', 'The node tries again by itself. If the line keeps coming on all nodes, none of them becomes active.'],
    page: FAILOVER,
  }),
  describeEvent({
    name: 'lock-not-released',
    title: 'unlocking HA lock failed',
    pattern: /unlocking HA lock failed|clearing leader advertisement failed/,
    meaning: 'The node gave up the active role, and could not clean up its lock or its address in the storage.',
    causes: [
      'If it had already lost the lock or the leadership of Raft, that is harmless. Look for why it lost them.',
      'If the storage failed, other nodes may have to wait until the lock expires.',
    ],
    lag: ['no', 'The line is about the lock, not about replication.'],
    page: 'docs/vault/failover.md#deposed-leader',
  }),
  describeEvent({
    name: 'forwarding-failed',
    title: 'error during forwarded RPC request',
    pattern:
      /error during forward(?:ed|ing) RPC request|forward request error|error forwarding request|error sending echo request to active node|cannot forward request; no connection|can.t communicate with the active node via request forwarding/,
    meaning:
      'A call from this standby to the cluster port of the active node failed. Clients can get a redirect or an error.',
    causes: [
      'If it ends within seconds, it was a failover, or a restart of the active node.',
      'If it lasts, no node is active, cluster_addr is wrong, or something blocks the cluster port or ends TLS on it.',
      'With "context canceled", a client stopped waiting for its response.',
    ],
    lag: ['no', 'However, a standby that stays cut off also falls behind.'],
    page: 'docs/vault/requests.md#forwarding-failure',
  }),
  describeEvent({
    name: 'cluster-listener-not-ready',
    title: 'no TLS config found for ALPN',
    pattern: /no TLS config found for ALPN|got forwarding connection but no local cert/,
    meaning: 'Another node connected to the cluster port of this one, for a service that this one does not offer now.',
    causes: [
      'With req_fw_sb-act_v1, a standby takes this node for the active one. That ends when a failover or a start is complete.',
      'With raft_storage_v1, this node is sealed or has not joined.',
      'If it lasts, cluster_addr leads to the wrong node, such as through a load balancer.',
    ],
    lag: ['no', 'The line is about the connections between nodes.'],
    page: 'docs/vault/failover.md#finding',
  }),
  describeEvent({
    name: 'cluster-handshake-failed',
    title: 'error handshaking cluster connection',
    pattern: /error (?:handshaking|handling) cluster connection|no TLS certs found for ALPN/,
    meaning: 'A connection to the cluster port of this node failed in its TLS handshake.',
    causes: [
      'If the cluster works, the caller may be a health check, a scanner, or a node that is restarting.',
      'Otherwise a node is sealed, has not joined or is from another cluster, or a proxy ends TLS on that port.',
    ],
    lag: ['no', 'The line is about the connections between nodes.'],
    page: 'docs/vault/failover.md#finding',
  }),
  describeEvent({
    name: 'election',
    title: 'heartbeat timeout reached, starting election',
    pattern:
      /heartbeat timeout (?:from \S{1,200} )?reached|election timeout reached|entering (?:pre-?)?candidate state|pre-vote campaign failed|duplicate requestVote|(?:not part of (?:a )?stable configuration|no known peers), aborting election/i,
    isGeneric: true,
    meaning: 'A node has not heard from a leader of Raft, so an election is due.',
    causes: [
      'If a leader follows within seconds, it was a failover or a start.',
      'If it repeats, the node reaches no majority or is not a voter. Check that the others run and are unsealed.',
      'If leaders keep changing, their disks, CPUs or network are too slow.',
    ],
    lag: ['no', 'Without a leader, there is no active node, and writes fail.'],
    page: 'docs/vault/failover.md#election',
  }),
  describeEvent({
    name: 'peer-unreachable',
    title: 'failed to heartbeat to',
    pattern:
      /failed to (?:heartbeat to|appendEntries to|pipeline appendEntries|start pipeline replication|make requestVote RPC|contact(?=: server-id|"| \S{1,100} in \d))/i,
    isGeneric: true,
    meaning: 'This node got no answer in time from the cluster port of the peer that the line names.',
    causes: [
      'With "connection refused" or "no such host", the peer is down, restarting or gone.',
      'With an error of TLS, the peer is sealed, has not finished joining, or belongs to another cluster.',
      'With a timeout, the network or the peer is slow, or the port is blocked.',
    ],
    lag: [
      'no',
      'However, the peer gets no writes meanwhile, and lags when it returns. Without a majority, a failover follows.',
    ],
    page: 'docs/vault/failover.md#election',
  }),
  describeEvent({
    name: 'follower-behind',
    title: 'appendEntries rejected, sending older logs',
    pattern:
      /appendEntries rejected, sending older logs|appendEntries to .{1,100} rejected, sending older logs|failed to get previous log|previous log term mis-match|failed to (?:install|send) snapshot|installed remote snapshot/i,
    isGeneric: true,
    meaning: "A follower lacks a part of the leader's log, and is sent the entries or a snapshot.",
    causes: [
      'After a node has joined or restarted, that is normal, and ends by itself.',
      'If it repeats, the follower does not catch up. Compare the indexes in `vault operator raft autopilot state`.',
    ],
    lag: ['yes', 'That follower is behind. Clients notice it only if it serves reads.'],
    page: 'docs/vault/replication.md#log-shipping',
  }),
  describeEvent({
    name: 'replication-stuck',
    title: 'state is still irreconcilable after reindex',
    pattern: /state is still irreconcilable after reindex/,
    meaning: 'A secondary cluster cannot bring its data in line with that of the primary.',
    lag: [
      'yes',
      'It stays behind until sys/replication/status shows stream-wals again. The primary may need a reindex.',
    ],
    page: 'docs/vault/replication.md#performance-replication',
  }),
  describeEvent({
    name: 'no-performance-standby',
    title: 'failed to elect as performance standby',
    pattern: /failed to elect as performance standby/,
    meaning: 'The node asked to become a performance standby, and stays a plain one. The error in the line shows why:',
    causes: [
      'The license may not allow another performance standby. Check its performance_standby_count.',
      'With an error of the connection, the node did not reach the active node on its cluster port.',
    ],
    lag: ['no', 'A plain standby serves no reads itself.'],
    page: 'docs/vault/requests.md#where-handled',
  }),
  describeEvent({
    name: 'join-failed',
    title: 'failed to join raft cluster',
    pattern: /failed to (?:retry )?join raft cluster|failed to get raft challenge/,
    meaning: 'This node could not join a Raft cluster through the address that it was given.',
    causes: [
      'While the other node is sealed or not initialized, that is normal, and retry_join tries again.',
      'With a timeout or a refused connection, the address is wrong, the other node is down, or a firewall or network policy blocks its port.',
      'Other causes are a certificate that is not trusted, and a cluster without an active node.',
    ],
    lag: ['no', 'The node is not a standby yet.'],
    page: 'docs/vault/system.md#raft-membership',
  }),
  describeEvent({
    name: 'newer-leader',
    title: 'new leader elected, stepping down',
    pattern: /new leader elected, stepping down|peer has newer term, stopping replication/i,
    isGeneric: true,
    meaning: 'The leader of Raft learned that another node has started a newer election, and gave up its role.',
    lag: ['no', 'If it repeats, some node keeps missing heartbeats. Check the disks, CPUs and network.'],
    page: 'docs/vault/failover.md#election',
  }),
  describeEvent({
    name: 'step-down',
    title: 'stepping down from active operation to standby',
    pattern: /stepping down from active operation to standby/,
    meaning: 'The active node was asked to give up its role, as by `vault operator step-down`.',
    lag: ['no', 'Writes fail until a node is active again, which normally takes seconds.'],
    page: 'docs/vault/failover.md#step-down',
  }),
  describeEvent({
    name: 'active-node-stopped',
    title: 'stopping active operation',
    pattern: /(?<=core: |"@message": ?")stopping active operation/,
    meaning: 'The active node gives up its role, because it is being sealed or shut down.',
    lag: ['no', 'Writes fail until a node is active again.'],
    page: FAILOVER,
  }),
]

/**
 * The explanation of `cannot write to readonly storage` when a background task of the server logs it, as opposed to a
 * client receiving it.
 */
export const BACKGROUND_WRITE: KnownError = describeEvent({
  name: 'background-write',
  title: 'cannot write to readonly storage',
  meaning: 'A task of the server tried to write while the storage was read-only, as it is on a standby or a secondary.',
  causes: [
    'If it was logged once, around a failover, the node had just lost its role.',
    'If it repeats, this version runs the task on the wrong nodes. Look for a fix in its changelog.',
  ],
  lag: ['no', 'The storage of a standby is read-only whether it lags or not.'],
  page: 'docs/vault/requests.md#where-handled',
})
