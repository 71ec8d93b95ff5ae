/**
 * Finds the topic ("subject") of a Vault message that `explain` does not know, such as replication or sealing. The
 * advice for a topic must be true of any message on that topic.
 */

import type { LagRole } from './known-error.ts'

export interface Subject {
  readonly name: string
  readonly title: string
  readonly checks: readonly string[]
  readonly lag: LagRole
  readonly lag_reason: string
  readonly page: string
}

interface Rule {
  readonly subject: Subject
  readonly words: RegExp
  /**
   * The rule's `words` are ignored if the message matches this pattern, because they then mean something else, as in
   * PostgreSQL's "replication slot".
   */
  readonly unless?: RegExp
  /** Matches the modules of the server's log whose warnings and errors always have this topic, whatever their words. */
  readonly module?: RegExp
  /**
   * Whether the rule applies only to messages from the server. In a client's own output, the same words would be about
   * the client's environment, such as its disk.
   */
  readonly isServerOnly?: true
}

/** The rules that map keywords to topics. If one clause of a message matches several rules, the first rule wins. */
const RULES: readonly Rule[] = [
  {
    words:
      /read[ -]?only (?:storage|mode|node|standby|replica|view)|(?:storage|node|standby|backend|barrier) (?:\w+ ){0,3}read[ -]?only/,
    subject: {
      name: 'read-only',
      title: 'read-only storage',
      checks: [
        'Only the active node may write to the storage. If the same works there, a standby did not forward it.',
        'If it fails there too, look for a failover at that moment, or a disk or database that has become read-only.',
      ],
      lag: 'possibly',
      lag_reason: 'Lag matters only right after a login. The storage of a standby is read-only in any case.',
      page: 'docs/412.md#readonly-storage',
    },
  },
  {
    words:
      /No cluster leader|Unexpected response code|etcdserver|(?:storage|physical|HA) backend|no space left|read-only file system/,
    module: /^(?:storage|physical|ha)\b(?!\.raft)/,
    isServerOnly: true,
    subject: {
      name: 'storage',
      title: 'the storage or another service behind Vault',
      checks: [
        'Check that service first, and read its log of the same moment.',
        'While the storage fails, requests fail too, and the active node can lose its lock or seal itself.',
      ],
      lag: 'no',
      lag_reason: 'Lag between nodes does not make the storage fail.',
      page: 'docs/vault/failover.md#deposed-leader',
    },
  },
  {
    words:
      /(?:performance|DR|disaster recovery) (?:replication|secondary|primary)|(?:primary|secondary) cluster|replication|merkle|WALs?|reindex(?:ing)?|invalidations?|eventual(?:ly)? consisten(?:t|cy)|index state/,
    unless: /replication ?(?:controller|slot)|raft|postgres|mysql|redis/i,
    module: /^(?:core\.)?(?:replication|perf[_-]?standby|wal)\b/,
    subject: {
      name: 'replication',
      title: 'replication',
      checks: [
        'Between clusters, compare `vault read sys/replication/status` on both. A secondary that keeps up shows stream-wals.',
        'The receiver has to reach the cluster port of the active node, 8201 by default, with TLS passed through.',
      ],
      lag: 'possibly',
      lag_reason: 'A standby or a secondary falls behind while its replication fails.',
      page: 'docs/vault/replication.md#log-shipping',
    },
  },
  {
    module: /^core\.cluster-listener|^core\/\w{0,20}(?:[Ff]orward|Cluster)/,
    words:
      /stand-?bys?|redirect(?:s|ed|ion)?|(?:cluster|api)[ _]addr(?:ess)?|active (?:vault )?(?:node|instance|server|pod)|request forwarding|forwarding (?:RPC|connection|client)|cluster (?:listener|certificate|cert|connection)|forward(?:ing|ed)? (?:\w+ ){0,2}requests?/,
    unless: /port.?forward|x-forwarded|hot.standby|redirect.ur[il]|oidc|oauth|callback/i,
    subject: {
      name: 'standby',
      title: 'a standby or forwarding',
      checks: [
        'Ask sys/leader of each node. They should all name the same active node, at an address that clients can reach.',
        'Every standby has to reach the cluster_addr of that node, on port 8201 by default, with TLS passed through.',
        'If only standbys fail, point the client at the active node.',
      ],
      lag: 'possibly',
      lag_reason:
        'Lag matters only if a standby serves a request itself, right after a write. It does not stop forwarding.',
      page: 'docs/vault/requests.md#where-handled',
    },
  },
  {
    words:
      /(?:auto-?)?unseal(?:ed|ing)?|sealed|sealing|auto-?seal|seal (?:wrapper|migration|health)|(?:to|not) seal|stored keys|seal configuration|recovery keys?|keyring|(?:pre-seal|post-unseal) \w{1,20}/,
    module: /^(?:core\.)?(?:auto)?seal/,
    unless: /sealed.?secret|sealed (?:class|box)/i,
    subject: {
      name: 'seal',
      title: 'sealing or unsealing',
      checks: [
        '`vault status` shows whether a node is initialized and sealed, and which seal it has.',
        "A node is sealed after each start. An unseal needs the storage, and either key shares or the seal's key service.",
        "The node's log shows why it was sealed, or why an unseal failed.",
      ],
      lag: 'no',
      lag_reason: 'Lag does not seal a node.',
      page: 'docs/vault/system.md#seal-status',
    },
  },
  {
    words:
      /leader(?:ship)?|elect(?:ion|ed)?|quorum|step(?:ping|ped)?[ -]down|(?:HA|state|create) lock|HA (?:loop|members|cluster|mode)|failover|active (?:state|status|operation)/,
    subject: {
      name: 'leader',
      title: 'the leader or an election',
      checks: [
        'Ask sys/leader of each node. If they soon name the same active node, any failover is over.',
        'With Raft, a majority of the voters has to be unsealed, and to reach each other on the cluster port.',
        'With other storage, such as Consul, the leader in the message can be that of the storage.',
      ],
      lag: 'no',
      lag_reason: 'A standby that lags still knows the active node.',
      page: 'docs/vault/failover.md#election',
    },
  },
  {
    words: /raft|autopilot|(?:non-?)?voters?|peers\.json/,
    module: /^(?:storage|ha|core)\.(?:raft|autopilot)/,
    subject: {
      name: 'raft',
      title: 'Raft',
      checks: [
        '`vault operator raft autopilot state` shows which nodes are members, healthy and up to date. It needs an active node.',
        'A majority of the voters has to be unsealed, and to reach each other on the cluster port.',
        'Each node needs a node_id and a data directory of its own, on a disk with free space.',
      ],
      lag: 'possibly',
      lag_reason: 'A node falls behind while Raft fails on it, but that is a result and rarely the cause.',
      page: 'docs/vault/system.md#ha-status',
    },
  },
  {
    words:
      /health ?checks?|check(?:ing)?[ _]health\w{0,8}|read_health_status|(?:readiness|liveness) probe|vault ?health\w{0,12}/,
    unless: /injector|operator|csi|webhook/i,
    subject: {
      name: 'health',
      title: 'a health check',
      checks: [
        'If the check asks Vault, ask sys/health of the same node yourself, and add its answer to this text.',
        'Only the active node returns 200 by default. A healthy standby returns 429 or 473, which many checks take for a failure.',
        'A node that is sealed returns 503, and one that is not initialized returns 501.',
      ],
      lag: 'no',
      lag_reason: 'The status of sys/health does not depend on the lag.',
      page: 'docs/vault/system.md#health',
    },
  },
  {
    module: /^expiration\b/,
    words:
      /renew(?:s|ed|ing|als?|able|er)?|leases?|max(?:imum)?[ _]ttl|vault ?token (?:\w+ ){0,3}expired|expired vault ?token/,
    unless: /renew\w* (?:\w+ ){0,2}(?:cert|licen[sc]e|session|lock)|(?:certificate|licen[sc]e|session) renew|\bblob\b/i,
    subject: {
      name: 'lease',
      title: 'a renewal or a lease',
      checks: [
        'Look the token or lease up. It may have expired, have reached its maximum TTL, or not be renewable.',
        'A lease also ends with the token that requested it.',
        "If it is valid, check that the client reached Vault at that time, and read the active node's log.",
      ],
      lag: 'possibly',
      lag_reason: 'Lag matters only on a standby, for a token or lease that was just created or renewed.',
      page: 'docs/vault/tokens.md#token-renewal',
    },
  },
]

/**
 * Builds a pattern that matches the keywords as whole words, unless they go on as a name or a path, or are the key of a
 * field.
 */
const matchWords = (source: string, flags: string): RegExp =>
  new RegExp(String.raw`\b(?:${source})(?![\w/=]|[.-]\w|["']: ?|: ?(?:true|false)\b)`, flags)
const NAME = /(?<![^\s"'])[^\s"']*\/[^\s"']*|\b(?:vault|openbao)[.-][\w.-]{1,200}/gi
const MATCHERS = RULES.map((rule) => ({ ...rule, words: matchWords(rule.words.source, 'i') }))

/** Matches the keywords of all topics. It is used to find the lines of a text that may have a topic. */
export const SUBJECT_WORDS: RegExp = matchWords(RULES.map(({ words }) => words.source).join('|'), 'gi')

/**
 * Returns the topic of an unknown message, or null if it has none. For a line of the server's log, its module decides
 * if a rule names that module. Otherwise the last clause with a keyword decides, because programs put their own words
 * before the error that they pass on. Keywords in a path or a name are ignored, because a request to any path can get
 * any error.
 */
export function findSubject(message: string, origin: 'log' | 'response' | 'client'): Subject | null {
  const module = origin === 'log' ? (/"@module": ?"([^"]{1,200})/.exec(message)?.[1] ?? message) : ''
  const rules = MATCHERS.filter(
    ({ unless, isServerOnly }) => unless?.test(message) !== true && !(isServerOnly === true && origin === 'client'),
  )
  const clauses = message
    .replaceAll(/\s+/g, ' ')
    .replaceAll(NAME, '_')
    .split(/(?<=: )(?!true|false)/)
  const named = clauses.flatMap((clause) => rules.find(({ words }) => words.test(clause)) ?? []).at(-1)
  return (RULES.find((rule) => rule.module?.test(module) === true) ?? named)?.subject ?? null
}
