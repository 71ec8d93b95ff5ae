/**
 * Records workloads on one real OpenBao cluster with a delayed standby. A recording is a folder with the files that a
 * user would import, and with `truth.json`, which has the workload and the wrong results that its program counted.
 */

import { probeCluster, type ProbeResult } from '@fourtwelve/probe'
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'
import { ask, BAO, startRealCluster, type RealCluster } from '../../../kit/real-servers.ts'
import { eventually, until } from '../../../kit/waiting.ts'
import { pauseDuring } from './pauses.ts'
import { DELAYED_NODE, Program } from './program.ts'
import type { Workload } from './workloads.ts'

/** The path is relative, because a standby serves no reads if its audit device differs from the active node's. */
const AUDIT_DEVICE = 'audit "file" "all" {\n  options {\n    file_path = "audit.log"\n  }\n}\n'
const DELAY_MS = 200
/** A long pause lasts this many times the worst probed lag, so it stays far above the lag on a busy machine. */
const LONG_PAUSE_FACTOR = 4
/** More programs at once would raise the lag above what the probe has measured. */
const PROGRAMS_AT_ONCE_MAX = 20

/** Returns a name of letters, because `import` takes a path segment with digits for the name of one job. */
const nameProgram = (at: number): string => `app-${String(at).replaceAll(/\d/g, (digit) => 'klmnopqrst'[digit])}-kv`

async function mountKv({ active }: RealCluster, name: string): Promise<void> {
  await ask(active, 'POST', `sys/mounts/${name}`, { type: 'kv-v2' })
  // A new mount refuses requests until it has upgraded its storage.
  await eventually(() => ask(active, 'GET', `${name}/config`))
}

async function waitForStandbys({ active, nodes }: RealCluster): Promise<void> {
  const { raft_committed_index: index } = await ask(active, 'GET', 'sys/leader')
  for (const node of nodes.slice(1))
    await until(async () => (await ask(node, 'GET', 'sys/leader')).raft_applied_index >= index, { interval: DELAY_MS })
}

async function measureLag({ addresses, active }: RealCluster): Promise<ProbeResult> {
  const result = await probeCluster({
    addresses,
    env: { VAULT_TOKEN: active.token },
    durationMs: 4_000,
    rate: 50,
    write: 'canary/data/lag',
    signal: new AbortController().signal,
    onPlan() {},
    onProgress() {},
  })
  if (result?.standbys.every(({ lag_ms }) => lag_ms !== null) === true) return result
  throw new Error(`the probe has not measured both standbys: ${result?.summary}`)
}

/** Writes the recording of each workload into the folder that is its key. */
export async function recordWorkloads(workloads: ReadonlyMap<string, Workload>): Promise<void> {
  await using cluster = await startRealCluster(BAO, { delayable: true, hcl: () => AUDIT_DEVICE })
  const logs = cluster.nodes.map(({ folder }) => join(folder, 'audit.log'))
  const programs = Array.from(workloads.values(), (workload, at) => new Program(nameProgram(at), workload, cluster))
  for (const name of ['canary', ...programs.map((program) => program.name)]) await mountKv(cluster, name)
  // OpenBao enables one auth method at a time, and cancels a request that has waited too long for its turn.
  for (const program of programs) await program.prepare()
  await waitForStandbys(cluster)
  cluster.node(DELAYED_NODE).delay(DELAY_MS)
  const probe = await eventually(() => measureLag(cluster))
  const worstLag = Math.max(...probe.standbys.map(({ lag_ms, margin_ms }) => lag_ms.max + margin_ms))
  const outlastLag = () => waitForStandbys(cluster).then(() => sleep(LONG_PAUSE_FACTOR * worstLag))

  const starts = logs.map((log) => statSync(log).size)
  const runWith = async (active: Workload['active']) => {
    const queue = programs.filter(({ workload }) => workload.active === active).values()
    const runQueued = async () => {
      for (const program of queue) await program.run(outlastLag)
    }
    await Promise.all(Array.from({ length: PROGRAMS_AT_ONCE_MAX }, runQueued))
  }
  await runWith('steady')
  await pauseDuring(cluster.active.pid, () => runWith('pausing'))
  const entries = logs.map((log, node) => readFileSync(log).subarray(starts[node]).toString().split(/^/m))

  for (const [at, folder] of [...workloads.keys()].entries()) {
    const { name, workload, wrong } = programs[at]
    await programs[at].countLostChanges()
    mkdirSync(folder, { recursive: true })
    for (const [node, lines] of entries.entries())
      writeFileSync(join(folder, `n${node}.log.gz`), gzipSync(lines.filter((line) => line.includes(name)).join('')))
    writeFileSync(join(folder, 'lag.json'), `${JSON.stringify(probe)}\n`)
    writeFileSync(join(folder, 'truth.json'), `${JSON.stringify({ workload, wrong })}\n`)
  }
}
