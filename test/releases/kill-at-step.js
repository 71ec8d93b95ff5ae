// Migrates a data directory, promotes its cluster or restores a foreign snapshot, and kills this process just before
// its nth change of a file. It exits with 0 if there are fewer changes.
// Arguments: `migrate`, `promote` or `restore`, the directory, n, and for `restore` the snapshot.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { startThreadsFromBundle } from '../kit/setup/use-bundle.js'

const [work, dataDir, step, snapshot] = process.argv.slice(2)

function killAtStep() {
  let left = Number(step)
  // The mode of a disk is set when it is opened, so some kills fall between the disks.
  for (const name of ['renameSync', 'rmSync', 'chmodSync']) {
    const real = fs[name]
    fs[name] = (path, ...rest) => {
      const isChange = name === 'chmodSync' ? /staged.*mdb$/.test(path) : fs.existsSync(path)
      if (isChange && --left === 0) process.kill(process.pid, 'SIGKILL')
      return real(path, ...rest)
    }
  }
  syncBuiltinESMExports()
}

if (work === 'migrate') {
  const { openClusterDir } = await import('../../packages/runtimes/live/dist/setup/open-cluster-dir.js')
  killAtStep()
  await openClusterDir(dataDir, ['n0', 'n1', 'n2'], 1)
} else {
  const { startCluster } = await import('../../packages/fourtwelve/dist/index.js')
  startThreadsFromBundle()
  const cluster = await startCluster({ dataDir, standbys: 2, switches: { failover: 'quick' } })
  killAtStep()
  if (work === 'promote') await cluster.promote()
  else {
    const request = {
      method: 'POST',
      headers: { 'X-Vault-Token': 'root' },
      body: new Blob([fs.readFileSync(snapshot)]),
    }
    const response = await fetch(`${cluster.url}/v1/sys/storage/raft/snapshot-force`, request)
    if (response.status !== 204) throw new Error(`the restore returned ${response.status}: ${await response.text()}`)
  }
  await cluster.stop()
}
