/**
 * The errors that `explain` knows for a node that temporarily cannot serve requests, as during a failover or an
 * overload.
 */

import { MAYBE_EXECUTED, NOT_EXECUTED, type KnownError } from './known-error.ts'

/**
 * The explanation of a network error, such as a refused connection, that the Vault server reports about one of its own
 * outgoing calls.
 */
export const SERVER_CALL_FAILED: KnownError = {
  name: 'server-call-failed',
  title: 'a call of the server failed or timed out',
  status: 500,
  meaning:
    'A call from the server itself to something that it needs has failed. The address in the message shows what that is:',
  causes: [
    'The cluster port of another node, 8201 by default, points to a failover or a partition.',
    "Another address is the storage, the seal, or a plugin's service, such as a database or an identity provider.",
    "Without an address, the request ran out of time inside Vault. The server's log shows where.",
  ],
  lag: ['no', 'A standby that lags refuses a request immediately.'],
  retry: ['reads-only', MAYBE_EXECUTED],
  scenario: null,
  page: 'docs/vault/requests.md#forwarding-failure',
}

const LEADERSHIP_LOST: KnownError = {
  name: 'leadership-lost',
  title: 'active context canceled after getting state lock',
  status: 500,
  pattern: /active context canceled after getting state lock/,
  meaning: 'The active node lost its role, was sealed or shut down while the work was under way.',
  lag: ['no', 'If it keeps happening, the cluster has no stable leader.'],
  retry: ['reads-only', MAYBE_EXECUTED],
  scenario: '24-isolated-active-node',
  page: 'docs/vault/failover.md#deposed-leader',
}

export const OUTAGE_ERRORS: readonly KnownError[] = [
  {
    name: 'no-active-node',
    title: 'local node not active but active cluster node not found',
    status: 500,
    pattern: /(?:local )?node not active but active (?:cluster )?node not found|no active Vault instance found/,
    meaning: 'This standby knows no active node.',
    causes: [
      'If it ends within seconds, it was an election.',
      'If it lasts on all nodes, none can become active: a majority is down or sealed, the storage refuses the lock, or the setup of the node fails.',
      'If it lasts on this node only, the node is cut off from the others, or has not joined them.',
    ],
    lag: ['no', 'A standby that lags still knows the active node.'],
    retry: ['safe', `${NOT_EXECUTED}. After a crash, an election can take 10 seconds or more.`],
    scenario: '31-random-faults',
    page: 'docs/vault/failover.md#failover-timeline',
  },
  LEADERSHIP_LOST,
  // This wording is marked as generic, because Consul and Nomad use the same Raft library and report it too.
  { ...LEADERSHIP_LOST, pattern: /leadership lost while committing log/, isGeneric: true },
  {
    name: 'not-leader',
    title: 'node is not the leader',
    status: 500,
    // Do not match after "making call: ". With Consul storage, that prefix marks the same error from Consul's own Raft.
    pattern: /(?<!making call: )node is not the leader|leadership transfer in progress/,
    isGeneric: true,
    meaning: 'The node tried to write to Raft, but is not its leader.',
    lag: [
      'no',
      'After a failover, it ends within seconds. If it lasts, leaders keep changing, or this node wrongly acts as the active one.',
    ],
    retry: ['reads-only', MAYBE_EXECUTED],
    scenario: null,
    page: 'docs/vault/failover.md#deposed-leader',
  },
  {
    name: 'internal-error',
    title: 'internal error',
    status: 500,
    pattern: /(?<=\* |\["|500 |Error: )internal error(?!:)/,
    explainsStatus: true,
    isGeneric: true,
    meaning: "The request failed, and Vault does not tell the client why. Look in the server's log of that moment:",
    causes: [
      'Lines about forwarding or leadership show a failover or a partition.',
      'Lines about auditing show that no audit device could write.',
      'Other lines name the storage or the plugin that failed. If there is no line, look in the log of your proxy.',
    ],
    lag: ['no', 'A standby that lags returns 412, or an error about the data that it lacks.'],
    retry: ['reads-only', MAYBE_EXECUTED],
    scenario: '21-partitioned-standby',
    page: 'docs/vault/requests.md#forwarding-failure',
  },
  {
    name: 'rate-limit',
    title: 'rate limit quota exceeded',
    status: 429,
    pattern: /rate limit quota exceeded/,
    meaning: 'The client has sent more requests than a quota of this node allows.',
    lag: [
      'possibly',
      'Lag matters only if the quota was just raised or deleted, or if quick retries of a 412 have used it up.',
    ],
    retry: ['safe', `${NOT_EXECUTED}. Wait first, for Retry-After if the response has it.`],
    scenario: null,
    page: 'docs/vault/system.md#rate-limits',
  },
  {
    name: 'openbao-behind',
    title: '429 without an error text',
    status: 429,
    // Match a 429 whose list of errors is empty. The Go client prints an asterisk before each error, so none may
    // follow. `near` excludes sys/health, whose 429 has no errors either.
    pattern: /Code: 429\. Errors:(?! ?\*)|429 Too Many Requests(?:(?!HTTP\/).){0,600}?\{ ?"errors": ?\[ ?\] ?\}/,
    near: /^(?![^]*sys\/health)/,
    meaning:
      'A standby of OpenBao has not reached the X-Vault-Index of the request. This is not a rate limit. ' +
      'If the request was for sys/health, it only says that the node is a standby.',
    lag: [
      'yes',
      'With await-state, it has waited for consistency_max_index_wait, which is only about 25 ms by default.',
    ],
    retry: ['safe', `${NOT_EXECUTED}. To avoid the wait, send X-Vault-Inconsistent: forward-active-node.`],
    scenario: '52-openbao-await-state',
    page: 'docs/openbao.md',
  },
  {
    name: 'overloaded',
    title: 'overloaded, try again later',
    status: 503,
    pattern: /overloaded, try again later|Vault server temporarily overloaded/,
    meaning: 'The active node gets more writes than it can store, and rejects some. Logins are writes, too.',
    lag: ['no', 'However, the same load makes standbys lag.'],
    retry: ['safe', 'Wait longer after each attempt, because quick retries add to the load.'],
    scenario: null,
    page: 'docs/vault/http.md#overload',
  },
  {
    name: 'sealed',
    title: 'Vault is sealed',
    status: 503,
    pattern:
      /(?<!(?:[Ii]f|whether|when|while|until|unless) (?:the )?)(?:[Vv]ault|OpenBao|[Bb]arrier) is sealed(?! or )/,
    meaning: 'The node serves nothing until it is unsealed.',
    causes: [
      'Every node is sealed after a start. A node also seals itself after some storage errors, or when it is removed from Raft. Its log shows which.',
      'If a server reports it about its transit seal or a Raft join, the sealed node is the one that it has called.',
    ],
    lag: ['no', 'Lag does not seal a node.'],
    retry: ['safe', `${NOT_EXECUTED}. A retry succeeds on another node, or after the unseal.`],
    scenario: null,
    page: 'docs/vault/system.md#seal-status',
  },
  {
    name: 'no-healthy-node',
    title: 'no server is available',
    status: 503,
    // HAProxy, Envoy and nginx produce the messages below.
    pattern:
      /No server is available to handle this request|no healthy upstream|no live upstreams|has no server available/,
    isGeneric: true,
    meaning: 'This comes from the load balancer, not from Vault: no node passes its health check.',
    causes: [
      'If only the active node passes the check, every failover does this for some seconds.',
      'If it lasts, ask sys/health of each node. They are sealed or down, or the check is wrong.',
    ],
    lag: ['no', 'A standby passes or fails its health check whether it lags or not.'],
    retry: ['safe', 'The request reached no node. Wait longer after each attempt.'],
    scenario: null,
    page: 'docs/vault/system.md#health',
  },
  {
    name: 'unavailable',
    title: 'Service Unavailable',
    status: 503,
    explainsStatus: true,
    meaning: 'Vault and its load balancer both use this status. Ask sys/health of each node to find the cause:',
    causes: [
      'If a node returns 503 there, it is sealed.',
      'If none returns 200, there is no active node, as during a failover.',
      'Otherwise the active node was overloaded, or the load balancer did not reach it.',
    ],
    lag: ['no', 'A standby that lags returns 412, or an error about the data that it lacks.'],
    retry: ['reads-only', MAYBE_EXECUTED],
    scenario: null,
    page: 'docs/vault/http.md#status-codes',
  },
  {
    name: 'too-many-requests',
    title: 'Too Many Requests',
    status: 429,
    explainsStatus: true,
    meaning: 'The path and the body of the response tell which of these it is:',
    causes: [
      'From sys/health, it only says that the node is a standby.',
      'A quota of Vault names itself in the body: a rate limit, or a lease count.',
      'With an empty list of errors, a standby of OpenBao has not reached the X-Vault-Index.',
    ],
    lag: ['possibly', 'Only a standby of OpenBao returns 429 because of lag.'],
    retry: ['safe', `${NOT_EXECUTED}. Wait first, for Retry-After if the response has it.`],
    scenario: '15-community-edition',
    page: 'docs/vault/system.md#health',
  },
  {
    name: 'connection-refused',
    title: 'connection refused',
    status: null,
    pattern: /[Cc]onnection refused|ECONNREFUSED|curl: \(7\)/,
    isGeneric: true,
    meaning: 'Nothing accepts connections at this address.',
    causes: [
      'If it is 127.0.0.1:8200 and Vault runs elsewhere, VAULT_ADDR is not set, or the api_addr of a node is wrong.',
      'If it is not the address that you asked, a standby redirected you to the last active node that it knows.',
      'Otherwise the node is down or restarting, listens on another address, or is behind a Service without ready pods.',
    ],
    lag: ['no', 'A standby that lags still accepts connections.'],
    retry: ['safe', 'The request never arrived.'],
    scenario: '23-active-node-crash',
    page: 'docs/vault/failover.md#failover-timeline',
  },
  {
    name: 'canceled',
    title: 'context canceled',
    status: null,
    pattern: /context canceled/,
    isGeneric: true,
    meaning: 'The work was stopped before it was done. The text does not show who stopped it:',
    causes: [
      'The client hung up, timed out or was shutting down.',
      'The node lost the active role, was sealed or shut down. Its log of that moment shows that.',
    ],
    lag: ['no', 'A standby that lags returns 412, or an error about the data that it lacks.'],
    retry: ['reads-only', MAYBE_EXECUTED],
    scenario: null,
    page: 'docs/vault/failover.md#deposed-leader',
  },
  {
    name: 'no-response',
    title: 'no response, or a timeout',
    status: 502,
    pattern:
      /context deadline exceeded|Client\.Timeout exceeded|Read timed out|[Cc]onnection reset|ECONNRESET|socket hang up|RemoteDisconnected|curl: \((?:28|52|56)\)|i\/o timeout|[Nn]o route to host|TLS handshake timeout|Connect(?:ion)? timed out|ETIMEDOUT|(?<=(?:"|Vault|child token): )EOF|upstream connect error|upstream timed out|504 Gateway Time-?out/,
    explainsStatus: true,
    isGeneric: true,
    meaning: 'The connection failed or broke, or the client or a load balancer stopped waiting.',
    causes: [
      'If it always fails, the address, TLS or a firewall is wrong. Then sys/health fails from the same machine, too.',
      "If it fails at times, a node has crashed, restarted or was slow. The servers' logs of that moment show it.",
    ],
    lag: ['possibly', 'The Go client also ends this way when its retries of a 412 outlast its timeout of 60 seconds.'],
    retry: ['reads-only', MAYBE_EXECUTED],
    scenario: '23-active-node-crash',
    page: 'docs/vault/failover.md#failover-timeline',
  },
]
