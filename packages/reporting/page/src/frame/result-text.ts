/** Summarizes the result of a run in a sentence, for the HTML report. */

import { dialectOf, HARM_WORDS, type ResponseMark } from '@fourtwelve/protocol'
import { joinWords } from '@fourtwelve/text'
import { listOutdated } from './wrong-words.ts'
import { countFates, listFates } from './fates.ts'
import { isRefused, listMarks, type RecordedJob, type Recording } from '../recording/recording.ts'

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

/** Each text completes "2 of 9 requests …". */
const MARK_WORDS: Readonly<Record<ResponseMark, string>> = {
  'stale-read': HARM_WORDS['stale-read'].past,
  'changed-nothing': 'changed nothing',
  'outdated-role': HARM_WORDS['outdated-role'].past,
  'revoked-token': 'worked with a revoked token',
  'outdated-policy': 'worked with a withdrawn permission',
  'denied-by-lag': 'got a 403 because of lag',
}

/** Says how many requests got a 412 (429 in OpenBao) or a mark. It is the summary of a scenario without jobs. */
export function describeSteps(recording: Recording): string {
  const { requests } = recording
  const refused = `got a ${dialectOf(recording).behind.status}`
  const effects = requests.flatMap((request) =>
    isRefused(request)
      ? refused
      : listMarks(request)
          .slice(-1)
          .map((mark) => MARK_WORDS[mark]),
  )
  const counted = [...new Set(effects)].map(
    (words, at) =>
      `${effects.filter((one) => one === words).length}${at === 0 ? ` of ${requests.length} requests` : ''} ${words}`,
  )
  return counted.length === 0 ? `No request ${refused} or a stale response.` : `${joinWords(counted)}.`
}
