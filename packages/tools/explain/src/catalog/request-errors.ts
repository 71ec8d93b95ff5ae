/**
 * The errors that `explain` knows with which a working node refuses a request, in the wordings of both servers and
 * clients.
 */

import { MAYBE_EXECUTED, NOT_EXECUTED, type KnownError } from './known-error.ts'
import { TRANSIT_ERRORS } from './transit-errors.ts'

/**
 * The messages that clients print for a 404. Most clients turn a 404 into an empty result, and then report an error in
 * their own words.
 */
const NOT_FOUND_WORDS = [
  // The messages below come from the vault CLI, the Terraform provider, and the templates of Vault Agent, Consul
  // Template and Nomad.
  /No value found at|[Nn]o secret found at|no secret exists at/,
  // The messages below come from the Secrets Operator, the CSI provider, and Spring.
  /empty response from (?:Vault, path|"\S{1,300}", warnings)|Vault location \[[^\]]{1,300}\] not resolvable: Not found/,
  // The messages below come from vault-action, Jenkins, and Ansible.
  /Unable to retrieve result for \S{1,300} because it was not found|Vault credentials not found for '/,
  /Invalid or missing path \[/,
]

const NOT_FOUND: KnownError = {
  name: 'not-found',
  title: 'not found',
  status: 404,
  meaning: 'The node has nothing at this path. Read the same path on the active node to find the cause:',
  causes: [
    'If it is there, the standby lacked a new secret. It then returns 404 for a patch, too.',
    'If not, the secret is missing or deleted, or the path or namespace is wrong. KV version 2 has data/ in its paths.',
    "If the message is the client's own, it may hide a 403, or a wrong version of KV. Repeat the request with curl.",
    'If it happened during a failover, a client in Go may have got a second redirect (307), which it takes for an empty success. Then a read finds nothing, and a write is lost.',
  ],
  lag: ['possibly', 'A standby lacks a secret that was just written. Send the X-Vault-Index of the write.'],
  retry: ['safe', 'A retry helps only right after a write or a failover.'],
  scenario: '10-write-wait-timeout',
  page: 'docs/mitigations.md#read-your-writes',
}

/**
 * The known errors with which a working node refuses a request. The first match wins, so an error must come before any
 * error whose message is a substring of its own.
 */
export const REQUEST_ERRORS: readonly KnownError[] = [
  {
    name: 'missing-request-header',
    title: 'missing "X-Vault-Request" header',
    status: 412,
    pattern: /missing ["']?X-Vault-Request["']? header/,
    meaning: 'Vault Agent or Proxy has require_request_header = true, and the request lacks that header.',
    lag: ['no', 'This 412 does not come from a standby.'],
    retry: ['useless', 'Send the header X-Vault-Request: true.'],
    scenario: null,
    page: 'docs/412.md#persistent-412',
  },
  {
    name: 'index-not-present',
    title: 'required index state not present',
    status: 412,
    // The pattern also matches vault-ruby's own wording of this error.
    pattern:
      /required index state not present|(?:MissingRequiredStateError\W{1,4})?The performance standby node does not yet have the most recent index state|MissingRequiredStateError/i,
    explainsStatus: true,
    meaning:
      'The node has not applied a write that the request depends on. Usually it is a performance standby, and the ' +
      'write is the login that created the token a moment ago. The request succeeds when the node has caught up.',
    lag: ['yes', 'If it lasts for a minute, the standby is stuck, or the token or index is from another cluster.'],
    retry: [
      'safe',
      `${NOT_EXECUTED}, so writes can be repeated too. Retry with the same token, because the token of another login can get a 412 again.`,
    ],
    scenario: '01-fresh-token-on-lagging-standby',
    page: 'docs/412.md',
  },
  {
    name: 'wait-timeout',
    title: 'Timeout hit while waiting for local replicated cluster to apply the write',
    status: null,
    pattern: /Timeout hit while waiting for local replicated cluster/,
    meaning: 'This is a warning. The write succeeded, but the standby that took it has not applied it yet.',
    lag: ['yes', 'The lag is longer than best_effort_wal_wait_duration, 2 seconds by default. Repair the standby.'],
    retry: ['unsafe', 'The write succeeded, and a retry would execute it again.'],
    scenario: '10-write-wait-timeout',
    page: 'docs/vault/replication.md#wait-warning',
  },
  {
    name: 'lease-missing',
    title: 'no lease entry found for token that ought to have one',
    status: 500,
    pattern: /no lease entry found for token that ought to have one/,
    meaning:
      'A performance standby has applied a new token, but not yet its lease. On the active node, or for an old token, the lease is lost instead: log in again.',
    lag: [
      'yes',
      'It affects tokens without an index, and new_token forwarding before Vault 1.13.2, 1.12.6 and 1.11.10.',
    ],
    retry: ['safe', `${NOT_EXECUTED}, because the check of the token failed.`],
    scenario: null,
    page: 'docs/vault/requests.md#lease-missing',
  },
  {
    name: 'readonly-storage',
    title: 'cannot write to readonly storage',
    status: 500,
    pattern: /cannot write to read-?only storage|could not be completed as storage is read-only/,
    meaning: 'A standby or a secondary tried to write, instead of forwarding the request.',
    causes: [
      'If it fails on every standby and at any time, it is a defect of the server or of a plugin, as in Vault 1.19.0 to 1.19.2 and OpenBao before 2.6.2. Use the active node.',
      "If it fails only right after a login, the standby probably lacked the token's lease. That happens with tokens in the format from before Vault 1.10.",
    ],
    lag: ['possibly', 'Lag is the cause only if it fails right after a login.'],
    retry: ['reads-only', MAYBE_EXECUTED],
    scenario: null,
    page: 'docs/412.md#readonly-storage',
  },
  {
    name: 'storage-in-setup',
    title: 'cannot write to storage during setup',
    status: 500,
    pattern: /cannot write to storage during setup/,
    meaning:
      "A mount's storage is read-only until the mount is set up. If the error stays, its plugin failed to start.",
    lag: ['no', 'The error comes from setting up a mount, as after an unseal or a failover.'],
    retry: ['reads-only', MAYBE_EXECUTED],
    scenario: null,
    page: 'docs/vault/failover.md#setup',
  },
  {
    name: 'terraform-group-exists',
    title: 'group already exists',
    status: null,
    pattern: /reason=group already exists/,
    meaning: "Vault has a group of this name that Terraform's state lacks.",
    lag: ['possibly', 'An earlier apply may have created the group, and dropped it when a standby did not find it.'],
    retry: ['useless', 'Import the group into the state, with the ID in the message.'],
    scenario: null,
    page: 'docs/mitigations.md#read-your-writes',
  },
  {
    name: 'terraform-absent',
    title: 'Root object was present, but now absent',
    status: null,
    pattern: /was present, but now absent/,
    isGeneric: true,
    meaning: "Terraform's provider created a resource, and did not find it when it read it back.",
    causes: [
      'If it fails only at times, the read came too early, or resources that are created at once overwrote each other.',
      'If it always fails, the provider reads another path than it wrote, or cannot read that kind of resource.',
    ],
    lag: [
      'possibly',
      'Lag can be the cause only if it fails at times. Then use version 3.0 of the provider or later, or the active node.',
    ],
    retry: [
      'unsafe',
      'The resource may exist without being in the state. If it does, import it before the next apply.',
    ],
    scenario: '36-terraform-reads-back-too-early',
    page: 'docs/412.md#terraform',
  },
  {
    name: 'cas-mismatch',
    title: 'check-and-set parameter did not match the current version',
    status: 400,
    pattern: /check-and-set parameter did not match/,
    meaning:
      'The secret is not at the version that the write names, so Vault refused to overwrite it. ' +
      'Another client wrote first, an earlier attempt succeeded, or cas is 0 and the secret exists, even if deleted.',
    lag: [
      'possibly',
      'The version may come from a stale read. A standby that lacks the last write also refuses a correct version.',
    ],
    retry: [
      'useless',
      'Read the secret again, and write with the version that you read. Use the active node for both, or send the X-Vault-Index of the last write.',
    ],
    scenario: '35-lost-keys-in-a-secret',
    page: 'docs/vault/secrets.md#kv2-cas',
  },
  {
    name: 'invalid-wrapping-token',
    title: 'wrapping token is not valid or does not exist',
    status: 400,
    pattern: /wrapping token is not valid or does not exist/,
    meaning: 'The wrapping token has expired, was already unwrapped, or is unknown to this node.',
    lag: ['possibly', 'A standby returns this for a wrapping token that it has not applied yet.'],
    retry: ['safe', 'If it keeps failing within its TTL, somebody else may have unwrapped it: investigate that.'],
    scenario: null,
    page: 'docs/vault/secrets.md#wrapping-on-standbys',
  },
  ...TRANSIT_ERRORS,
  {
    name: 'kv-upgrading',
    title: 'upgrade from non-versioned to versioned data',
    status: 400,
    pattern: /from non-versioned to versioned data/,
    meaning: 'A KV version 2 mount was just enabled or upgraded, and is not ready on this node yet.',
    lag: ['possibly', 'A standby needs about a second more than its lag, even with X-Vault-Index.'],
    retry: ['safe', `${NOT_EXECUTED}, but clients do not retry a 400 by themselves.`],
    scenario: null,
    page: 'docs/vault/secrets.md#new-kv2-mount',
  },
  {
    name: 'forwarding-disabled',
    title: 'forwarding via header disabled in configuration',
    status: 400,
    pattern: /forwarding via header \S{1,80} disabled in configuration/,
    meaning: 'The client asked for forwarding, and the servers lack allow_forwarding_via_header = true.',
    lag: ['no', 'Every node refuses the header, including the active one.'],
    retry: ['useless', 'Add the setting to the replication stanza, or stop sending the header.'],
    scenario: '16-forwarding-headers',
    page: 'docs/vault/requests.md#forwarding-headers',
  },
  {
    name: 'openbao-inconsistent-header',
    title: 'invalid "X-Vault-Inconsistent" header',
    status: 400,
    pattern:
      /(?:unknown (?:second )?value|at most two values) for ["']?X-Vault-Inconsistent|X-Vault-Inconsistent=[\w-]{1,20} cannot be used with more than one value/,
    meaning:
      'OpenBao accepts fail, forward-active-node or await-state, in lower case. A second value is allowed only after ' +
      'await-state, on a header line of its own.',
    lag: ['no', 'The header is wrong. fetch and some proxies join two lines with a comma, which OpenBao refuses.'],
    retry: ['useless', 'Send one value, and set the fallback with consistency_fallback_behavior in the listener.'],
    scenario: null,
    page: 'docs/openbao.md',
  },
  {
    name: 'openbao-index-header',
    title: 'invalid "X-Vault-Index" header',
    status: 400,
    pattern: /(?:failed to decode|expected at most one value for) ["']?X-Vault-Index/,
    meaning:
      "OpenBao accepts only one X-Vault-Index, exactly as it sent it. This one is damaged, repeated, or in Vault's format.",
    lag: ['no', 'The header is wrong. That also happens if a client has kept an index from Vault.'],
    retry: ['useless', 'Send only the highest index that this cluster has returned, unchanged.'],
    scenario: null,
    page: 'docs/openbao.md',
  },
  {
    name: 'path-not-canonical',
    title: 'vault request paths must be canonical and not relative',
    status: 400,
    pattern: /(?:vault )?request paths must be canonical and not relative/,
    meaning: 'The path contains //, /./ or /../. Earlier releases of Vault redirected such a request.',
    lag: ['no', 'Every node refuses this path.'],
    retry: [
      'useless',
      "Correct the path. Look for a slash at the end of the address, or at the start of a secret's name.",
    ],
    scenario: null,
    page: 'docs/vault/http.md#protocol-and-paths',
  },
  {
    name: 'kv2-wrong-path',
    title: 'Invalid path for a versioned K/V secrets engine',
    status: 404,
    pattern: /Invalid path for a versioned K\/V secrets engine/,
    meaning: 'The mount is KV version 2, and the path lacks data/ or metadata/ after its name.',
    lag: ['no', 'Every node refuses this path.'],
    retry: ['useless', 'Correct the path, or tell the client that the mount has version 2.'],
    scenario: null,
    page: 'docs/vault/secrets.md#kv2-wrong-path',
  },
  {
    name: 'entity-or-role-missing',
    title: 'entity or role not found',
    status: 400,
    pattern: /entity not found from id|role "[^"]{1,200}" does not exist(?! during renewal)/,
    isGeneric: true,
    beginsMessage: true,
    meaning: 'The node does not know the entity or role that the request names, in this namespace.',
    lag: ['possibly', 'A standby returns this for one that was just created. Try the active node.'],
    retry: ['safe', `${NOT_EXECUTED}, but a retry helps only if the role or entity is new.`],
    scenario: null,
    page: 'docs/openbao.md#without-headers',
  },
  {
    name: 'no-route',
    title: 'no handler for route',
    status: 404,
    pattern: /no handler for route/,
    meaning: 'This node has nothing mounted at this path, in this namespace.',
    causes: [
      'Usually the engine or auth method is not enabled there. Check with `vault secrets list` or `vault auth list`.',
      'The path or the namespace is wrong, or the namespace is given twice.',
      'On a secondary, a paths filter hides the mount.',
    ],
    lag: ['possibly', 'Lag matters only if the mount was enabled a moment ago, and a standby lacks it.'],
    retry: ['safe', `${NOT_EXECUTED}, but a retry helps only if the mount is new.`],
    scenario: '47-mount-hidden-from-a-cluster',
    page: 'docs/vault/system.md#mount-visibility',
  },
  {
    name: 'namespace-not-found',
    title: 'namespace not found',
    status: 404,
    pattern: /namespace not found/,
    isGeneric: true,
    beginsMessage: true,
    meaning: 'The node does not know the namespace of the request. Check VAULT_NAMESPACE and the start of the path.',
    lag: ['possibly', 'Lag matters only if the namespace was created a moment ago.'],
    retry: ['safe', `${NOT_EXECUTED}, but a retry helps only if the namespace is new.`],
    scenario: null,
    page: 'docs/vault/system.md#namespaces',
  },
  { ...NOT_FOUND, pattern: new RegExp(NOT_FOUND_WORDS.map(({ source }) => source).join('|')), explainsStatus: true },
  // These wordings come from the Go client, older versions of Ansible, and External Secrets, which also uses them for
  // stores other than Vault.
  {
    ...NOT_FOUND,
    pattern: /[Ss]ecret not found|Secret does not exist|The secret \S{1,300} doesn't seem to exist/,
    isGeneric: true,
  },
]
