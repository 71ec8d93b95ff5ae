/** Creates the view of the playground or of a report, and the function that makes it interactive. */

import { effect } from '@preact/signals'
import { BenchReportView, type BenchData } from './bench/bench-report.tsx'
import type { App } from './frame/come-alive.ts'
import { keepAddress, openAddress } from './playground/address.ts'
import { showOnFirstVisit } from './playground/first-visit.ts'
import { listenForJobKeys } from './playground/job-keys.ts'
import { keepAdvising } from './playground/keep-advising.ts'
import { attachFile } from './playground/own-workload.ts'
import { PlaygroundView } from './playground/playground.tsx'
import { keepSimulating } from './playground/simulation.ts'
import { createPlayground, moveCursor, type PlaygroundData } from './playground/store.ts'
import { playWithSpace } from './play-time.ts'
import type { ProbeData } from './probe/probe-data.ts'
import { ProbeReportView } from './probe/probe-report.tsx'
import { stepTimes, type RecordedJob } from './recording/recording.ts'
import type { ComparisonData } from './report/comparison-data.ts'
import { keepComparison, keepRun } from './report/address.ts'
import { askWhatIf } from './report/ask-what-if.ts'
import { ComparisonReportView } from './report/comparison-report.tsx'
import { createComparison, keepComparing } from './report/comparison-store.ts'
import { simulateOpenedRun } from './report/opened-run.ts'
import type { RunData } from './report/run-data.ts'
import { RunReportView } from './report/run-report.tsx'
import { createRunState, type RunState } from './report/run-store.ts'
import type { AdvisingClient } from './simulator/client.ts'

export type OfflineData = PlaygroundData | RunData | ComparisonData | ProbeData | BenchData

/** With a null `simulator`, as when the page is prerendered, the view shows only the results in `data`. */
export function createApp(data: OfflineData, simulator: AdvisingClient | null): App {
  switch (data.view) {
    case 'playground': {
      const state = createPlayground(data)
      return {
        view: <PlaygroundView state={state} />,
        start() {
          if (location.hash === '' && data.hash !== undefined) history.replaceState(null, '', data.hash)
          const client = simulator === null ? null : attachFile(simulator, data.file)
          showOnFirstVisit(state)
          openAddress(state, location.hash)
          keepAddress(state)
          if (client !== null) keepSimulating(state, client)
          keepAdvising(state, client)
          listenForJobKeys(state)
          playWithSpace({
            cursor: () => state.cursor.peek(),
            end: () => state.window.peek().begin + state.window.peek().length,
            steps: () => stepTimes(state.recording.peek(), state.recordedJob.peek()),
            moveTo: (time) => moveCursor(state, time),
          })
          addEventListener('hashchange', () => openAddress(state, location.hash))
        },
      }
    }
    case 'bench':
      return { view: <BenchReportView data={data} />, start: () => undefined }
    case 'probe':
      return { view: <ProbeReportView data={data} />, start: () => undefined }
    case 'run': {
      const state = createRunState(data, simulator)
      return {
        view: <RunReportView state={state} />,
        start() {
          enablePlayback(state)
          keepRun(state)
          if (simulator !== null) askWhatIf(state, simulator)
        },
      }
    }
    case 'comparison': {
      const state = createComparison(data)
      const opened = simulateOpenedRun(state, simulator)
      return {
        view: <ComparisonReportView state={state} opened={opened} />,
        start() {
          effect(() => (opened.run.value === null ? undefined : enablePlayback(opened.run.value)))
          keepComparison(state, opened)
          if (simulator !== null) keepComparing(state, simulator)
        },
      }
    }
  }
}

function enablePlayback(state: RunState): () => void {
  const job = (): RecordedJob | undefined => state.recording.peek().jobs[state.job.peek()]
  return playWithSpace({
    cursor: () => state.cursor.peek(),
    end: () => job()?.ended ?? 0,
    steps: () => stepTimes(state.recording.peek(), job()),
    moveTo: (time) => (state.cursor.value = time),
  })
}
