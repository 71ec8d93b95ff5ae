/** How long somebody waits from typing `serve` until every node has answered a request, beside `vault server -dev`. */

import { hasVault, NO_VAULT, startDevVault } from './dev-vault.ts'
import { ask } from './load.ts'
import { figuresOf, playPairs } from './pairs.ts'
import { cleanEnv, firstLine, startProcess, stopProcess } from './processes.ts'
import { VAULT, versionOf } from './real-cluster.ts'
import { LOOKUP } from './requests.ts'
import { showProgress } from './result.ts'
import type { Row, Section } from './row.ts'
import type { Version } from './versions.ts'

const CLUSTERS = [
  { name: 'serve, one node', standbys: 0, target: { ratioAtMost: 1 } },
  { name: 'serve, two standbys', standbys: 2, target: { ratioAtMost: 1.5 } },
] as const
/** A start is short, so it needs more rounds for the same certainty. */
const STARTS_EACH_ROUND = 3

async function timeServe({ bin }: Version, standbys: number): Promise<number> {
  const env = cleanEnv()
  const began = performance.now()
  const flags = `--standbys ${standbys} --port 0 --root-token root --json`.split(' ')
  const child = startProcess(process.execPath, [bin, 'serve', ...flags], 'inherit', env)
  const { addresses } = JSON.parse(await firstLine(child)) as { addresses: Record<string, string> }
  await Promise.all(Object.values(addresses).map((address) => ask({ pid: null, address, token: 'root' }, LOOKUP)))
  const ms = performance.now() - began
  await stopProcess(child)
  return ms
}

async function timeVault(): Promise<number> {
  const { startMs, stop } = await startDevVault()
  await stop()
  return startMs
}

export async function measureStartUp(own: Version, rounds: number): Promise<Section> {
  if (!hasVault()) return { title: `Start-up is not measured. ${NO_VAULT}`, rows: [] }
  const rows: Row[] = []
  for (const { name, standbys, target } of CLUSTERS) {
    showProgress(name)
    const play = (times: number): ReturnType<typeof playPairs> =>
      playPairs(times, () => timeServe(own, standbys), timeVault)
    await play(1)
    rows.push({ name, unit: 'ms', target, ...figuresOf(await play(STARTS_EACH_ROUND * rounds)) })
  }
  return { title: `Until the first response. Rival: ${versionOf(VAULT)} in dev mode.`, rows }
}
