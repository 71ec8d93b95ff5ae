/**
 * Rebuilds the cluster's log from history records: the committed log, and a branch for each leader's uncommitted
 * entries. Invariants:
 * - Committed entries never change.
 * - After a violation for which `breaksLog` is true, the log is not followed until `renumber` starts a new one.
 *
 * If the history starts in the middle of a log, entries from before are unknown and never count as a violation.
 */

import {
  DIGEST_START,
  type CommitRecord,
  type EntryRecord,
  type HistoryRecord,
  type LeadRecord,
  type NodeId,
  type RecoverRecord,
} from '@fourtwelve/protocol'
import { Branch, CommittedChain, RecentEntries } from './entries.ts'
import { Leaderships, type Leadership } from './leaderships.ts'
import { breaksLog, type LogViolation } from './violation.ts'

/** The maximum number of leaders whose uncommitted entries are kept. */
const BRANCHES_MAX = 32

/**
 * Where the state of a node is: in the log that it leads (`own`), in the committed log or `ahead` of it, in no log
 * (`elsewhere`), or `beyond` the end of every log. Old states are `unknown`.
 */
export type LogPlacement = 'own' | 'committed' | 'ahead' | 'elsewhere' | 'beyond' | 'unknown'

/** What a node has applied. */
interface Position {
  readonly index: number
  readonly chain: number
}

const NOTHING: Position = { index: 0, chain: DIGEST_START }
const NONE: readonly LogViolation[] = []

export class ClusterLog {
  readonly leaderships: Leaderships = new Leaderships()
  readonly recent: RecentEntries = new RecentEntries()
  #committed = new CommittedChain()
  /** The branches are in the order in which their leaders were elected. */
  #branches: Branch[] = []
  /** The highest index committed by leaders whose branch is no longer kept, or who led before the history starts. */
  #committedEarlier = 0
  readonly #positions = new Map<NodeId, Position>()
  #violations = NONE
  #isFollowed = true

  observe(record: HistoryRecord): void {
    if (record.kind === 'renumber') this.#clear()
    const violation = this.leaderships.observe(record)
    this.#violations = this.#isFollowed ? this.#follow(record, violation === null ? NONE : [violation]) : NONE
    if (this.#violations.length > 0 && this.#violations.some(breaksLog)) this.#isFollowed = false
  }

  /** The violations that were found in the last observed record. */
  get violations(): readonly LogViolation[] {
    return this.#violations
  }

  /**
   * Whether the log can still be reconstructed. It cannot if its first entries are missing or a violation has broken
   * it, until it is renumbered.
   */
  get isFollowed(): boolean {
    return this.#isFollowed
  }

  get isEmpty(): boolean {
    return this.#branches.length === 0
  }

  get committed(): number {
    return this.#committed.head
  }

  /** Finds what a node has applied in its own log while it leads, else in the committed log and the branches. */
  placeOf(node: NodeId, { index, chain }: Position): LogPlacement {
    const own = this.#leadingBranch(node)
    if (own !== null) {
      if (index > own.head) return 'beyond'
      return compareChains(this.#chainIn(own, index), chain, 'own')
    }
    if (index <= this.committed) return compareChains(this.#committed.chainAt(index), chain, 'committed')
    if (this.#branches.some((branch) => branch.chainAt(index) === chain)) return 'ahead'
    if (this.isEmpty || this.#branches.some(({ first }) => first > this.committed + 1)) return 'unknown'
    return this.#branches.some((branch) => index <= branch.head) ? 'elsewhere' : 'beyond'
  }

  /**
   * Returns the last index, and the chain at `index`, of the log that a node should have. That is its own log while it
   * leads, and otherwise the newest leader's.
   */
  expectedOf(node: NodeId, index: number): { readonly head: number; readonly chain: number | null } {
    const branch = this.#leadingBranch(node) ?? this.#newestBranch()
    return branch === null
      ? { head: this.committed, chain: this.#committed.chainAt(index) }
      : { head: branch.head, chain: this.#chainIn(branch, index) }
  }

  /** Whether a leader's log has the entry that is committed at an index; null if its log is no longer known. */
  has(leadership: Leadership, index: number): boolean | null {
    const branch = this.#branchOf(leadership)
    return branch === null ? null : !this.#lacks(branch, index)
  }

  /**
   * Updates the log with a record, and returns the record's violations. `wrong` holds those that `Leaderships` has
   * found.
   */
  #follow(record: HistoryRecord, wrong: readonly LogViolation[]): readonly LogViolation[] {
    switch (record.kind) {
      case 'entry':
        return this.#entry(record, wrong)
      case 'commit':
        return wrong.length > 0 ? wrong : this.#commit(record)
      case 'lead':
        return this.#lead(record, wrong)
      case 'recover':
        return this.#recover(record)
      case 'apply':
        this.#startsAfter(record.from)
        this.#positions.set(record.node, record)
        return NONE
      case 'resign':
        this.#positions.set(record.node, record)
        return NONE
      case 'renumber':
      case 'run':
      case 'call':
      case 'reply':
      case 'final-state':
      case 'fault':
        return NONE
    }
  }

  #clear(): void {
    this.recent.clear()
    this.#committed = new CommittedChain()
    this.#branches = []
    this.#committedEarlier = 0
    this.#positions.clear()
    this.#isFollowed = true
  }

  /**
   * Stops following the log if the history's first log record starts after an `index` above 0, so that entries are
   * missing. Returns true if the log is not being followed.
   */
  #startsAfter(index: number): boolean {
    if (index > 0 && this.isEmpty && this.committed === 0 && this.#positions.size === 0) this.#isFollowed = false
    return !this.#isFollowed
  }

  #entry(record: EntryRecord, wrong: readonly LogViolation[]): readonly LogViolation[] {
    const leadership = this.leaderships.current(record.node)
    if (leadership === null || leadership.term !== record.term) return wrong
    const { index } = record
    let branch = this.#branchOf(leadership)
    if (branch === null) {
      // If this is not the leader's first record, its branch was dropped, so the entry cannot be checked.
      if (leadership.record !== record) return NONE
      if (this.#startsAfter(record.index - 1)) return NONE
      // A leader without a `lead` record: assume that it took over the newest log.
      branch = this.#branchFrom(leadership, this.#newestBranch())
    }
    if (index !== branch.head + 1) return [{ kind: 'not-next', record, head: branch.head }]
    if (index <= this.committed && !branch.isIncomplete) {
      const committed = this.#committedBefore(branch)
      if (index <= committed) return [{ kind: 'overwrites-committed', record, committed }]
    }
    branch.push(this.#chainIn(branch, branch.head) ?? 0, record.digest)
    this.recent.add(record)
    return wrong
  }

  #lead(record: LeadRecord, wrong: readonly LogViolation[]): readonly LogViolation[] {
    const leadership = this.leaderships.current(record.node)
    if (leadership === null || this.#startsAfter(record.index)) return NONE
    const position = this.#positions.get(record.node) ?? NOTHING
    if (position.index !== record.index) return [...wrong, { kind: 'not-applied', record, applied: position.index }]
    const branch = this.#branchAt(leadership, position)
    const index = this.#committedBefore(branch)
    if (!this.#lacks(branch, index)) return wrong
    branch.isIncomplete = true
    return [...wrong, { kind: 'lacks-committed', record, leadership, index }]
  }

  #commit(record: CommitRecord): readonly LogViolation[] {
    const { index } = record
    const branch = this.#leadingBranch(record.node)
    if (branch === null) return NONE
    if (index > branch.head) return [{ kind: 'commit-beyond-end', record, head: branch.head }]
    const common = Math.min(index, this.committed)
    if (this.#lacks(branch, common)) {
      const { leadership } = branch
      return [{ kind: 'conflicting-commit', record, index: this.#firstDifference(branch, common), leadership }]
    }
    branch.committed = Math.max(branch.committed, index)
    if (branch.first > this.committed + 1) this.#committed.jumpTo(index, branch.chainAt(index) ?? DIGEST_START)
    else while (this.committed < index) this.#committed.push(branch.chainAt(this.committed + 1) ?? DIGEST_START)
    branch.removeThrough(index)
    return branch.leadership === this.leaderships.newest ? NONE : this.#lostLater(branch, record)
  }

  /**
   * Reports later leaders that lack an entry which a former leader commits only now, because acknowledgements arrived
   * late.
   */
  #lostLater({ leadership: { term } }: Branch, record: CommitRecord): readonly LogViolation[] {
    return this.#branches.flatMap((later): LogViolation[] => {
      const { leadership, isIncomplete } = later
      if (leadership.term <= term || isIncomplete || !this.#lacks(later, record.index)) return []
      later.isIncomplete = true
      return [{ kind: 'lacks-committed', record, leadership, index: record.index }]
    })
  }

  #recover(record: RecoverRecord): readonly LogViolation[] {
    this.#positions.set(record.node, record)
    // If the history starts with a node loading its disk, take that node's state as the committed log.
    if (this.isEmpty && record.index > this.committed) {
      this.#committed.jumpTo(record.index, record.chain)
      this.#committedEarlier = record.index
    }
    return NONE
  }

  /** Starts a leader's branch with what its node has applied. */
  #branchAt(leadership: Leadership, { index, chain }: Position): Branch {
    if (this.#committed.chainAt(index) === chain) return this.#keep(new Branch(leadership, index, []))
    const origin = this.#branches.findLast((branch) => branch.chainAt(index) === chain)
    // If no branch has this state, it was already reported as a violation, or it predates the history.
    return this.#keep(new Branch(leadership, index, origin?.chainsThrough(index) ?? [chain]))
  }

  /** Starts a leader's branch with a copy of `origin`, up to the index before the leader's first entry. */
  #branchFrom(leadership: Leadership, origin: Branch | null): Branch {
    const head = Math.min(leadership.base, origin?.head ?? this.committed)
    return this.#keep(new Branch(leadership, head, origin?.chainsThrough(head) ?? []))
  }

  #keep(branch: Branch): Branch {
    this.#branches.push(branch)
    if (this.#branches.length > BRANCHES_MAX) {
      this.#committedEarlier = Math.max(this.#committedEarlier, this.#branches.shift()?.committed ?? 0)
    }
    return branch
  }

  #chainIn(branch: Branch, index: number): number | null {
    return index < branch.first ? this.#committed.chainAt(index) : branch.chainAt(index)
  }

  /** Returns true if the branch ends before `index`, or is known to differ from the committed log up to `index`. */
  #lacks(branch: Branch, index: number): boolean {
    if (branch.head < index) return true
    const [own, committed] = [this.#chainIn(branch, index), this.#committed.chainAt(index)]
    return own !== null && committed !== null && own !== committed
  }

  #firstDifference(branch: Branch, through: number): number {
    for (let index = branch.first; index < through; index++) if (this.#lacks(branch, index)) return index
    return through
  }

  /** The last index that leaders of earlier terms have committed. This leader must have everything up to it. */
  #committedBefore({ leadership: { term } }: Branch): number {
    return this.#branches.reduce(
      (last, { leadership, committed }) => (leadership.term < term ? Math.max(last, committed) : last),
      this.#committedEarlier,
    )
  }

  #branchOf(leadership: Leadership): Branch | null {
    return this.#branches.findLast((branch) => branch.leadership === leadership) ?? null
  }

  #leadingBranch(node: NodeId): Branch | null {
    const leadership = this.leaderships.current(node)
    return leadership === null ? null : this.#branchOf(leadership)
  }

  #newestBranch(): Branch | null {
    const { newest } = this.leaderships
    return newest === null ? null : (this.#branchOf(newest) ?? this.#branches.at(-1) ?? null)
  }
}

function compareChains(expected: number | null, chain: number, where: LogPlacement): LogPlacement {
  if (expected === null) return 'unknown'
  return expected === chain ? where : 'elsewhere'
}
