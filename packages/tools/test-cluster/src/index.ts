/** A live cluster behind HTTP, with its control API. */

export { serveCluster } from './cluster/cluster.ts'
export type { RunningCluster } from './cluster/serve-options.ts'
export { adaptLiveCluster } from './cluster/live-adapter.ts'
export { clusterFields } from './cluster/live-history.ts'
export { createRequestTally, type AffectedRequest, type RequestCounts } from './cluster/request-tally.ts'
export { startScenarioCluster } from './cluster/scenario-cluster.ts'
export { openTokenLog, readTokenLog, wasTokenRefused } from './cluster/token-log.ts'
export { testControl } from './fixture/test-control.ts'
export { findLockHolder } from './cluster/lock-holder.ts'
