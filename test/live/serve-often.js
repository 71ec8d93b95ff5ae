// A served cluster whose nodes write checkpoints far more often than usual, so that kills hit them. In JavaScript, so
// that a bare process can start it. Arguments: the folder, the storage mode. Prints what is ready, as `fourtwelve serve
// --json` does.
import { parseServeConfig } from '@fourtwelve/scenario'
import { lockDataDir } from '../../packages/tools/test-cluster/dist/cluster/data-dir.js'
import { toReady } from '../../packages/fourtwelve/dist/cluster/ready-file.js'
import { serveCluster } from '../../packages/tools/test-cluster/dist/cluster/cluster.js'
import { startThreadsFromBundle } from '../kit/setup/use-bundle.js'

startThreadsFromBundle()

const [, , data, storage] = process.argv
// The canary would write while the nodes stop, so that their disks could differ by one entry.
const quiet = 'replication: { replication_canary_write_interval_seconds: 0 }'
const read = parseServeConfig(`{ standbys: 2, lag: 20ms, switches: { failover: quick }, ${quiet} }`, {
  file: 'serve-often',
})
if ('problems' in read) throw new Error(JSON.stringify(read.problems))

const unlock = lockDataDir(data)
const serving = await serveCluster({
  served: read.cluster,
  host: '127.0.0.1',
  port: 0,
  controlPort: 0,
  balancer: null,
  tls: null,
  rootToken: 'root',
  storage,
  data,
  checkpointEvery: 100,
  hasDebugHeaders: true,
  keepsHistory: false,
  onNodeExit: (node, why) => process.stderr.write(`${node} ended by itself: ${why}\n`),
  onReset: () => undefined,
  onWarning: (warning) => process.stderr.write(`${warning}\n`),
})
process.stdout.write(`${JSON.stringify(toReady(serving, null))}\n`)
process.once('SIGTERM', () => void serving.stop().then(unlock))
