/**
 * Lists the known errors of `explain` that concern operating a cluster, such as starting, unsealing or joining a node.
 */

import { MAYBE_EXECUTED, type KnownError } from './known-error.ts'

const describe = (error: Pick<KnownError, 'name' | 'title' | 'meaning'> & Partial<KnownError>): KnownError => ({
  status: null,
  lag: ['no', 'The cause is the state of the node or of its cluster.'],
  retry: ['useless', 'It fails until that state changes.'],
  scenario: null,
  page: 'docs/vault/system.md#raft-membership',
  ...error,
})

export const CLUSTER_ERRORS: readonly KnownError[] = [
  describe({
    name: 'not-ready',
    title: 'Vault is not initialized or is sealed',
    pattern: /Vault is not initialized or is sealed/,
    isWrapper: true,
    meaning:
      'cert-manager says this whenever its request to sys/health fails. Its log has the cause after these words.',
    causes: [
      'If `vault status` works with the address of the issuer, it tells whether the node is initialized and sealed.',
      'Otherwise the address, its certificate or the network is wrong, and Vault itself may be healthy.',
    ],
    page: 'docs/vault/system.md#health',
  }),
  describe({
    name: 'not-initialized',
    title: 'Vault is not initialized',
    pattern:
      /(?<!(?:if|whether|when) (?:the )?)(?:[Vv]ault|OpenBao) is not initialized(?! or )|(?:security barrier|seal configuration missing,) not initialized|(?<=\* |\[")server is not yet initialized|stored unseal keys are supported, but none were found/,
    meaning: 'The node finds no cluster in its storage, so the node cannot be unsealed and serves nothing.',
    causes: [
      'If the log goes on to "vault is unsealed", the node was only starting for the first time, or joining.',
      'In a new cluster, run `vault operator init` on one node only.',
      'Every other Raft node has to join that one, with retry_join or `vault operator raft join`.',
      'If the node has worked before, its storage is lost, replaced or unreadable. Do not initialize it again.',
    ],
    page: 'docs/vault/system.md#uninitialized-start',
  }),
  describe({
    name: 'already-initialized',
    title: 'Vault is already initialized',
    status: 400,
    pattern: /(?:Vault|OpenBao) is (?:already initialized|being initialized on another node)|cluster already has state/,
    meaning:
      'The storage already holds a cluster, or an initialization has begun. In Kubernetes, a volume of an earlier pod can cause that.',
    retry: ['useless', 'A cluster is initialized once. Unseal this node, or let it join.'],
    page: 'docs/vault/system.md#uninitialized-start',
  }),
  describe({
    name: 'unseal-failed',
    title: 'Unseal failed, invalid key',
    pattern: /[Uu]nseal failed, invalid key|'key' must be (?:a valid hex or base64 string|specified in request body)/,
    meaning: 'A key share is malformed, or the shares are not those of this cluster and of its last rekey.',
    retry: [
      'useless',
      'Start again with other shares. A node that has joined a cluster needs the shares of that cluster.',
    ],
    page: 'docs/vault/system.md#unseal-keys',
  }),
  describe({
    name: 'unseal-timed-out',
    title: 'Error unsealing: context deadline exceeded',
    pattern: /Error unsealing: context deadline exceeded/,
    meaning: 'The client stopped waiting for the unseal. `vault status` shows whether the node has finished since.',
    causes: [
      'A node that joins Raft waits for data from the leader. Check that the leader reaches its cluster port.',
      'Otherwise the storage or the seal is slow, or the client does not reach the node.',
    ],
    retry: ['safe', 'Check first whether the node is still sealed.'],
  }),
  describe({
    name: 'seal-migration',
    title: 'seal migration is pending, or the seal does not match',
    pattern:
      /seal migration is pending|cannot seal migrate from|seal type of \S{1,40} does not match|mismatching seal types between raft|no migration seal found|entering seal migration mode/,
    meaning: 'A seal migration is pending, or the seal stanza does not fit the stored data or the requested migration.',
    retry: ['useless', 'Check the seal stanza. A migration needs both seals there, and an unseal with -migrate.'],
    page: 'docs/vault/system.md#seal-status',
  }),
  describe({
    name: 'key-term-missing',
    title: 'no decryption key available for term',
    pattern: /no decryption key available for term/,
    meaning: "An entry in the storage is encrypted with a key that this node's keyring lacks.",
    causes: [
      'If only standbys fail, they have not loaded the key of a rotation. A node reloads its keyring when it is unsealed.',
      'If the active node fails too, the entry is damaged, not encrypted by this keyring, or from another cluster.',
    ],
    lag: ['possibly', 'Lag matters only on a standby, shortly after a rotation of the key.'],
    retry: ['reads-only', MAYBE_EXECUTED],
    page: 'docs/vault/system.md#keyring',
  }),
  describe({
    name: 'join-refused',
    title: 'failed to join raft cluster',
    pattern:
      /error during raft bootstrap (?:init )?call|could not retrieve raft bootstrap package|failed to send answer to raft leader node|node must be (?:un)?sealed before joining/,
    meaning:
      'The node could not join. Usually the other node is sealed or cannot be reached, as the rest of the message shows.',
    retry: ['safe', 'With retry_join, the node retries by itself.'],
  }),
  describe({
    name: 'incomplete-snapshot',
    title: 'incomplete snapshot',
    pattern: /incomplete snapshot, unable to read SHA256SUMS\.sealed/,
    meaning: 'The snapshot that the client received lacks its last file, so it cannot be used as a backup.',
    causes: [
      'If it works on the active node, the request had reached a standby.',
      "Otherwise the seal could not encrypt the checksums, or a timeout cut the stream. Look in the server's log.",
    ],
    lag: ['no', 'Lag can make the snapshot of an OpenBao standby stale, but not incomplete.'],
    retry: ['safe', 'Send it to the active node.'],
  }),
  describe({
    name: 'snapshot-refused',
    title: 'the snapshot cannot be read or verified',
    pattern: /could not verify hash file|failed to read snapshot file/,
    isGeneric: true,
    meaning: 'The server refused to restore the snapshot.',
    causes: [
      'With "could not verify hash file", the snapshot probably has other unseal keys or another seal than this cluster.',
      'Otherwise the file is damaged or incomplete, or a limit on the size or time of a request cut the upload.',
    ],
    retry: ['useless', 'Check the file and its origin first.'],
    page: 'docs/vault/system.md#raft-snapshot',
  }),
  describe({
    name: 'node-removed',
    title: 'node has been removed from the HA cluster',
    pattern: /node (?:has been|was) removed from (?:the|an?) HA cluster/,
    meaning:
      'An operator or autopilot has removed this node from its Raft cluster, or a restored snapshot does not list it.',
    retry: ['useless', 'If the other nodes are healthy, move the Raft data of this node aside, and let it join again.'],
  }),
  describe({
    name: 'empty-answer',
    title: 'No raft cluster configuration found',
    pattern: /No raft cluster configuration found|nil response from pre-flight request/,
    meaning: 'The command got a response without data. `vault status` helps to find the cause:',
    causes: [
      'If no node is active, standbys may redirect to a former active node, and the command takes a second redirect for an empty success. With Raft, check that a majority runs.',
      'Otherwise the address leads to a proxy or to another cluster. For a raft command, the storage may not be Raft.',
    ],
  }),
  describe({
    name: 'autopilot-not-running',
    title: 'raft storage autopilot is not initialized',
    pattern: /raft storage autopilot is not initialized/,
    meaning: 'The request needs autopilot, which runs only on the active node.',
    causes: [
      'If the node is a standby, it handled the request instead of forwarding it, as OpenBao 2.5 can.',
      'If the node is active, autopilot is disabled or has not started yet.',
    ],
    retry: ['useless', 'Send the request to the active node.'],
  }),
  describe({
    name: 'mount-not-tainted',
    title: 'failed to taint entry in mounts table',
    pattern: /failed to taint entry in mounts table/,
    isWrapper: true,
    meaning: 'The node could not mark a secrets engine as being disabled or moved, so the engine remains.',
    causes: [
      'If the node is a standby, it handled the request instead of forwarding it, as early builds of OpenBao 2.5 did.',
      "If the node is active, it could not update its table of mounts. Look in the server's log.",
    ],
    retry: ['useless', 'Send the request to the active node.'],
    page: 'docs/openbao.md#defects-of-standbys-by-version',
  }),
  describe({
    name: 'storage-not-opened',
    title: 'Error initializing storage',
    pattern: /Error initializing storage of type \w{1,20}|failed to open bolt file|failed to create fsm/,
    meaning: 'The server cannot open its storage, so it does not start. The end of the message gives the reason.',
    causes: [
      'With Raft and "timeout", another process holds the lock on the database file, or the disk is very slow.',
      'Otherwise check the storage stanza. For Raft, the directory has to exist on a local disk, and be writable.',
    ],
  }),
  describe({
    name: 'database-damaged',
    title: 'panic in the database file of Raft',
    pattern: /freepages: failed to get all reachable pages|assertion failed: Page expected to be|invalid freelist page/,
    isGeneric: true,
    meaning:
      'The program crashed on a bolt database file that is probably damaged. In Vault, those files hold the Raft data.',
    retry: ['useless', 'If the other nodes are healthy, move the Raft data of this node aside, and let it join again.'],
  }),
  describe({
    name: 'no-raft',
    title: 'raft storage is not in use, or not ready',
    pattern: /raft (?:storage|backend) (?:is )?not in use|raft storage is (?:not initialized|sealed)/,
    meaning:
      'The request needs Raft, which does not run on this node. Usually the node has another storage, is sealed, or has not joined.',
  }),
  describe({
    name: 'cluster-address-missing',
    title: 'cluster or API address is missing',
    pattern:
      /[Cc]luster address must be set when using raft|missing API address, please set|(?<=core: )missing (?:redirect|advertisement) address/,
    meaning:
      'A node with high availability needs api_addr and cluster_addr, at which clients and other nodes reach it.',
    retry: ['useless', 'Set both to the address of this node itself.'],
    page: 'docs/vault/failover.md#finding',
  }),
  describe({
    name: 'activation-token-refused',
    title: 'error unwrapping secondary token',
    pattern: /error (?:response )?unwrapping secondary token/,
    meaning: "The secondary could not unwrap its activation token at the primary's API.",
    causes: [
      'The token was used before or has expired. Generate another.',
      'primary_api_addr, its scheme or its certificate is wrong, or a proxy answered.',
    ],
    page: 'docs/vault/replication.md#performance-replication',
  }),
  describe({
    name: 'primary-not-reached',
    title: 'error fetching secondary bootstrap package',
    pattern: /error fetching secondary bootstrap package|error authing for bootstrap/,
    meaning: 'A new secondary could not fetch its first data from the cluster port of the primary.',
    causes: [
      'primary_cluster_addr has to lead to the active node of the primary, with TLS passed through.',
      'If it does, the port may be blocked, or the activation token may be revoked.',
    ],
    page: 'docs/vault/replication.md#performance-replication',
  }),
  describe({
    name: 'write-not-queued',
    title: 'timed out enqueuing operation',
    status: 500,
    pattern: /timed out enqueuing operation/,
    isGeneric: true,
    meaning:
      'The leader of Raft did not accept an operation in time. Usually its disk or its followers are too slow for the load.',
    lag: ['no', 'However, the same load makes standbys lag.'],
    retry: ['reads-only', 'Other parts of a write may have been executed.'],
    page: 'docs/vault/http.md#overload',
  }),
]
