/** Formats a status with the labels and the spacing of Vault's CLI, because health checks search it with grep. */

import type { Status } from './fetch-status.ts'

/** A row without a value is left out. */
type Row = readonly [label: string, value: Status[string] | undefined]

const COLUMN_GAP = 4

export function formatTable(status: Status): string {
  const rows = listRows(status).filter(([, value]) => value !== undefined)
  const width = Math.max(...rows.map(([label]) => label.length)) + COLUMN_GAP
  return rows.map(([label, value]) => label.padEnd(width) + (String(value) || 'n/a')).join('\n')
}

const listRows = (status: Status): readonly Row[] => [
  ['Key', 'Value'],
  ['---', '-----'],
  ['Seal Type', status['type']],
  ['Initialized', status['initialized']],
  ['Sealed', status['sealed']],
  ['Total Shares', status['n']],
  ['Threshold', status['t']],
  ...(status['sealed'] ? listUnsealRows(status) : []),
  ['Version', status['version']],
  ['Build Date', status['build_date']],
  ['Commit Date', status['commit_date']],
  ['Storage Type', status['storage_type']],
  ['Cluster Name', status['cluster_name']],
  ['Cluster ID', status['cluster_id']],
  ['Removed From Cluster', status['removed_from_cluster']],
  ['HA Enabled', status['ha_enabled']],
  ...(status['ha_enabled'] && !status['sealed'] ? listLeaderRows(status) : []),
]

const listUnsealRows = (status: Status): readonly Row[] => [
  ['Unseal Progress', `${status['progress']}/${status['t']}`],
  ['Unseal Nonce', status['nonce']],
]

const listLeaderRows = (status: Status): readonly Row[] => [
  ['HA Cluster', status['leader_cluster_address'] ?? ''],
  ['HA Mode', status['is_self'] ? 'active' : 'standby'],
  status['is_self']
    ? ['Active Since', status['active_time']]
    : ['Active Node Address', status['leader_address'] ?? '<none>'],
  ['Performance Standby Node', status['performance_standby']],
  ['Performance Standby Last Remote WAL', status['performance_standby_last_remote_wal']],
  ['Raft Committed Index', status['raft_committed_index']],
  ['Raft Applied Index', status['raft_applied_index']],
  ['Last WAL', status['last_wal']],
]
