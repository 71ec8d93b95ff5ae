/** Writes the HTML report of a failed run, for the `report` option of `simulate`. */

import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { holdsOtherContent, replaceFile } from '@fourtwelve/files'
import { createRecorder, renderPage, withOperations } from '@fourtwelve/page'
import { readTemplate } from '@fourtwelve/page/templates'
import type { HistoryRecord } from '@fourtwelve/protocol'
import { describeError } from './describe-run.ts'

/**
 * Writes the report, and returns a line to append to the run's error message: the report's path, or why it could not be
 * written. It does not throw for a write error, because that would hide the run's own error.
 */
export function writeReport(file: string, history: readonly HistoryRecord[], message: string): string {
  const [run] = history
  if (run?.kind !== 'run') return ''
  const recorder = createRecorder({ listJobs: () => [] })
  for (const record of history) recorder.observe(record)
  const [problem = '', conditions = ''] = message.split('\n\n')
  const forwardsTokens =
    run.forwarding?.token === true || (run.dialect === 'openbao' && run.switches.consistent_tokens === 'off')
  const page = renderPage(readTemplate('template'), {
    view: 'run',
    title: 'simulate',
    question: conditions.replaceAll(/\s+/g, ' '),
    answer: null,
    seed: run.seed,
    verdict: 'fail',
    reason: problem.replace('simulate: ', ''),
    scenario: null,
    lag: null,
    zones: { token: forwardsTokens ? 'fwd' : 'bad', write: 'old' },
    hasClients: false,
    unit: 'request',
    violation: null,
    recording: withOperations(recorder.recording()),
    command: null,
  })
  try {
    if (holdsOtherContent(file, 'page'))
      return `\nThe report was not written, because ${resolve(file)} is no page of fourtwelve: choose another file.\n`
    mkdirSync(dirname(file), { recursive: true })
    // A device or a pipe is written directly, because replacing would remove it. A file is replaced, so that an earlier
    // report survives a full disk.
    if (statSync(file, { throwIfNoEntry: false })?.isFile() === false) writeFileSync(file, page)
    else replaceFile(file, page)
    return `\nReport: ${resolve(file)}\n`
  } catch (error) {
    return `\nThe report was not written: ${describeError(error)}\n`
  }
}
