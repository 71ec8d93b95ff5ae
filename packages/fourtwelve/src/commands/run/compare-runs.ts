/** Compares two runs of the same scenario and seed, for `--twice`. */

import { DIGEST_START, mixText, type HistoryRecord } from '@fourtwelve/protocol'
import { type RunReport } from '@fourtwelve/verdict'
import { runJsonLine } from '@fourtwelve/report'
import { exactJson } from '@fourtwelve/text'

export interface RecordedRun {
  readonly report: RunReport
  /** A digest of each line of the history, to save memory. */
  readonly lines: readonly number[]
}

export function startLineDigests(): { readonly lines: readonly number[]; observe(record: HistoryRecord): void } {
  const lines: number[] = []
  return { lines, observe: (record) => void lines.push(mixText(DIGEST_START, exactJson(record))) }
}

/** Describes the first difference. Null if fingerprint, history and report are identical. */
export function compareRuns(first: RecordedRun, second: RecordedRun): string | null {
  const [one, two] = [first.report.fingerprint, second.report.fingerprint]
  const line = firstDifference(first.lines, second.lines)
  const fingerprints = one === two ? null : `the fingerprints are ${one} and ${two}`
  const histories = line === null ? null : `the histories differ from line ${line} (write them with --history)`
  if (fingerprints !== null || histories !== null)
    return [fingerprints, histories].filter((text) => text !== null).join('; ')
  return runJsonLine(first.report, '') === runJsonLine(second.report, '') ? null : 'the reports differ'
}

/** Returns the number of the first line that differs, from 1, or null if all are equal. */
function firstDifference(first: readonly number[], second: readonly number[]): number | null {
  const longer = Math.max(first.length, second.length)
  for (let at = 0; at < longer; at++) if (first[at] !== second[at]) return at + 1
  return null
}
