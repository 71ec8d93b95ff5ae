/**
 * Connects to a real Vault or OpenBao cluster, and limits the rate of requests to protect the cluster's other clients.
 */

export { discoverCluster, LOOKS, sampleRoles, type Cluster } from './discover.ts'
export {
  createEndpoint,
  describeReply,
  encodePath,
  NOT_SENT,
  type Endpoint,
  type Failure,
  type Reply,
  type Request,
  type Timed,
} from './endpoint.ts'
export {
  awaitLateWrites,
  isUnclearStatus,
  LATE_WRITE_ERROR,
  mayApplyLater,
  type LateWriteCheck,
} from './late-writes.ts'
export {
  CAUTIOUS_RATE,
  describeQuotaStop,
  guardQuotas,
  isQuotaRefusal,
  measureQuotaWait,
  QUOTA_SHARE_KEPT,
  toQuotaStop,
  type QuotaGuard,
  type QuotaStop,
} from './quota.ts'
export { readConnectionSettings, readCredentials, type Credentials, type Environment } from './settings.ts'
export {
  checkCutOff,
  expectReads,
  nameServer,
  OWN_ANSWER,
  readStatus,
  type Product,
  type Server,
  type Status,
  type Target,
} from './status.ts'
