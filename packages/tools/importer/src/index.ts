/** Turns audit logs, a server's configuration and a probe's result into a scenario. */

export { importFiles, type Imported } from './import-files.ts'
export { CLIENTS_DEFAULT, CLIENTS_MAX } from './jobs/clients.ts'
export { listHandOvers } from './jobs/hand-overs.ts'
export type { Input } from './read-inputs.ts'
export { toImportJson } from './output/report.ts'
export { describeImport } from './output/screen.ts'
