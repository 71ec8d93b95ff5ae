/** The result of a run in a sentence. */

import { dialectOf } from '@fourtwelve/protocol'
import { isRefused, type RecordedJob, type Recording } from '../recording/recording.ts'
import type { RunData } from './run-data.ts'

export function resultText(jobs: readonly RecordedJob[], unit: RunData['unit']): string {
  const count = (outcome: RecordedJob['outcome']): number => jobs.filter((job) => job.outcome === outcome).length
  const [failed, old] = [count('failed'), count('old-value')]
  if (failed > 0) return `${failed} of ${jobs.length} ${unit}s failed.`
  return old > 0
    ? `None of ${jobs.length} ${unit}s failed, but ${old} read an old value.`
    : `All ${jobs.length} ${unit}s succeeded.`
}

/** Of a scenario without jobs. */
export function refusedText(recording: Recording): string {
  const { requests } = recording
  const { status } = dialectOf(recording).behind
  const refused = requests.filter(isRefused).length
  return refused === 0 ? `No request met a ${status}.` : `${refused} of ${requests.length} requests met a ${status}.`
}
