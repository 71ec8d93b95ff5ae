/** Compares how long common commands take in this repository and in an earlier release, as a check before a release. */

import { figuresOf, type Row, type Section } from '@fourtwelve/benchmark/measuring/row'
import { takeTurns } from '@fourtwelve/benchmark/measuring/turns'
import { newFolder } from '@fourtwelve/benchmark/servers/processes'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { measureManyTokens } from './many-tokens.ts'
import { showProgress } from '../result.ts'
import { TOKEN_DECODE } from './start-up.ts'
import { installEarlier, installOwn, timeNode, type Version } from './versions.ts'

/**
 * A large scenario for timing `run`, including its check of every invariant. Each of the 5,000 jobs logs in, writes and
 * reads.
 */
const SCENARIO = `
question: How long does a large run take?
topology: { standbys: 3 }
lag: 20ms
duration: 50s
given:
  policies: { ci: 'path "secret/*" { capabilities = ["create", "read", "update"] }' }
  users: { ci: { password: pw, token_policies: [ci] } }
clients:
  - name: job
    arrival: { rate: 100/s }
    routing: random
    flow:
      - { post: auth/userpass/login/ci, token: none, body: { password: pw }, save: { tok: auth.client_token } }
      - { post: secret/data/build, token: tok, body: { data: { v: 1 } } }
      - { get: secret/data/build, token: tok }
expect: { thresholds: { failed_jobs: ['rate<0.5'], old_value_jobs: ['rate<0.5'] } }
`
const SEEDS = 100

interface Wait {
  readonly name: string
  readonly words: readonly string[]
  /**
   * How often the command runs in each round. The default is 1, but a short command needs more runs for a stable
   * result.
   */
  readonly runsEachRound?: number
  /**
   * The number of seeds that the command runs. If it is set, the result is reported in seeds per second instead of
   * milliseconds.
   */
  readonly seeds?: number
}

const listWaits = (scenario: string): readonly Wait[] => [
  { name: 'explain', words: ['explain', 'required index state not present'], runsEachRound: 2 },
  { name: 'token decode', words: TOKEN_DECODE, runsEachRound: 2 },
  { name: '--help', words: ['--help'], runsEachRound: 2 },
  { name: 'compare', words: ['compare'] },
  { name: 'run, 5,000 jobs', words: ['run', scenario] },
  { name: 'fuzz, seeds a second', words: ['fuzz', '--seeds', `1..${SEEDS}`], seeds: SEEDS },
]

async function measureWait(versions: readonly Version[], wait: Wait, rounds: number): Promise<Row> {
  const { name, words, runsEachRound = 1, seeds } = wait
  showProgress(name)
  const measure = (version: Version): number => {
    const ms = timeNode(version, [version.bin, ...words])
    return seeds === undefined ? ms : (1000 * seeds) / ms
  }
  // Run each version once without using the result, because the first run writes the caches.
  versions.forEach(measure)
  const figures = figuresOf(...(await takeTurns(runsEachRound * rounds, versions, measure)))
  return { name, unit: seeds === undefined ? 'ms' : 'seeds/s', ...figures }
}

interface CheckOptions {
  readonly rounds: number
  readonly tokens: number
  /** Selects the measurements whose name contains this text. The measurement with many tokens is named `tokens`. */
  readonly only: string
}

export async function checkRelease(revision: string, { rounds, tokens, only }: CheckOptions): Promise<Section[]> {
  const scenario = join(newFolder(), 'jobs.yaml')
  writeFileSync(scenario, SCENARIO)
  const earlier = installEarlier(revision)
  const versions = [installOwn(), earlier]
  const rows: Row[] = []
  for (const wait of listWaits(scenario).filter(({ name }) => name.includes(only)))
    rows.push(await measureWait(versions, wait, rounds))
  return [
    ...(rows.length > 0 ? [{ title: `Installed commands, warm. Rival: ${earlier.name}.`, rows }] : []),
    ...('tokens'.includes(only) ? [await measureManyTokens(versions, tokens, rounds)] : []),
  ]
}
