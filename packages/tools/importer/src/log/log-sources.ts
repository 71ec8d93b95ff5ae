/** Counts the nodes that wrote the audit logs. Files alone do not show that number, because a log can be rotated. */

/** Files and hosts are counted up to this number, which allows for many rotated files of each node. */
const SOURCES_MAX = 10_000
/** A file with fewer entries is taken for the whole log of a quiet node, and not for a part that was rotated. */
const ROTATED_ENTRIES_MIN = 20

/** The times of the first and the last entry of a file or host, in milliseconds. */
interface Period {
  from: number
  to: number
  entries: number
}

const isContinuedBy = ({ from, to, entries }: Period, next: Period): boolean =>
  entries >= ROTATED_ENTRIES_MIN && next.from >= to && next.from - to < to - from

export class LogSources {
  readonly #periods = new Map<number, Period>()

  add(source: number, time: number): void {
    const period = this.#periods.get(source)
    if (period === undefined) {
      if (this.#periods.size < SOURCES_MAX) this.#periods.set(source, { from: time, to: time, entries: 1 })
      return
    }
    period.from = Math.min(period.from, time)
    period.to = Math.max(period.to, time)
    period.entries += 1
  }

  /** Counts the nodes. A file that seems to continue another file after a rotation does not add a node. */
  countNodes(): number {
    const latestOfNodes: Period[] = []
    for (const period of [...this.#periods.values()].toSorted((a, b) => a.from - b.from)) {
      const node = latestOfNodes.findIndex((latest) => isContinuedBy(latest, period))
      latestOfNodes[node < 0 ? latestOfNodes.length : node] = period
    }
    return latestOfNodes.length
  }
}
