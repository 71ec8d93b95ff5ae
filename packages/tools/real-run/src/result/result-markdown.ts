/** Formats the output of `run --against --markdown`. */

import { createSheet, escapeMarkdown, sheetMarkdown, tabulateChanges, type FigureTable } from '@fourtwelve/report'
import { formatNumber } from '@fourtwelve/text'
import type { AgainstResult } from './against-result.ts'
import type { RealRun } from './real-figures.ts'
import { formatRealTime } from './real-times.ts'
import { isUnknownCondition } from './result-text.ts'

function tabulateClients({ clients }: RealRun): FigureTable {
  const rows = clients.map((client) => {
    const stale = client.old_value_jobs + client.missed_hand_over_jobs
    return [
      client.name,
      formatNumber(client.jobs),
      formatNumber(client.failed_jobs),
      stale === 0 && client.unjudged.length > 0 ? 'unknown' : formatNumber(stale),
      ...Object.values(client.job_time_ms).map((ms) => (client.jobs === 0 ? '-' : formatRealTime(ms))),
    ]
  })
  const titles = ['client', 'jobs', 'failed', 'stale', 'p50', 'p95', 'p99']
  return { heading: 'The real jobs and their times', titles, rows, names: 1, notes: [] }
}

function tabulateSteps({ steps }: RealRun): FigureTable {
  const rows = steps.flatMap(({ step, action, verdict, failures }) =>
    verdict === 'fail' ? [[String(step), action, failures.join(' ')]] : [],
  )
  return { heading: 'The steps that failed', titles: ['step', 'action', 'failure'], rows, names: 3, notes: [] }
}

function tabulateConditions(real: RealRun): FigureTable {
  const rows = [
    ...[...real.thresholds, ...real.must_happen].map(({ text, shown, holds, unchecked }) => {
      if (unchecked !== undefined) return [text, '-', 'not checked']
      return holds && isUnknownCondition(real, text) ? [text, '-', 'unknown'] : [text, shown, holds ? 'met' : 'missed']
    }),
    ...real.unchecked.map((text) => [text, '-', 'not checked']),
  ]
  return { heading: 'What the file expects', titles: ['condition', 'value', 'result'], rows, names: 1, notes: [] }
}

/** Formats the result of a real run as Markdown. `command` is the command that repeats the run. */
export function writeResultMarkdown(result: AgainstResult, heading: string, command: string): string {
  const { real, server, mitigation } = result
  const tables = real === null ? [] : [tabulateClients(real), tabulateSteps(real), tabulateConditions(real)]
  const setup = `Setup: ${server.name}${mitigation === null ? '' : `, with ${mitigation}`}.`
  const sheet = createSheet({
    result,
    passed: `PASS On ${server.name}: ${result.reason}`,
    subject: [setup, ...result.notes].join(' '),
    origin: result,
    tables: [...tabulateChanges(result.baseline), ...tables],
    command,
  })
  return `### ${escapeMarkdown(heading)}\n\n${sheetMarkdown(sheet)}`
}
