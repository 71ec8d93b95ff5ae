/**
 * A cluster of worker threads on LMDB, with real cryptography. The entry of a thread uses `@fourtwelve/live/node-host`
 * instead.
 */

export { DataDirError } from './setup/cluster-dir.ts'
export { startLiveCluster } from './live-cluster.ts'
export type { ClusterCopy, LiveCluster } from './live-operations.ts'
export { NotReplacedError, type Replacement } from './replacement-errors.ts'
export { CLUSTER_FAULTS, type ClusterFaultName, type NodeFault } from './node/node-faults.ts'
export type { LagNote } from './node/lag-notes.ts'
export type { LiveStatus, NodeCommand } from './node/node-commands.ts'
export type { StorageMode } from './storage/node-storage.ts'
export type { NodeThreadData } from './threads/node-thread.ts'
export type { DiskOrder } from './threads/write-disks.ts'
export { createRealCrypto, generateKeys, type ClusterKeys } from './machine/real-crypto.ts'
export { CANARY_KEY } from '@fourtwelve/vault-node'
