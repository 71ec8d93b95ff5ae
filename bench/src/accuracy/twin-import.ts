/**
 * Measures, for `bench:twin`, how well an imported scenario predicts a real cluster. It runs real jobs, and then the
 * commands `probe`, `import` and `compare`, as a user would. Invariant: the prediction uses only the audit log and the
 * probe's file, and nothing that the jobs have counted.
 */

import { cleanEnv, newFolder } from '@fourtwelve/benchmark/servers/processes'
import { BAO, startRealCluster } from '@fourtwelve/benchmark/servers/raft-cluster'
import { sum } from '@fourtwelve/protocol'
import { execFile } from 'node:child_process'
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { BIN } from '../clone-cluster.ts'
import { showProgress } from '../result.ts'
import type { ImportedRow } from './twin-table.ts'
import { sendTraffic, prepareRoles, TRAFFIC, type Counted, type Traffic } from './twin-traffic.ts'

/**
 * The jobs per second and the duration in seconds for each type of job. With the resulting 500 jobs, a measured share
 * has a 95% margin of error of at most 4.4 percentage points.
 */
const LOAD = { rate: 10, seconds: 50 }
const RUNS = 3
/**
 * The probe's `--rate`, in requests per second. The default rate is too low to measure the short lag of a healthy
 * cluster, and the probe recommends this value in that case.
 */
const PROBE_RATE = '50'

interface ImportJson {
  readonly clients: readonly {
    readonly name: string
    readonly role: string
    readonly observed: { readonly old_reads: number; readonly missing_reads: number } | null
  }[]
}

interface CompareJson {
  readonly rows: readonly {
    readonly by_client: readonly { readonly name: string; readonly jobs: number; readonly wrong_share: number }[]
  }[]
}

async function runCommand(cwd: string, ...words: readonly string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, [BIN, ...words], { cwd, env: cleanEnv() })).stdout
}

interface Sample {
  /** The folder that contains the sample's audit log and the probe's file. */
  readonly folder: string
  readonly counts: readonly (readonly [Traffic, Counted])[]
}

async function recordSamples(parent: string): Promise<readonly Sample[]> {
  const log = join(newFolder(), 'audit.log')
  const hcl = `audit "file" "all" {\n  options {\n    file_path = "${log}"\n  }\n}\n`
  showProgress('starting a cluster with an audit device')
  const cluster = await startRealCluster(BAO, { hcl: () => hcl })
  const { addresses } = cluster
  const tokens = await prepareRoles(cluster)
  const samples: Sample[] = []
  for (const [at, kinds] of TRAFFIC.entries()) {
    showProgress(`running: ${kinds.map(({ title }) => title).join('; ')}`)
    const folder = join(parent, `sample-${at + 1}`)
    mkdirSync(folder, { recursive: true })
    const start = statSync(log).size
    const [counts] = await Promise.all([
      Promise.all(kinds.map(async (kind) => [kind, await sendTraffic(kind, { ...LOAD, addresses, tokens })] as const)),
      runCommand(
        folder,
        'probe',
        ...addresses,
        '--duration',
        `${LOAD.seconds - 1}s`,
        '--rate',
        PROBE_RATE,
        '--save',
        'lag.json',
      ),
    ])
    writeFileSync(join(folder, 'audit.log'), readFileSync(log).subarray(start))
    writeFileSync(join(folder, 'counted.json'), JSON.stringify(counts))
    samples.push({ folder, counts })
  }
  await cluster.stop()
  return samples
}

async function predict({ folder, counts }: Sample): Promise<readonly ImportedRow[]> {
  const files = ['audit.log', 'lag.json', '--output', 'mine.yaml', '--force']
  const { clients } = JSON.parse(await runCommand(folder, 'import', ...files, '--json')) as ImportJson
  const flags = ['--only', 'none', '--runs', String(RUNS), '--json']
  const { rows } = JSON.parse(await runCommand(folder, 'compare', 'mine.yaml', ...flags)) as CompareJson
  return counts.map(([{ title, roles }, measured]) => {
    const own = clients.filter(({ role }) => role === roles[0])
    const shares = rows[0]?.by_client.filter(({ name }) => own.some((client) => client.name === name)) ?? []
    const jobs = sum(shares.map((client) => client.jobs))
    if (jobs === 0) throw new Error(`compare simulated no job of the role ${roles[0]}`)
    return {
      title,
      measured,
      predicted: { jobs, wrong: Math.round(sum(shares.map((client) => client.jobs * client.wrong_share))) },
      logged: sum(own.map(({ observed }) => (observed?.old_reads ?? 0) + (observed?.missing_reads ?? 0))),
    }
  })
}

/**
 * Runs jobs on a real OpenBao cluster, imports its audit log, and returns the measured and the predicted number of
 * stale jobs for each type of job. If `folder` is given, the files of each sample are kept there.
 */
export async function measureImported(folder: string = newFolder()): Promise<readonly ImportedRow[]> {
  const rows: ImportedRow[] = []
  // Record all samples before simulating any, because a simulation running next to the real cluster would increase its
  // lag.
  for (const sample of await recordSamples(folder)) {
    showProgress('importing and comparing')
    rows.push(...(await predict(sample)))
  }
  return rows
}
