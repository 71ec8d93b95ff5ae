/**
 * `npm run soak`: the rows that take too long for `npm run bench`. A million tokens on one node, and half an hour at
 * full load with tokens that expire.
 */

import { count } from '@fourtwelve/benchmark/measuring/flag-values'
import { forMs, forRequests, runRound } from '@fourtwelve/benchmark/measuring/load'
import { countTokens, create, SERVICE } from '@fourtwelve/benchmark/measuring/requests'
import { median } from '@fourtwelve/benchmark/measuring/result'
import { FLAT, rounded, type Row, type Section } from '@fourtwelve/benchmark/measuring/row'
import { stopProcesses } from '@fourtwelve/benchmark/servers/processes'
import { startCluster } from '../clone-cluster.ts'
import { run } from '../command.ts'
import { printRows, showProgress, writeResult } from '../result.ts'
import { createMemoryProbe } from './memory.ts'

const MIB = 2 ** 20
const STANDBYS = 2
/** The soak test is divided into this many steps. Each token lives for one step. */
const STEPS = 60
const ROUNDS = 9

await run(
  'soak',
  (command) =>
    command
      .description('Takes 35 minutes. Without options, it writes bench/results/soak.json.')
      .option('--tokens <n>', 'tokens on one node', count, 1_000_000)
      .option('--minutes <n>', 'length of the soak; tokens live for as many seconds', count, 30),
  async ({ tokens, minutes }: { tokens: number; minutes: number }, isComplete) => {
    const large = await measureLargeNode(tokens)
    await stopProcesses()
    const samples = await soak(minutes)
    const sections = [large, soakSection(minutes, samples)]
    printRows(sections)
    if (isComplete) writeResult('soak', { sections, samples })
  },
)

async function measureLargeNode(tokens: number): Promise<Section> {
  const hundredth = Math.ceil(tokens / 100)
  const probe = createMemoryProbe()
  const large = await startCluster({ standbys: 0, env: probe.env })
  let slowestMs = 0
  for (let percent = 0; percent < 100; percent += 10) {
    showProgress(`creating ${rounded(tokens)} tokens: ${percent}%`)
    slowestMs = Math.max(slowestMs, (await runRound(large.active, SERVICE, forRequests(10 * hundredth))).maxMs)
  }
  const heapBytes = await probe.measure(large)
  const bytes = large.memoryBytes()
  const small = await startCluster({ standbys: 0 })
  await runRound(small.active, SERVICE, forRequests(4 * hundredth))
  const ratios: number[] = []
  for (let round = 0; round < ROUNDS; round++) {
    const base = await runRound(small.active, SERVICE, forRequests(hundredth))
    ratios.push((await runRound(large.active, SERVICE, forRequests(hundredth))).cpuMicros / base.cpuMicros)
  }
  const rows: readonly Row[] = [
    { name: 'heap', value: heapBytes / MIB, unit: 'MiB' },
    { name: 'memory without mapped files', value: bytes / MIB, unit: 'MiB' },
    {
      name: 'CPU time, ratio to new node',
      value: median(ratios),
      unit: 'times',
      target: FLAT,
      reason: 'Its tables no longer fit the caches of the processor.',
    },
    { name: 'slowest creation', value: slowestMs, unit: 'ms' },
  ]
  return { title: `One node with ${rounded(tokens)} tokens.`, rows }
}

interface Sample {
  readonly perSecond: number
  readonly tokens: number
  readonly heapMib: number
  readonly memoryMib: number
  readonly filesMib: number
}

async function soak(minutes: number): Promise<readonly Sample[]> {
  const probe = createMemoryProbe()
  const cluster = await startCluster({ standbys: STANDBYS, env: probe.env })
  const seconds = (60 * minutes) / STEPS
  const samples: Sample[] = []
  for (let step = 1; step <= STEPS; step++) {
    const { perSecond } = await runRound(cluster.active, create({ ttl: `${seconds}s` }), forMs(1000 * seconds))
    const tokens = await countTokens(cluster.active)
    const heapMib = Math.round((await probe.measure(cluster)) / MIB)
    const [memoryMib, filesMib] = [Math.round(cluster.memoryBytes() / MIB), Math.round(cluster.fileBytes() / MIB)]
    samples.push({ perSecond: Math.round(perSecond), tokens, heapMib, memoryMib, filesMib })
    showProgress(
      `${step}/${STEPS}: ${rounded(perSecond)}/s, ${rounded(tokens)} tokens, memory ${memoryMib} MiB, files ${filesMib} MiB`,
    )
  }
  return samples
}

function soakSection(minutes: number, samples: readonly Sample[]): Section {
  const rowsOf = (name: string, values: readonly number[]): readonly Row[] => [
    { name: `${name}, peak`, value: Math.max(...values), unit: 'MiB' },
    {
      name: `${name}, growth`,
      value: Math.max(...values.slice(STEPS / 2)) / Math.max(...values.slice(0, STEPS / 2)),
      unit: 'times',
      target: FLAT,
      reason: 'A leak, unless the number of tokens grew as much: see `samples` in soak.json.',
    },
  ]
  return {
    title: `${minutes} minutes of full load: ${minutes}s tokens, ${STANDBYS} standbys. Growth: peak of the second half to that of the first.`,
    rows: [
      {
        name: 'service tokens',
        value: median(samples.map(({ perSecond }) => perSecond)),
        unit: 'requests/s',
      },
      {
        name: 'stored to valid tokens',
        value: Math.max(...samples.map(({ tokens, perSecond }) => tokens / (perSecond * minutes))),
        unit: 'times',
        target: FLAT,
        reason: 'Tokens were created faster than expired ones were deleted.',
      },
      ...rowsOf(
        'heap',
        samples.map(({ heapMib }) => heapMib),
      ),
      ...rowsOf(
        'memory',
        samples.map(({ memoryMib }) => memoryMib),
      ),
      ...rowsOf(
        'files',
        samples.map(({ filesMib }) => filesMib),
      ),
    ],
  }
}
