/** Remembers the latest write of each subject, such as a token or a path, while a log is read in the order of time. */

import { NO_VALUE } from '../log/references.ts'
import type { LoggedRequest } from '../log/request-log.ts'

type Subject = number | string

/**
 * Keeps the latest write of each subject for at least `ageMax` milliseconds. Older writes are dropped to save memory.
 */
export class RecentWrites {
  #current = new Map<Subject, LoggedRequest>()
  #previous = new Map<Subject, LoggedRequest>()
  #since = -Infinity
  readonly #ageMax: number

  constructor(ageMax: number) {
    this.#ageMax = ageMax
  }

  add(subjects: readonly Subject[], write: LoggedRequest): void {
    if (write.began - this.#since > this.#ageMax) {
      this.#previous = this.#current
      this.#current = new Map()
      this.#since = write.began
    }
    for (const subject of subjects) if (subject !== NO_VALUE) this.#current.set(subject, write)
  }

  find(subjects: readonly Subject[], matches: (write: LoggedRequest) => boolean): LoggedRequest | undefined {
    return subjects.flatMap((subject) => this.#current.get(subject) ?? this.#previous.get(subject) ?? []).find(matches)
  }
}
