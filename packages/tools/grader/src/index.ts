/** Runs a client of Vault through trials, and judges it by its exit code, its requests and their effects. */

export { withNodePorts } from './gateway/node-ports.ts'
export { createSimulatedStage } from './gateway/simulated-stage.ts'
export type { Stage } from './gateway/stage.ts'
export { gradeClient, type GradeOptions } from './grade-client.ts'
export { withRealStage } from './real-server/real-stage.ts'
export { inspectProgram, type ServerProgram } from './real-server/server-program.ts'
export { IDLE_SETUP_WARNING, runSetup, type Setup } from './setup-command.ts'
export type { Grades } from './summarize.ts'
export { disableWriteWait } from './gateway/write-wait.ts'
