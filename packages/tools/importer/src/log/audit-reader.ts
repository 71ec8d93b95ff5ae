/** Finds the audit entries in the text of one file, and counts what it skips. */

import { findAuditEntries, LINE_LENGTH_MAX, RecordSplitter } from '@fourtwelve/files'
import { asText, type JsonObject } from '@fourtwelve/protocol'
import { ExportTimes } from './export-times.ts'

export class AuditReader {
  hasEntries = false
  hasTimeless = false
  skippedLines = 0
  readonly #splitter: RecordSplitter
  readonly #checkTimes: () => void

  /** Creates a reader that calls `add` for each audit entry. `add` must return false if the entry has no time. */
  constructor(name: string, add: (entry: JsonObject, host?: string) => boolean, warn: (text: string) => void) {
    const exportTimes = new ExportTimes()
    let entries = 0
    this.#checkTimes = () => exportTimes.check(name, entries, warn)
    this.#splitter = new RecordSplitter(LINE_LENGTH_MAX, (record, isPart) => {
      const found = findAuditEntries(record)
      if (found.length === 0 && !isPart) this.skippedLines += 1
      for (const { entry, hasOwnTime, host } of found) {
        if (add(entry, host)) {
          this.hasEntries = true
          entries += 1
          if (!hasOwnTime) exportTimes.add(asText(entry['time']))
        } else {
          this.hasTimeless = true
          this.skippedLines += 1
        }
      }
    })
  }

  write(text: string): void {
    this.#splitter.write(text)
  }

  /**
   * Finishes reading the file. Throws UserError if the file is an export whose timestamps are too coarse to order the
   * requests.
   */
  end(): void {
    this.#splitter.end()
    this.#checkTimes()
  }
}
