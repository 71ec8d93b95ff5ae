/**
 * Exports the latency and forwarding benchmark. The other benchmarks import the files in `measuring/` and `servers/`
 * directly.
 */

export { formatCapacity } from './forwarding/capacity-text.ts'
export { drawChart } from './forwarding/chart.ts'
export {
  describeOver,
  drawFileJobs,
  explainInvalidFile,
  listFileTables,
  summarizeFileJobs,
  type FileJobs,
  type FileRow,
} from './forwarding/file-jobs.ts'
export {
  formatRowsAsCsv,
  listFileRows,
  listFixedRows,
  outlineFileRows,
  outlineFixedRows,
  type JsonRow,
} from './forwarding/json-rows.ts'
export {
  chooseTables,
  listUsedFlags,
  measureForwarding,
  TABLE_NAMES,
  type ForwardingOptions,
} from './forwarding/measure.ts'
export type { Host } from './forwarding/host.ts'
export { findThread } from './forwarding/node-threads.ts'
export {
  addForwardingOptions,
  chooseMainLag,
  DEFAULT_LAGS_MS,
  DEFAULT_ROUNDS,
  type FirstReadOptions,
} from './forwarding/options.ts'
export { DEFAULT_JOBS, listPaces, type Pace } from './forwarding/paces.ts'
export {
  DISTANT_CLIENT_MS,
  type FirstRead,
  type Forwarding,
  type JobFigures,
  type LiveFigures,
} from './forwarding/result.ts'
export { FIRST_READ_ROWS } from './forwarding/row-names.ts'
export { findMeasuredRow, MEASURED_COLUMNS, tabulateRetryOrForward } from './forwarding/retry-or-forward.ts'
export { summarizeForwarding } from './forwarding/summary.ts'
export { formatOneRequest, formatTables, formatTokenTypes, listFixedTables } from './forwarding/tables.ts'
export { explainInvalid } from './forwarding/validity.ts'
export { listMissingRivals } from './servers/dev-vault.ts'
