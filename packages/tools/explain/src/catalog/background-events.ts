/**
 * Lists the server log lines that `explain` recognizes as coming from background tasks, and the routine lines that a
 * healthy server logs.
 */

import type { KnownError } from './known-error.ts'
import { describeEvent } from './log-events.ts'

const LEASES = 'docs/vault/secrets.md#leases'
const NO_CLIENT: KnownError['lag'] = [
  'no',
  'The line is about a task of the server, not about the request of a client.',
]

export const REVOCATION_FAILED: KnownError = describeEvent({
  name: 'revocation-failed',
  title: 'failed to revoke lease',
  meaning:
    'A lease has ended, and the server could not revoke it, for the reason in this line. It tries a few times more. ' +
    'Until that succeeds, the credentials may still work.',
  lag: NO_CLIENT,
  page: LEASES,
})

export const BACKGROUND_EVENTS: readonly KnownError[] = [
  describeEvent({
    name: 'lease-restore-failed',
    title: 'error restoring leases',
    pattern: /error restoring leases|while restoring leases, stopping lease loading/,
    meaning: 'A new active node did not finish loading the leases.',
    causes: [
      'With "context canceled" or "sealed", it has lost its role meanwhile. The lines before show why.',
      'Otherwise it could not read a lease from the storage, and seals itself.',
    ],
    lag: NO_CLIENT,
    page: 'docs/vault/failover.md#setup',
  }),
  describeEvent({
    name: 'expiration-stopped',
    title: 'not attempting further revocation of lease',
    pattern: /not attempting further revocation of lease/,
    meaning: 'The node has stopped revoking leases, because it was sealed or shut down, or has lost the active role.',
    causes: [
      'If a node becomes active afterward, that one loads the leases and revokes them.',
      'If it repeats while this node serves, leases may outlive their TTL. Have it step down or restart.',
    ],
    lag: NO_CLIENT,
    page: LEASES,
  }),
  describeEvent({
    name: 'shutting-down',
    title: 'shutting down',
    pattern:
      /(?<=\[(?:ERROR|ERR)\] (?:core|expiration): )shutting down(?!,| [a-z]{2,20} )|(?<=core: |"@message": ?")marked as sealed|(?:Vault|OpenBao) shutdown triggered|(?:Vault|OpenBao) core was shut down/,
    meaning: 'The node is sealing itself or shutting down, and serves nothing afterward.',
    causes: [
      'After "shutdown triggered", the process got a signal, as from systemd or Kubernetes.',
      'After an error, such as one in loading the leases, the node stopped because of that error.',
      'Otherwise somebody sealed it, or it was removed from its cluster.',
    ],
    lag: ['no', 'Lag does not stop a node.'],
    page: 'docs/vault/system.md#seal-status',
  }),
  describeEvent({
    name: 'seal-failed',
    title: 'the seal cannot be used',
    pattern:
      /Error (?:parsing Seal configuration|configuring seal)|failed to decrypt (?:encrypted stored keys|keys from storage)|seal wrapper health check failed/,
    meaning: 'The server could not use its seal. A node that is unsealed keeps serving, but a sealed one stays sealed.',
    causes: [
      "The seal stanza is wrong, or its key service cannot be reached or refuses the node's credentials.",
      'If decryption fails, the key or the key shares may not be the ones that sealed this storage.',
    ],
    lag: NO_CLIENT,
    page: 'docs/vault/system.md#seal-status',
  }),
  describeEvent({
    name: 'key-check-failed',
    title: 'key rotation periodic upgrade check failed',
    pattern:
      /(?:key(?:ring)? rotation|raft tls) periodic upgrade check failed|error (?:performing|checking for) key upgrades/,
    meaning:
      'The node looked in the storage for new encryption keys, and failed. Usually the storage itself is failing.',
    lag: NO_CLIENT,
    page: 'docs/vault/system.md#keyring',
  }),
  describeEvent({
    name: 'registration-failed',
    title: 'unable to talk with Consul backend',
    pattern:
      /(?:check|reconcile) unable to talk with Consul backend|unable to (?:set initial|update) state(?=[^;]{0,200}; will retry)|state change notify dropped/,
    meaning:
      'The node did not report its state to Consul or Kubernetes. If that keeps happening, their tags or labels can ' +
      'name the wrong node as active. Check that the node can reach that service, and may write to it.',
    lag: NO_CLIENT,
    page: 'docs/vault/failover.md#finding',
  }),
  describeEvent({
    name: 'many-leases',
    title: 'lease count exceeds warning lease threshold',
    pattern: /lease count exceeds warning lease threshold/,
    meaning: 'There are very many leases, which slows failovers. Often, clients log in again for each request.',
    lag: NO_CLIENT,
    page: LEASES,
  }),
  describeEvent({
    name: 'wal-stream-broken',
    title: 'error in WAL stream',
    pattern: /error in WAL stream|error from wal receive|no matching WALs available|non-matching guard, exiting/,
    meaning:
      'The stream of writes to a performance standby or a secondary has ended, or cannot go on from where it was.',
    causes: [
      'If it happens once, around a shutdown or a failover, that is normal.',
      'If it repeats, the connection breaks, or the receiver is further behind than the buffer of the log shipper.',
    ],
    lag: ['possibly', 'The receiver gets no new writes until it streams again.'],
    page: 'docs/vault/replication.md#log-shipping',
  }),
  describeEvent({
    name: 'merkle-sync',
    title: 'starting merkle sync',
    pattern: /starting merkle (?:sync|diff)/,
    meaning: 'A receiver of replication compares all its data with the source, because it cannot follow the stream.',
    lag: ['possibly', 'It is behind until it streams again. If this repeats without end, it may need a reindex.'],
    page: 'docs/vault/replication.md#log-shipping',
  }),
  describeEvent({
    name: 'leader-unknown',
    title: 'the standby cannot look up the active node',
    pattern:
      /forwarding client is nil, waiting for new leader|unable to (?:fetch|read) leadership entry|err setting up forwarding rpc client/,
    meaning: 'The standby has no connection to an active node yet.',
    causes: [
      'After a start or during a failover, it ends by itself.',
      'If it lasts, no node is active, or this one reaches neither the storage nor the cluster port of that node.',
    ],
    lag: ['no', 'The node forwards nothing meanwhile.'],
    page: 'docs/vault/failover.md#finding',
  }),
  describeEvent({
    name: 'vote-rejected',
    title: 'rejecting vote request',
    pattern: /rejecting (?:pre-?)?vote request/i,
    isGeneric: true,
    meaning: 'Another node wants to be elected, and this one refuses, for the reason in this line.',
    causes: [
      'If there is a leader, the other node does not hear from it, as after a restart or behind a blocked port.',
      'If the term or index is greater here, the other node lacks writes and must not win.',
      'If the other node is not in the configuration, it was removed from the cluster and still runs.',
    ],
    lag: ['no', 'The line is about an election.'],
    page: 'docs/vault/failover.md#election',
  }),
  describeEvent({
    name: 'raft-connection-broken',
    title: 'a connection of Raft broke off',
    pattern: /failed to (?:decode incoming command|flush response)|aborting pipeline replication/i,
    isGeneric: true,
    meaning: 'A connection between two nodes has ended.',
    causes: [
      'If it happens once, a peer has probably restarted, or the leader has changed.',
      'If it repeats, the network drops connections, or something other than a node connects to the cluster port.',
    ],
    lag: ['no', 'However, a follower gets no writes until it is connected again.'],
    page: 'docs/vault/failover.md#election',
  }),
  describeEvent({
    name: 'autopilot-changed-peers',
    title: 'autopilot removes or demotes a server',
    pattern: /Attempting removal of (?:failed|stale|left) server|autopilot: Demoting server/i,
    isGeneric: true,
    meaning:
      'Autopilot takes a node out of the voters: it was silent for too long, or an upgrade or a zone replaces it.',
    lag: ['no', 'Check the remaining voters with `vault operator raft autopilot state`.'],
    page: 'docs/vault/system.md#raft-membership',
  }),
]

/** Matches ordinary log lines of a healthy server. `explain` reports this entry only if it finds no other error. */
export const ROUTINE_LINE: KnownError = describeEvent({
  name: 'routine-line',
  title: 'a routine line of the log',
  pattern:
    /(?<=(?:core|raft|raft-net|expiration|rollback): |"@message": ?")(?:(?:vault|OpenBao) is unsealed|post-unseal setup (?:starting|complete)|pre-seal teardown (?:starting|complete)|entering (?:follower|leader) state|(?:added|removed) peer|updating configuration|(?:starting|creating new) snapshot|snapshot (?:complete|network transfer)|lease restore complete|(?:attempting to join possible|successfully joined the) raft|returning from raft join|cluster listener is already started|failed to accept connection(?=.{0,200}?Raft RPC layer closed))/,
  isGeneric: true,
  meaning:
    'This is not an error: a node logs it when it starts, stops, changes its role, or maintains Raft. ' +
    'If something is wrong, add the other warnings and errors of all nodes to this text.',
  lag: ['no', 'These lines do not show any lag.'],
  page: 'docs/vault/failover.md#failover-timeline',
})

/**
 * The log lines that are part of normal operation. `explain` lists them after the errors, so that they do not distract
 * from real problems.
 */
export const ROUTINE_EVENTS: readonly KnownError[] = [
  describeEvent({
    name: 'became-active',
    title: 'acquired lock, enabling active operation',
    pattern: /acquired lock, enabling active operation/,
    meaning:
      'This is not an error: the node becomes the active node. It serves once it logs "post-unseal setup complete".',
    lag: [
      'no',
      'This line is normal after a start or a failover. If it keeps coming, the cluster has no stable leader.',
    ],
    page: 'docs/vault/failover.md#setup',
  }),
  describeEvent({
    name: 'election-won',
    title: 'election won',
    pattern: /(?<=raft: |"@message": ?")election won/i,
    isGeneric: true,
    meaning:
      'This is not an error: the node is the new leader of Raft, and goes on to become the active node. With tally=1, it was the only voter that it knew.',
    lag: [
      'no',
      'This line is normal after a start or a failover. If it keeps coming, the cluster has no stable leader.',
    ],
    page: 'docs/vault/failover.md#election',
  }),
  describeEvent({
    name: 'became-standby',
    title: 'entering standby mode',
    pattern: /(?<=core: |"@message": ?")entering standby mode/,
    meaning:
      'This is not an error: with high availability, every node is a standby after its unseal, until it gets the lock.',
    lag: ['no', 'If all nodes stay standbys, none gets the lock: check the storage, or the majority of Raft.'],
    page: 'docs/vault/failover.md#failover-timeline',
  }),
  describeEvent({
    name: 'lease-revoked',
    title: 'revoked lease',
    pattern: /(?<=(?:expiration|expire): |"@message": ?")revoked lease/,
    meaning:
      'This is not an error: a lease has expired or was revoked. If its ID begins with auth/, it was that of a token.',
    lag: ['no', 'If a client still needed the lease, it was not renewed in time, or reached its maximum TTL.'],
    page: LEASES,
  }),
  ROUTINE_LINE,
]
