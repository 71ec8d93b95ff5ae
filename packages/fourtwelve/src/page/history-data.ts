/** The report of `check --report`: a recorded history, also of a live cluster or another server. */

import { createRecorder, withOperations, type RunData } from '@fourtwelve/page'
import { MICROS_PER_MS, type HistoryRecord } from '@fourtwelve/protocol'
import { describeHeld, type CheckReport } from '@fourtwelve/report'
import { findTokenJobs } from '@fourtwelve/files/history'
import { shellQuote } from '@fourtwelve/text'
import { basename } from 'node:path'
import { resultData } from './result-data.ts'

/** Keeps what the page of a run shows. */
export interface RunRecorder {
  observe(record: HistoryRecord): void
  page(report: CheckReport): RunData
}

export function recordRun(): RunRecorder {
  const tokens = findTokenJobs()
  const recorder = createRecorder({ listJobs: () => tokens.jobs() })
  return {
    observe(record) {
      recorder.observe(record)
      tokens.observe(record)
    },
    page(report) {
      const recording = recorder.recording()
      // Without new tokens, nothing says which requests belong together.
      return recording.jobs.length > 0
        ? { ...historyData(report), unit: 'job', recording }
        : { ...historyData(report), unit: 'request', recording: withOperations(recording) }
    },
  }
}

function historyData(report: CheckReport): Omit<RunData, 'unit' | 'recording'> {
  const { file, run, invariants } = report
  const violated = invariants.find(({ verdict }) => verdict === 'violated')
  return {
    view: 'run',
    title: basename(file),
    question: null,
    answer: null,
    seed: run.seed,
    ...resultData(report.result, describeHeld(report)),
    scenario: null,
    lag: null,
    zones: {
      token:
        run.forwarding?.token === true || (run.dialect === 'openbao' && run.switches.consistent_tokens === 'off')
          ? 'fwd'
          : 'bad',
      write: 'old',
    },
    hasClients: false,
    violation:
      violated?.counterexample === undefined
        ? null
        : {
            name: violated.name,
            text: violated.counterexample.explanation,
            at: (violated.counterexample.t - run.t) / MICROS_PER_MS,
          },
    command: `npx fourtwelve check ${shellQuote(file)}`,
  }
}
