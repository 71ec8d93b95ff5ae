/** Starts a live cluster for a scenario or a test, on free ports of the loopback interface. */

import type { HistoryRecord } from '@fourtwelve/protocol'
import type { ServeConfig } from '@fourtwelve/scenario'
import { serveCluster } from './cluster.ts'
import type { RunningCluster, ServeOptions } from './serve-options.ts'

/** `onRecords` gets the records of the nodes. By default, the process crashes if a node exits unexpectedly. */
export const startScenarioCluster = (
  served: ServeConfig,
  onRecords: (records: readonly HistoryRecord[]) => void,
  options: Partial<
    Pick<ServeOptions, 'seed' | 'forwardingDelay' | 'data' | 'checkpointEvery' | 'onNodeExit' | 'onWarning'>
  > = {},
): Promise<RunningCluster> =>
  serveCluster({
    served,
    host: '127.0.0.1',
    port: 0,
    controlPort: 0,
    balancer: null,
    tls: null,
    rootToken: null,
    storage: 'nosync',
    data: null,
    auditDirectory: process.cwd(),
    hasDebugHeaders: true,
    keepsHistory: false,
    onRecords,
    onNodeExit: (node, why) => {
      throw new Error(`${node} exited unexpectedly: ${why}`)
    },
    onReset: () => undefined,
    onWarning: () => undefined,
    ...options,
  })
