/**
 * Computes from a history when each standby had to apply each entry, without any code of the runtimes. An entry is due
 * at its commit time plus the lag of the link that the standby follows, or as soon after that as the standby can know
 * of the commit. The exceptions have the names that they have in docs/vault/replication.md#due-time.
 */

import type { HistoryRecord, NodeId } from '@fourtwelve/protocol'

/** All times are in microseconds. */
export interface DueRule {
  readonly nodes: readonly NodeId[]
  readonly findLag: (leader: NodeId, standby: NodeId) => number
  /** An entry may be this late, because a standby needs some messages and a flush to get it from a new connection. */
  readonly tolerance: number
}

/** During a contact, a standby runs and has a connection to a leader. */
interface Contact {
  readonly leader: NodeId
  readonly ledAt: number
  readonly from: number
  until: number
}

type History = readonly HistoryRecord[]

const select = <K extends HistoryRecord['kind']>(history: History, kind: K) =>
  history.filter((record): record is Extract<HistoryRecord, { kind: K }> => record.kind === kind)

const nameCut = (ends: readonly string[]): string => ends.toSorted().join(' ')

function listContacts(history: History, first: NodeId, standby: NodeId): readonly Contact[] {
  const contacts: Contact[] = []
  const down = new Set<string>()
  let [leader, ledAt]: [NodeId | null, number] = [first, 0]
  let open: Contact | null = null
  for (const record of history) {
    if (record.kind === 'lead') [leader, ledAt] = [record.node, record.t]
    if (record.kind === 'resign' && record.node === leader) leader = null
    if (record.kind === 'recover') down.delete(record.node)
    if (record.kind === 'fault') {
      const target = nameCut(record.target.split('->'))
      if (['kill', 'restart', 'cut'].includes(record.fault)) down.add(target)
      if (record.fault === 'heal') down.delete(target)
    }
    if (leader !== null && down.has(leader)) leader = null
    const reached =
      leader === standby || down.has(standby) || down.has(nameCut([leader ?? '', standby])) ? null : leader
    if (reached === (open?.leader ?? null)) continue
    if (open !== null) open.until = record.t
    open = reached === null ? null : { leader: reached, ledAt, from: record.t, until: Infinity }
    if (open !== null) contacts.push(open)
  }
  return contacts
}

/** Returns a line for each entry that a node applied too early, too late or never. All nodes must have caught up. */
export const findWrongApplies = (history: History, rule: DueRule): readonly string[] =>
  rule.nodes.flatMap((node) => checkNode(history, rule, node))

function checkNode(history: History, { nodes, findLag, tolerance }: DueRule, node: NodeId): readonly string[] {
  const commits = select(history, 'commit')
  const leads = select(history, 'lead')
  const restarts = select(history, 'recover')
  const writtenAt = new Map(select(history, 'entry').map(({ index, t }) => [Number(index), t]))
  const applies = [...select(history, 'apply'), ...restarts].filter((record) => record.node === node)
  const returns = [...restarts, ...select(history, 'resign')]
    .filter((record) => record.node === node)
    .toSorted((a, b) => a.t - b.t)
  const contacts = listContacts(history, nodes[0], node)
  const isLasting = ({ from, until }: Contact): boolean => until - from > tolerance

  /** Returns the first time after `since` at which the node is in contact with a leader that has committed an index. */
  function findKnownAt(index: number, since = 0): number {
    for (const { leader, ledAt, from, until } of contacts) {
      const commit = commits.find((each) => each.node === leader && each.t >= ledAt && each.index >= index)
      const at = Math.max(from, since, commit?.t ?? Infinity)
      if (at + tolerance < until) return at
    }
    return Infinity
  }

  function findEarliest(index: number, committedAt: number, appliedAt: number): number {
    const written = writtenAt.get(index) ?? 0
    const isPromotion = leads.some((lead) => lead.node === node && lead.t === appliedAt)
    const isRestartOrDemotion = returns.some(({ t }) => t <= appliedAt && appliedAt <= findKnownAt(0, t) + tolerance)
    if (isPromotion || isRestartOrDemotion || appliedAt === written) return written
    const returnedAt = returns.findLast(({ t }) => t <= appliedAt)?.t
    const mayBeLostCommitTime = leads.some(({ t }) => written < t && t <= findKnownAt(index, returnedAt))
    const certain = contacts.findLastIndex((contact) => isLasting(contact) && contact.from + tolerance < appliedAt)
    const followed = contacts.slice(Math.max(0, certain)).filter(({ from }) => from <= appliedAt)
    return (
      (mayBeLostCommitTime ? written : committedAt) + Math.min(...followed.map(({ leader }) => findLag(leader, node)))
    )
  }

  /** A leader lacks the log from before its restart, so a node that has missed a commit in it may need a snapshot. */
  const necessarySnapshots = contacts.filter(({ leader, from }) => {
    const restartedAt = restarts.findLast((restart) => restart.node === leader && restart.t <= from)?.t ?? -Infinity
    return commits.some(({ index, t, node: by }) => by !== node && t < restartedAt && findKnownAt(index) >= from)
  })

  function findLatest(index: number, committedAt: number, appliedAt: number): number {
    const knownAt = findKnownAt(index, returns.findLast(({ t }) => t <= appliedAt)?.t)
    const start = Math.max(committedAt, necessarySnapshots.findLast(({ from }) => from <= appliedAt)?.from ?? 0)
    for (const [position, contact] of contacts.entries()) {
      const latest = Math.max(knownAt, contact.from, start + findLag(contact.leader, node)) + tolerance
      if (isLasting(contact) && latest < (contacts[position + 1]?.from ?? Infinity)) return latest
    }
    return Infinity
  }

  const wrong: string[] = []
  for (let index = commits[0].index + 1; index <= (commits.at(-1)?.index ?? 0); index++) {
    const committedAt = commits.find((commit) => commit.index >= index)?.t ?? 0
    // A former leader may have applied another entry with this index before.
    const times = applies.filter((apply) => apply.index >= index && apply.t >= (writtenAt.get(index) ?? 0))
    const appliedAt = Math.min(...times.map(({ t }) => t))
    const [earliest, latest] = [findEarliest, findLatest].map((find) => find(index, committedAt, appliedAt))
    if (appliedAt < earliest || appliedAt > latest || appliedAt === Infinity)
      wrong.push(`${node} applied #${index} at ${appliedAt}, but it was due from ${earliest} to ${latest}`)
  }
  return wrong
}
