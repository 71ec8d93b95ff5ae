/** Summarizes the result of a run in a sentence, for the HTML report. */

import { dialectOf, HARM_WORDS } from '@fourtwelve/protocol'
import { joinWords } from '@fourtwelve/text'
import { listOutdated } from './wrong-words.ts'
import { countFates, listFates } from './fates.ts'
import { isRefused, type RecordedJob, type Recording } from '../recording/recording.ts'

export function resultText(jobs: readonly RecordedJob[], unit: 'job' | 'request'): string {
  const wrong = countFates(listFates(jobs))
  const harms = jobs.flatMap(({ harm }) => harm ?? [])
  const outdated = [
    ...[...new Set(harms)].map((harm) => `${harms.filter((one) => one === harm).length} ${HARM_WORDS[harm].past}`),
    ...listOutdated({ ...wrong, oldValue: wrong.oldValue - harms.length }, 'past'),
  ]
  const all = `${jobs.length} ${unit}s`
  if (wrong.failed > 0) return `${joinWords([`${wrong.failed} of ${all} failed`, ...outdated])}.`
  return outdated.length > 0 ? `None of ${all} failed, but ${joinWords(outdated)}.` : `All ${all} succeeded.`
}

export const describeStaleReads = ({ staleReads = 0 }: Recording): string =>
  staleReads === 0 ? '' : `${staleReads} ${staleReads === 1 ? 'read was' : 'reads were'} stale.`

/**
 * Returns a sentence that says how many requests got a 412 (429 in OpenBao). It is the summary for a scenario that has
 * only steps and no client jobs.
 */
export function refusedText(recording: Recording): string {
  const { requests } = recording
  const { status } = dialectOf(recording).behind
  const refused = requests.filter(isRefused).length
  return refused === 0 ? `No request got a ${status}.` : `${refused} of ${requests.length} requests got a ${status}.`
}
