/** The command line and its parts as functions, for the tests of this repository. */

export { EXIT, type ExitCode } from './terminal/exit-codes.ts'
export { loadScenario } from './inputs/load-scenario.ts'
export { main } from './main.ts'
export type { Io, Machine } from './terminal/io.ts'
export { registerLines } from '@fourtwelve/files/history'
export { expectedFile } from './commands/run/expected-file.ts'
export { realCryptoFor } from './runners/scenario-crypto.ts'
export { simulateScenario } from './runners/simulate-scenario.ts'
