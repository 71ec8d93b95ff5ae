/**
 * The transcript of a run: one line for each event, for `--trace` and golden files.
 *
 *      +0.000000s  n0 n1 n2  begin     #1..#16 applied
 *      +0.000000s  n0        ->        call 1  client  POST auth/token/create  short token
 *      +0.000100s  n0        entry     #17  sys/token/accessor/1mWXHt2i…  call 1
 *      +0.000100s  n0        apply     #17
 *      +0.000700s  n0        commit    #17
 *      +0.000700s  n0        <-        call 1  200  at #16  wrote #17  index #17  new token #17
 *      +0.000700s     n1     ->        call 2  client  GET secret/data/app  token #17
 *      +0.000750s     n1     <-        call 2  412  at #16  required #17  required index state not present
 *
 * `#17` is index 17 of the log. Each node has its own column. Events:
 *   begin     all nodes have applied these entries before the run starts, or continues with a new log
 *   ->        a client sends a request: the index in its token, and each X-Vault-Index
 *   <-        the response: applied index of the node that handled it, that node if the request was forwarded, and why,
 *             the last entry that it wrote, X-Vault-Index, the index in the new token, errors
 *   entry     the active node appends an entry; `delete` if it deletes; `+2` if it has two more keys
 *   commit    a majority has persisted the log up to this index
 *   apply     reads see these entries from now on
 *   fault     a fault is injected
 *   lead      a node is elected; its log ends at this index
 *   resign    a node is no longer active; it has discarded uncommitted entries after this index
 *   restart   a node has restarted from its disk
 *   renumber  after a promotion or a restore, the log of all nodes restarts at 1
 *
 * The same run gives the same text. The fingerprint in the last line covers the lines that were omitted, too.
 */

import { clusterOf, type HistoryRecord, type NodeId, type RunRecord } from '@fourtwelve/protocol'
import { recordDetails, recordLabel } from './transcript-details.ts'

/** A golden file has at most this many events. */
export const TRANSCRIPT_LINES_MAX = 400
const TRANSCRIPT_VERSION = 1

export interface Transcript {
  /** Takes the next record of the history. */
  observe(record: HistoryRecord): void
  /** Writes the last lines. The fingerprint is null for a live run. */
  end(fingerprint: string | null): void
}

/** Calls `write` for each line, without a newline, as the run proceeds. Events beyond `linesMax` are only counted. */
export function startTranscript(write: (line: string) => void, linesMax: number = TRANSCRIPT_LINES_MAX): Transcript {
  let columns: Columns | null = null
  /** This list has the clusters whose nodes have not all applied the initial entries yet. */
  let bootstraps: readonly Bootstrap[] = []
  let nodes: readonly NodeId[] = []
  const nodesOfCalls = new Map<number, NodeId>()
  let lines = 0
  let skipped = 0

  const event = (line: string): void => {
    if (lines < linesMax) {
      lines += 1
      write(line)
    } else skipped += 1
  }

  const begin = (record: RunRecord): void => {
    columns = columnsOf(record.nodes)
    nodes = record.nodes
    bootstraps = bootstrapsOf(nodes)
    for (const line of header(record)) write(line)
  }

  const observe = (record: HistoryRecord): void => {
    if (record.kind === 'run') return begin(record)
    if (record.kind === 'final-state') return
    if (columns === null) throw new Error(`a history must begin with a run record, not ${record.kind}`)
    const [bootstrap, ...others] = bootstraps
    if (bootstrap !== undefined && isBootstrap(record, bootstrap)) {
      if (bootstrap.waitsFor.size > 0) return
      const column = columnOf(nodes, bootstrap.nodes)
      event(`${timeText(record.t)}  ${column}  ${labelText('begin')}  #1..#${bootstrap.through} applied`)
      bootstraps = others
      return
    }
    bootstraps = []
    const node = nodeOfRecord(record, nodesOfCalls)
    const column = (node === null ? undefined : columns.of.get(node)) ?? columns.none
    event(`${timeText(record.t)}  ${column}  ${labelText(recordLabel(record))}  ${recordDetails(record)}`.trimEnd())
    // Only the first cluster restarts its log.
    if (record.kind === 'renumber') bootstraps = bootstrapsOf(nodes).slice(0, 1)
  }

  return {
    observe,
    end(fingerprint) {
      if (skipped > 0) write(`... ${skipped} more lines omitted; --trace prints them all`)
      write('')
      write(`fingerprint  ${fingerprint ?? 'none: live run'}`)
    },
  }
}

function header({ scenario, seed, nodes, switches, runtime, dialect }: RunRecord): string[] {
  return [
    `fourtwelve transcript ${TRANSCRIPT_VERSION}`,
    `scenario  ${scenario}`,
    `seed      ${seed}`,
    `cluster   ${nodes.join(' ')}, ${dialect ?? switches.edition} with ${switches.storage} storage, ${runtime}`,
    '',
  ]
}

/** The column of each node, as text with spaces around its name. */
interface Columns {
  readonly of: ReadonlyMap<NodeId, string>
  readonly none: string
}

const columnsOf = (nodes: readonly NodeId[]): Columns => ({
  of: new Map(nodes.map((node) => [node, columnOf(nodes, [node])])),
  none: columnOf(nodes, []),
})

const columnOf = (nodes: readonly NodeId[], shown: readonly NodeId[]): string =>
  nodes.map((node) => (shown.includes(node) ? node : ' '.repeat(node.length))).join(' ')

/** The first entries of a log. They are summarized in one line when the last node of the cluster has applied them. */
interface Bootstrap {
  readonly nodes: readonly NodeId[]
  readonly waitsFor: Set<NodeId>
  through: number
}

const bootstrapsOf = (nodes: readonly NodeId[]): readonly Bootstrap[] =>
  [...new Set(nodes.map(clusterOf))].map((cluster) => {
    const members = nodes.filter((node) => clusterOf(node) === cluster)
    return { nodes: members, waitsFor: new Set(members), through: 0 }
  })

function isBootstrap(record: HistoryRecord, bootstrap: Bootstrap): boolean {
  if (record.kind === 'entry' || record.kind === 'commit') return true
  if (record.kind !== 'apply' || record.from !== 0) return false
  bootstrap.waitsFor.delete(record.node)
  bootstrap.through = record.index
  return true
}

function nodeOfRecord(record: HistoryRecord, nodesOfCalls: Map<number, NodeId>): NodeId | null {
  switch (record.kind) {
    case 'call':
      nodesOfCalls.set(record.id, record.node)
      return record.node
    case 'reply': {
      const called = nodesOfCalls.get(record.id) ?? null
      nodesOfCalls.delete(record.id)
      return record.node ?? called
    }
    case 'entry':
    case 'commit':
    case 'apply':
    case 'lead':
    case 'resign':
    case 'recover':
    case 'final-state':
      return record.node
    case 'run':
    case 'renumber':
    case 'fault':
      return null
  }
}

const TIME_WIDTH = 13
const LABEL_WIDTH = 8
const MICROS_DIGITS = 6

const labelText = (label: string): string => label.padEnd(LABEL_WIDTH)

/** Formats microseconds as seconds. It uses integer arithmetic, because a division would round long times. */
function timeText(time: number): string {
  const rest = time % 10 ** MICROS_DIGITS
  const whole = (time - rest) / 10 ** MICROS_DIGITS
  return `+${whole}.${String(rest).padStart(MICROS_DIGITS, '0')}s`.padStart(TIME_WIDTH)
}
