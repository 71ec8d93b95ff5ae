/**
 * Checks the timestamps that a log platform has added to exported audit entries that lack Vault's own `time`. Coarse
 * timestamps would hide stale reads.
 */

import { count, UserError } from '@fourtwelve/text'

/**
 * The fewest timestamps for which an export is rejected as too coarse. Fewer may be whole seconds or equal by chance.
 */
const SAMPLE_MIN = 10
/**
 * The highest average number of entries that may share one timestamp. A request and its response may share a
 * millisecond, but a higher number means that the log platform stamped whole batches.
 */
const ENTRIES_FOR_A_TIME_MAX = 8

export class ExportTimes {
  #entries = 0
  #changes = 0
  #last = ''
  #hasFraction = false

  add(time: string): void {
    this.#entries += 1
    this.#changes += Number(time !== this.#last)
    this.#last = time
    this.#hasFraction ||= /\.\d*[1-9]/.test(time)
  }

  /**
   * Warns if any audit entries use the export's timestamps instead of Vault's own. Throws UserError instead if those
   * timestamps are too coarse to order the requests, and are used by at least SAMPLE_MIN entries and at least half of
   * the file's entries.
   */
  check(name: string, allEntries: number, warn: (text: string) => void): void {
    if (this.#entries === 0) return
    const lack = `${name} has ${count(this.#entries, 'audit record')} without Vault's own time`
    const isCoarse = !this.#hasFraction || this.#entries > ENTRIES_FOR_A_TIME_MAX * this.#changes
    if (isCoarse && this.#entries >= Math.max(SAMPLE_MIN, allEntries / 2))
      throw new UserError(
        `${lack}, and the times of the export are ${this.#hasFraction ? 'those of whole batches' : 'in whole seconds'}. ` +
          'That would hide stale reads. Export the entries with their field `time`.',
      )
    warn(
      `${lack}, so the time of the export is used. If that is the time at which they were shipped, the count of stale reads is wrong.`,
    )
  }
}
