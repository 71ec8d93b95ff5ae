/** Runs a scenario on a real Vault or OpenBao, below a prefix of its own, and removes all that it created. */

export { prepareCleanup, type Cleanup, type LeftRun } from './cleanup.ts'
export { checkScenario } from './plan/check-scenario.ts'
export { prepareRealRun, type PreparedRun, type Progress } from './real-run.ts'
export { connect, type Connection } from './remote/connect.ts'
export { findLoopDelay } from './plan/load.ts'
export type { AgainstResult, CompareRealRun } from './result/against-result.ts'
export { describeRemains } from './result/plan-text.ts'
export { writeResultMarkdown } from './result/result-markdown.ts'
export { createSuite, writeResultText } from './result/result-text.ts'
export { findPrefix } from './sandbox/layout.ts'
export { surveyCluster, writeCleanupCommand } from './survey.ts'
export { createTwin, type Twin, type TwinSource } from './twin.ts'
