/** Finds the statuses of nodes in a text: sys/health, sys/leader, sys/ha-status, and the table of `vault status`. */

export interface NodeStatus {
  readonly role:
    | 'active'
    | 'performance-standby'
    | 'standby'
    | 'sealed'
    | 'single'
    | 'secondary-active'
    | 'dr-secondary'
  /** Why the node cannot do what its role says. */
  readonly condition: 'uninitialized' | 'removed' | 'no-active-node' | 'names-itself' | 'cut-off' | null
  readonly cluster_id: string | null
  /** Only sys/ha-status names the node that it describes. */
  readonly address: string | null
  /** The newest WAL index that the node has. Only Vault Enterprise reports one. */
  readonly wal_index: number | null
  readonly raft_applied_index: number | null
  readonly canary_age_ms: number | null
  readonly clock_skew_ms: number | null
}

/** At most this many statuses are read from one text. */
const NODES_MAX = 100
/** The nesting of braces is limited, because an unclosed brace, as in a truncated log line, would stay open forever. */
const DEPTH_MAX = 32
/** A response's request is searched for in this many preceding characters, about what `curl -v` prints between them. */
const REQUEST_REACH = 3_000

/** The labels of `vault status`, with the names that the same values have in JSON. */
const LABELS: Readonly<Record<string, string>> = {
  'Performance Standby Last Remote WAL': 'performance_standby_last_remote_wal',
  'Performance Standby Node': 'performance_standby',
  'Raft Applied Index': 'raft_applied_index',
  'Cluster ID': 'cluster_id',
  'Last WAL': 'last_wal',
  'HA Mode': 'ha_mode',
  'HA Enabled': 'ha_enabled',
  'Active Node Address': 'leader_address',
  'Removed From Cluster': 'removed_from_cluster',
  Initialized: 'initialized',
  Sealed: 'sealed',
}
const KEYS = [
  ...Object.values(LABELS),
  'replication_primary_canary_age_ms',
  'clock_skew_ms',
  'api_address',
  'replication_performance_mode',
  'replication_dr_mode',
  'ha_connection_healthy',
  'active_node',
  'is_self',
  'standby',
]
/** JSON, YAML, and the dictionaries of Python and Ruby differ only in their quotes and separators. */
const OBJECT_KEY = String.raw`(${KEYS.join('|')})["']? ?(?::|=>?) {0,40}["']?`
const TABLE_LABEL = String.raw`(${Object.keys(LABELS).join('|')}):?[ \t]{1,40}`
const FIELD_VALUE = String.raw`([\w.:/-]{1,200}|(?:\\?<|&lt;)none|(?<=["'])(?=["']))`
const FIELD_OR_BRACE = new RegExp(String.raw`[{}]|(?<![\w-])(?:${OBJECT_KEY}|${TABLE_LABEL})${FIELD_VALUE}`, 'g')

/** Old versions of `vault status` have other labels, which are too common to be read alone. */
const OLD_STATUS = /High-Availability Enabled: (\w{4,5})(?:\s{1,40}Mode: (\w{1,10})(?:\s{1,40}Leader: (\S{1,200}))?)?/g

type Fields = Map<string, string>

/** Call `unquote` on the text first. */
export function findNodes(text: string): readonly NodeStatus[] {
  const nodes: NodeStatus[] = []
  const finish = (fields: Fields | undefined): void => {
    const node = fields === undefined ? null : readNode(fields)
    if (node !== null && nodes.length < NODES_MAX) nodes.push(node)
  }
  const open: Fields[] = []
  const renamed = text.replaceAll(OLD_STATUS, 'HA Enabled $1\nHA Mode $2\nActive Node Address $3\n')
  for (const { 0: match, 1: name, 2: label = '', 3: value = '', index } of renamed.matchAll(FIELD_OR_BRACE)) {
    const key = name ?? LABELS[label]
    // Tables have no braces, so there the next node begins when a key comes again.
    if (match === '}' || (key !== undefined && open.at(-1)?.has(key) === true)) finish(open.pop())
    if (match === '{' || open.length === 0) open.push(new Map())
    if (open.length > DEPTH_MAX) finish(open.shift())
    if (key !== undefined) open.at(-1)?.set(key, value)
    if (key === 'leader_address' && nodes.length < NODES_MAX) open.at(-1)?.set('asked', findAsked(renamed, index))
  }
  for (const fields of open) finish(fields)
  return nodes
}

/** Returns the address of the `sys/leader` request before `at`, or '' if there is none since the previous response. */
function findAsked(text: string, at: number): string {
  const before =
    text
      .slice(Math.max(0, at - REQUEST_REACH), at)
      .split('leader_address')
      .at(-1) ?? ''
  return [...before.matchAll(/https?:\/\/[\w.:-]{1,200}(?=\/v1\/sys\/leader)/g)].at(-1)?.[0] ?? ''
}

function readNode(fields: Fields): NodeStatus | null {
  const readNumber = (key: string): number | null => {
    const value = fields.get(key) ?? ''
    // Servers report 0 for what they do not measure.
    return /^-?\d{1,15}$/.test(value) && Number(value) !== 0 ? Number(value) : null
  }
  const role = readRole(fields)
  if (role === null) return null
  return {
    role,
    condition: readCondition(fields, role),
    cluster_id: /^[\da-f-]{36}$/.exec(fields.get('cluster_id') ?? '')?.[0] ?? null,
    address: /^https?:\/\/[\w.:-]+/.exec(fields.get('api_address') ?? '')?.[0] ?? null,
    wal_index: readNumber(role.endsWith('active') ? 'last_wal' : 'performance_standby_last_remote_wal'),
    raft_applied_index: readNumber('raft_applied_index'),
    canary_age_ms: role === 'active' ? null : readNumber('replication_primary_canary_age_ms'),
    clock_skew_ms: readNumber('clock_skew_ms'),
  }
}

function readCondition(fields: Fields, role: NodeStatus['role']): NodeStatus['condition'] {
  const read = (key: string): string | undefined => fields.get(key)?.toLowerCase()
  if (read('initialized') === 'false') return 'uninitialized'
  if (read('removed_from_cluster') === 'true') return 'removed'
  if (!role.endsWith('standby')) return null
  if (/^(?:|(?:\W+|&lt;)none)$/.test(read('leader_address') ?? 'unknown')) return 'no-active-node'
  if (read('asked') === (read('leader_address') ?? 'unknown')) return 'names-itself'
  return read('ha_connection_healthy') === 'false' ? 'cut-off' : null
}

function readRole(fields: Fields): NodeStatus['role'] | null {
  const has = (key: string, value: string): boolean => fields.get(key)?.toLowerCase() === value
  const isPositive = (key: string): boolean => Number(fields.get(key)) > 0
  if (has('sealed', 'true')) return 'sealed'
  if (has('ha_enabled', 'false')) return 'single'
  if (has('replication_dr_mode', 'secondary')) return 'dr-secondary'
  if (has('performance_standby', 'true') || isPositive('performance_standby_last_remote_wal')) {
    return 'performance-standby'
  }
  const isActive = has('is_self', 'true') || has('active_node', 'true') || has('ha_mode', 'active')
  if (isActive || has('standby', 'false') || isPositive('last_wal')) {
    return has('replication_performance_mode', 'secondary') ? 'secondary-active' : 'active'
  }
  if (isPositive('replication_primary_canary_age_ms')) return 'performance-standby'
  const isStandby = has('is_self', 'false') || has('active_node', 'false') || has('ha_mode', 'standby')
  if (isStandby || has('standby', 'true')) return 'standby'
  // A node seals itself when it learns that it was removed.
  return has('removed_from_cluster', 'true') ? 'sealed' : null
}
