/** How long somebody waits for a simulation, in this clone and in the earlier release. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { prepareDrags } from './page.ts'
import { figuresOf, playPairs, timeOf } from './pairs.ts'
import { showProgress } from './result.ts'
import { A_THIRD, type Row, type Section } from './row.ts'
import { EARLIER, runIn, type Version, type Versions } from './versions.ts'

/** Each job logs in, writes and reads. `run` checks every invariant on the history. */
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
`

const COMPARE_REASON = 'The printed rows alone need 21 of its 29 runs, and V8 is still compiling during most of them.'
const DRAG_REASON = 'A request is about nine events, and no function takes more than 5% of their time.'

const timeCommand = ({ project, bin }: Version, ...words: readonly string[]): Promise<number> =>
  timeOf(() => runIn(project, process.execPath, bin, ...words))

export async function measureSimulation({ own, earlier }: Versions, rounds: number, only: string): Promise<Section> {
  const scenario = join(own.project, 'jobs.yaml')
  writeFileSync(scenario, SCENARIO)
  const waits = [
    {
      name: 'compare',
      aim: { target: A_THIRD, reason: COMPARE_REASON },
      prepare: (version: Version) => () => timeCommand(version, 'compare'),
    },
    {
      name: 'a drag in the page',
      aim: { target: A_THIRD, reason: DRAG_REASON },
      prepare: ({ root }: Version) => prepareDrags(root),
    },
    { name: 'run, 5,000 jobs', prepare: (version: Version) => () => timeCommand(version, 'run', scenario) },
  ]
  const rows: Row[] = []
  for (const { name, aim, prepare } of waits.filter((wait) => wait.name.includes(only))) {
    showProgress(name)
    const pairs = await playPairs(rounds, await prepare(own), await prepare(earlier))
    rows.push({ name, unit: 'ms', ...aim, ...figuresOf(pairs) })
  }
  return { title: `Until a simulation ends. Rival: ${EARLIER.name}.`, rows }
}
