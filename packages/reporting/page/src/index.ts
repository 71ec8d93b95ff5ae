/** The HTML pages: the playground, the reports and the live console. Each page is a single file. */

export { renderPage, APP_MARK, DATA_MARK } from './render-page.tsx'
export type { PageData } from './page-data.ts'
export type { ConsoleData } from './console/store.ts'
export { createRecorder } from './recording/recorder.ts'
export { isSameJob, type Recording, type JobName } from './recording/recording.ts'
export { writePageAdvice } from './simulator/advise.ts'
export { findCause, findCauseOfSimilarRun } from './simulator/find-cause.ts'
export { simulate } from './simulator/simulate.ts'
export { encodeScenario } from './playground/scenario-link.ts'
export { ANSWERS, listAnswers } from './simulator/answers.ts'
export { computePlayground } from './playground/compute.ts'
export {
  drawJob,
  lacksProblem,
  RUNS_SEARCHED_MAX,
  ticksOf,
  type ComparedAgain,
  type ComparedRow,
  type ComparisonData,
  type PointRun,
} from './report/comparison-data.ts'
export { withOperations, type RunData } from './report/run-data.ts'
export { zoneKindsOf } from './simulator/zone-kinds.ts'
export type { ProbeData } from './probe/probe-data.ts'
export type { PlaygroundData } from './playground/store.ts'
export { createScale } from './lag/lag-scale.ts'
export { getHandleLag } from './lag/handle-lag.ts'
export { formatSeconds } from './playground/url-state.ts'
export { listWorstJobs, SEVERITY } from './recording/worst-job.ts'
export { countWrong } from './frame/fates.ts'
