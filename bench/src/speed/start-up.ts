/** The size of the installed package, and how long somebody waits for its commands, without a cache and with one. */

import { sendOne } from '@fourtwelve/benchmark/measuring/load'
import { LOOKUP } from '@fourtwelve/benchmark/measuring/requests'
import { figuresOf, type Row, type Section, type Target } from '@fourtwelve/benchmark/measuring/row'
import { hasVault, NO_VAULT, startDevVault } from '@fourtwelve/benchmark/servers/dev-vault'
import { firstLine, startProcess, stopProcess } from '@fourtwelve/benchmark/servers/processes'
import { VAULT, versionOf } from '@fourtwelve/benchmark/servers/raft-cluster'
import { sumBy } from '@fourtwelve/protocol'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { measurePropertyTests } from './property-test.ts'
import { showProgress } from '../result.ts'
import { timeNode, type Version } from './versions.ts'

const CLUSTERS = [
  { name: 'serve, one node', standbys: 0, target: { ratioAtMost: 1 } },
  { name: 'serve, two standbys', standbys: 2, target: { ratioAtMost: 1.5 } },
] as const
/** A start is short, so it needs more rounds for the same certainty. */
const STARTS_EACH_ROUND = 2

export const TOKEN_DECODE: readonly string[] = ['token', 'decode', 'hvs.ABCDEFGHIJKLMNOPQRSTUVWX']
const START_CLUSTER = "await (await (await import('fourtwelve')).startCluster()).stop()"

async function timeServe({ bin, env }: Version, standbys: number): Promise<number> {
  const began = performance.now()
  const flags = `--standbys ${standbys} --port 0 --root-token root --json`.split(' ')
  const child = startProcess(process.execPath, [bin, 'serve', ...flags], 'inherit', env)
  const { addresses } = JSON.parse(await firstLine(child)) as { addresses: Record<string, string> }
  await Promise.all(Object.values(addresses).map((address) => sendOne({ pid: null, address, token: 'root' }, LOOKUP)))
  const ms = performance.now() - began
  await stopProcess(child)
  return ms
}

async function timeVault(): Promise<number> {
  const { startMs, stop } = await startDevVault()
  await stop()
  return startMs
}

interface Wait {
  readonly name: string
  readonly time: () => number | Promise<number>
  readonly timeRival?: () => Promise<number>
  /** The target for the warm start. The cold start has none. */
  readonly target?: Target
}

/** In each round, the cold start writes the cache that the warm one reads. */
async function measureWait(own: Version, { name, time, timeRival, target }: Wait, rounds: number): Promise<Row[]> {
  showProgress(name)
  const cold: number[] = []
  const warm: number[] = []
  const rival: number[] = []
  for (let round = 0; round < rounds; round++) {
    own.forgetCaches()
    cold.push(await time())
    warm.push(await time())
    if (timeRival !== undefined) rival.push(await timeRival())
  }
  return [
    { name: `${name}, cold`, unit: 'ms', ...figuresOf(cold, rival) },
    { name: `${name}, warm`, unit: 'ms', ...figuresOf(warm, rival), ...(target && { target }) },
  ]
}

function measureSize({ project, file }: Version): Section {
  const files = readdirSync(join(project, 'node_modules'), { withFileTypes: true, recursive: true })
  const bytes = sumBy(files, (one) => (one.isFile() ? statSync(join(one.parentPath, one.name)).size : 0))
  const rows: readonly Row[] = [
    { name: 'packed', unit: 'MB', value: statSync(file).size / 1e6 },
    { name: 'installed, with dependencies', unit: 'MB', value: bytes / 1e6 },
  ]
  return { title: 'Size of the package.', rows }
}

export async function measureStartUp(own: Version, rounds: number): Promise<readonly Section[]> {
  const size = measureSize(own)
  const serving: Row[] = []
  for (const { name, standbys, target } of CLUSTERS) {
    const wait = { name, time: () => timeServe(own, standbys), ...(hasVault() && { timeRival: timeVault, target }) }
    serving.push(...(await measureWait(own, wait, STARTS_EACH_ROUND * rounds)))
  }
  const commands = {
    'token decode': [own.bin, ...TOKEN_DECODE],
    'run, the first scenario': [own.bin, 'run', 'scenarios/01*.yaml'],
    compare: [own.bin, 'compare'],
    'compare --lag 300ms..3s': [own.bin, 'compare', '--lag', '300ms..3s'],
    'startCluster and stop': ['--input-type=module', '-e', START_CLUSTER],
  }
  const ending: Row[] = []
  for (const [name, words] of Object.entries(commands))
    ending.push(...(await measureWait(own, { name, time: () => timeNode(own, words) }, rounds)))
  const rival = hasVault() ? `Rival: ${versionOf(VAULT)} in dev mode.` : NO_VAULT
  return [
    { title: `Until every node has answered. ${rival}`, rows: serving },
    { title: 'Until the process ends.', rows: ending },
    ...measurePropertyTests(own, rounds),
    size,
  ]
}
