/** An explanation as text: how far a standby was behind, then the errors, then what else the text has. */

import { describeAccessLog } from './access-log-text.ts'
import { ROUTINE_EVENTS } from '../catalog/background-events.ts'
import type { ExplainedError, ExplainedIndex, ExplainedToken, Explanation, Finding } from '../explain.ts'
import type { NodeStatus } from '../readers/find-nodes.ts'
import { VALUES_MAX } from '../readers/find-values.ts'
import type { RetryAdvice } from '../catalog/known-error.ts'
import { KNOWN_ERRORS } from '../catalog/known-errors.ts'
import type { Distance } from '../readers/measure-distances.ts'
import { formatTimes, LAG_WORDS, SHOWN_MAX, type Paragraph } from './paragraph.ts'
import { PROXY_UNAVAILABLE } from '../catalog/proxy-errors.ts'
import { describeSubjects, describeUnknownLines, describeUnrecognized, isLine } from './unrecognized-text.ts'

/** The active node writes the canary this often, so its age is the lag plus up to this time. */
const CANARY_INTERVAL_MS = 1_000
/** A smaller difference of the clocks does not matter beside the canary's interval. */
const SKEW_MIN_MS = 100

/** Formats the findings. The lines are not wrapped. */
export function formatExplanation(explanation: Explanation, bold: (text: string) => string): string {
  const { distances, errors, unrecognized, access_log, nodes, tokens, indexes, has_audit_hashes } = explanation
  const isLogged = ({ retry }: ExplainedError): boolean => retry === 'none'
  const isRoutine = (error: ExplainedError): boolean => ROUTINE_EVENTS.some(({ name }) => name === error.name)
  // A status from an access log gets the full explanation, because its requests have the paths of Vault's API.
  const describe = (error: ExplainedError): Paragraph =>
    error.status_only && !error.from_vault && access_log === null ? describeStrayStatus(error) : describeError(error)
  const unknown = unrecognized.filter(({ subject }) => subject === null)
  const paragraphs: readonly Paragraph[] = [
    ...(explanation.has_foreign_index ? [FOREIGN_INDEX] : []),
    ...listFirst(distances, (distance) => describeDistance(distance, nodes), 'distances'),
    ...(access_log === null ? [] : describeAccessLog(access_log)),
    ...errors.filter((error) => !isLogged(error)).map(describe),
    ...describeSubjects(unrecognized),
    ...listFirst(
      unknown.filter((one) => !isLine(one)),
      describeUnrecognized,
      'errors that are not known',
    ),
    ...errors.filter((error) => isLogged(error) && !isRoutine(error)).map(describeError),
    ...describeUnknownLines(unknown.filter(isLine), errors.length > 0),
    ...errors.filter(isRoutine).map(describeError),
    ...explanation.outputs.map(({ command, facts }) => [
      `Output of \`${command}\``,
      ...facts.map((fact) => `  ${fact}`),
    ]),
    ...listFirst(nodes, (node, at) => describeNode(node, at, explanation), 'statuses'),
    ...listFirst(tokens, describeToken, 'tokens'),
    ...listFirst(indexes, describeIndex, 'index headers'),
    ...(has_audit_hashes ? [AUDIT_LOG] : []),
  ]
  const blocks = paragraphs.map(([title = '', ...lines]) => [bold(title), ...lines].join('\n'))
  return blocks.join('\n\n')
}

function listFirst<T>(all: readonly T[], describe: (one: T, at: number) => Paragraph, plural: string): Paragraph[] {
  const shown = all.length > SHOWN_MAX + 1 ? SHOWN_MAX : all.length
  const more = `${all.length === VALUES_MAX ? 'at least ' : ''}${all.length - shown}`
  return [
    ...all.slice(0, shown).map(describe),
    ...(shown < all.length ? [[`And ${more} more ${plural}: see --json.`]] : []),
  ]
}

const SOURCES: Readonly<Record<Distance['from'], string>> = {
  token: 'the token',
  header: 'the index header',
  'active-node': 'the active node',
}

function describeDistance(distance: Distance, nodes: readonly NodeStatus[]): Paragraph {
  const { node, from, log, required_index, applied_index, behind, beyond_active_node } = distance
  const isOnly = nodes.filter(({ role }) => role.endsWith('standby')).length === 1
  const standby = isOnly ? 'The standby' : `The standby (status ${node + 1})`
  const index = `${log === 'wal' ? 'WAL' : 'Raft'} index`
  const entries = `${behind.toLocaleString('en-US')} ${behind === 1 ? 'entry' : 'entries'}`
  return [
    behind === 0
      ? `${standby} had caught up with ${SOURCES[from]}`
      : `${standby} was ${entries} behind ${SOURCES[from]}`,
    `  It had applied ${index} ${applied_index}, and ${SOURCES[from]} ${from === 'active-node' ? 'was at' : 'requires'} ${required_index}.` +
      (behind === 0 && from !== 'active-node'
        ? ' If it refused the request before its status was taken, the lag has passed.'
        : '') +
      (beyond_active_node
        ? ` The active node had not reached that index, either. Unless its status is the older one, ${SOURCES[from]} is from ` +
          'another cluster or from before a restore, and retries do not help.'
        : ''),
  ]
}

const RETRY_WORDS: Readonly<Record<Exclude<RetryAdvice, 'none'>, string>> = {
  safe: 'Safe.',
  'reads-only': 'Safe for reads only.',
  unsafe: 'Not safe.',
  useless: 'Does not help.',
  unknown: 'Unknown.',
}

const describeFinding = (
  { meaning, lag, lag_reason, retry, retry_reason, scenario }: Finding,
  causes: readonly string[] = [],
  fixes: readonly string[] = [],
): Paragraph => [
  `  ${meaning}`,
  ...causes.map((cause) => `  - ${cause}`),
  `  Lag?    ${LAG_WORDS[lag]} ${lag_reason}`,
  ...(retry === 'none' ? [] : [`  Retry?  ${RETRY_WORDS[retry]} ${retry_reason}`]),
  ...fixes,
  ...(scenario === null ? [] : [`  $ npx fourtwelve run ${scenario}`]),
]

const FIX_412 =
  '  Fix     Retry for longer than the lag, or send every request to the active node. ' +
  'For new tokens alone, set allow_forwarding_via_token = "new_token" on the servers.'
const ONLY_LOGGED = "  This is from the server's log, which does not show whether a client got the error."
const STATUS_ONLY = '  This is inferred from the status alone. If the response has a message, go by that instead.'

function describeError(error: ExplainedError): Paragraph {
  const { name, quotes, reasons, count, status_only, from_vault, retry, causes, page } = error
  const isResponse = KNOWN_ERRORS.some(
    (known) => known.name === name && known.retry[0] !== 'none' && known.status !== null,
  )
  return [
    status_only ? nameStatus(error) : `${quotes.map((words) => `"${words}"`).join(', ')}${formatTimes(count)}`,
    ...reasons.map((reason) => `  > ${reason}`),
    ...(retry === 'none' && isResponse ? [ONLY_LOGGED] : []),
    ...(from_vault ? [] : ['  Nothing in the text shows that this is about Vault. The rest holds only if it is.']),
    ...(status_only && name !== PROXY_UNAVAILABLE.name ? [STATUS_ONLY] : []),
    ...describeFinding(error, causes, name === 'index-not-present' ? [FIX_412] : []),
    `  Manual: ${page}`,
  ]
}

const formatStatus = (status: number | null): string => (status === 502 ? '502 or 504' : String(status))

/**
 * Briefly describes a status from an unknown service. Vault's full explanation would often mislead, since every service
 * uses these statuses.
 */
const describeStrayStatus = ({ title, status, page }: ExplainedError): Paragraph => [
  `Status ${formatStatus(status)}, from a service that the text does not show`,
  '  Nothing in the text shows that this is about Vault, and other services use this status for other things. ' +
    `From Vault, it can mean "${title}" (${page}). To have it explained as Vault's, add the URL of the request or the word Vault to the text.`,
]

function nameStatus({ name, title, status, retry }: ExplainedError): string {
  if (name === PROXY_UNAVAILABLE.name) return `Status ${status}, from a proxy`
  if (name.endsWith('-health')) return `Status ${status} of sys/health: ${title}`
  return `Status ${formatStatus(status)}, ${retry === 'unknown' ? 'with no message that explain knows' : `probably "${title}"`}`
}

const describeToken = (token: ExplainedToken): Paragraph =>
  'error' in token
    ? [
        `Token ${token.token}`,
        `  It cannot be decoded, perhaps because the text has only a part of it (${token.error}).`,
      ]
    : [
        `${token.type.charAt(0).toUpperCase()}${token.type.slice(1)} token ${token.token}${token.namespace === 'root' ? '' : ` of namespace ${token.namespace}`}`,
        ...describeFinding(token),
      ]

const describeIndex = (index: ExplainedIndex): Paragraph => [
  'X-Vault-Index header',
  ...('error' in index
    ? [`  It cannot be decoded, perhaps because the text has only a part of it (${index.error}).`]
    : describeFinding(index)),
]

const ROLES: Readonly<Record<NodeStatus['role'], readonly [name: string, meaning: string]>> = {
  active: ['the active node', 'It has every write, so lag does not affect its reads.'],
  'performance-standby': ['a performance standby', 'It serves reads itself, so lag causes 412s and stale reads here.'],
  standby: [
    'a standby',
    'In Vault it forwards every request. In OpenBao it can serve reads, which may be stale. ' +
      'Its sys/health returns 429 by default, which is neither an error nor a rate limit. This status does not prove that forwarding works.',
  ],
  'secondary-active': [
    'the active node of a performance secondary',
    'It copies the writes of the primary cluster, so that lag causes 412s and stale reads here, too.',
  ],
  'dr-secondary': ['a node of a disaster recovery secondary', 'It serves no clients until its cluster is promoted.'],
  single: [
    'a node without high availability',
    'It has no standbys, so lag causes none of its errors. But several such servers on one storage return stale values.',
  ],
  sealed: ['a sealed node', 'It serves nothing until it is unsealed. That is not lag.'],
}

const CONDITIONS: Readonly<Record<NonNullable<NodeStatus['condition']>, readonly [name: string, meaning: string]>> = {
  uninitialized: [
    'a node that is not initialized',
    'It is new, has not joined its cluster, or has lost its storage. It serves nothing. That is not lag.',
  ],
  removed: [
    'a node that was removed from its cluster',
    'It serves nothing, and can join again only after its old Raft data is deleted.',
  ],
  'no-active-node': [
    'a standby that knows no active node',
    'It cannot forward requests. During an election, that ends within seconds. If it lasts, ask the other nodes. Either this ' +
      'one is cut off, or none can become active, because Raft has no majority or the storage refuses the lock. That is not lag.',
  ],
  'names-itself': [
    'a standby that names the address that you asked as the active node',
    'If that address leads to this node alone, the node has taken the lock but is not active. Its log shows whether its ' +
      'setup is still running or has failed. Otherwise the address is that of a load balancer, or nodes share one api_addr.',
  ],
  'cut-off': [
    'a standby that does not reach the active node',
    'It cannot forward requests, and sys/health returns 474. If that outlasts a failover, check that a majority runs, ' +
      'and that cluster_addr of the active node can be reached.',
  ],
}

function describeNode(node: NodeStatus, at: number, { nodes, distances }: Explanation): Paragraph {
  const [name, meaning] = node.condition === null ? ROLES[node.role] : CONDITIONS[node.condition]
  const isMeasured = distances.some((distance) => distance.node === at)
  const position =
    node.wal_index === null
      ? node.raft_applied_index === null
        ? ''
        : ` It had applied Raft index ${node.raft_applied_index}.`
      : ` It was at WAL index ${node.wal_index}.`
  return [
    `${nodes.length > 1 ? `Status ${at + 1}:` : 'Status of'} ${name}${node.address === null ? '' : ` at ${node.address}`}`,
    `  ${meaning}${isMeasured ? '' : position}`,
    ...describeCanary(node),
  ]
}

function describeCanary({ canary_age_ms: age, clock_skew_ms: skew }: NodeStatus): Paragraph {
  if (age === null || age < 0) return []
  const least = age - CANARY_INTERVAL_MS
  const lag = least > 0 ? `between ${least} and ${age} ms` : `at most ${age} ms`
  return [
    `  It was ${lag} behind: its copy of the canary, a timestamp that the active node writes once a second by default, was ${age} ms old.` +
      (Math.abs(skew ?? 0) < SKEW_MIN_MS
        ? ''
        : ` Its clock differs by ${skew} ms, which shifts that figure by as much.`),
    '  $ npx fourtwelve run scenarios/34-lag-in-sys-health.yaml',
  ]
}

const FOREIGN_INDEX: Paragraph = [
  'The index header is from another cluster than the node',
  '  Their indexes cannot be compared. Unless the node is in a performance secondary of that cluster, Vault always ' +
    'returns 412 for the header, and retries do not help. Make the client forget the index.',
]

const AUDIT_LOG: Paragraph = [
  'Hashes from an audit log',
  '  A token cannot be recovered from its hash. A 412 is never in an audit log, so look for it in the logs of clients ' +
    'and load balancers. To turn an audit log into a workload for compare:',
  '  $ npx fourtwelve import audit.log --output mine.yaml',
]
