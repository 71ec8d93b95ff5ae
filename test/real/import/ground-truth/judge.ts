/** Imports and compares a recording, and checks the verdict against what its program counted. */

import { compareMitigations, isBaseline, judge, parseMitigation, thinSample, totalsOf } from '@fourtwelve/comparison'
import { describeImport, importFiles } from '@fourtwelve/importer'
import { sumBy } from '@fourtwelve/protocol'
import { comparisonText } from '@fourtwelve/report'
import { parseScenario } from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { PLAIN } from '@fourtwelve/text'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'

const LOGS = ['n0.log.gz', 'n1.log.gz', 'n2.log.gz']

export type EditLogs = (logs: readonly string[]) => readonly string[]

export const parseLog = (log: string) =>
  log
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line))

export const formatLog = (entries: readonly object[]): string =>
  entries.map((entry) => `${JSON.stringify(entry)}\n`).join('')

export const isRefusal = ({ type, error }): boolean =>
  type === 'response' && error !== undefined && !error.includes('readonly')

/** Merges the logs by time into one file, which does not show the node of an entry. */
export const mergeLogs: EditLogs = (logs) => [
  formatLog(logs.flatMap(parseLog).toSorted((a, b) => Date.parse(a.time) - Date.parse(b.time))),
]

export async function judgeRecording(folder: string, edit: EditLogs = (logs) => logs) {
  const recorded = LOGS.map((name) => gunzipSync(readFileSync(join(folder, name))).toString())
  const imported = await importFiles([
    ...edit(recorded).map((log, node) => ({ name: `n${node}.log`, chunks: [Buffer.from(log)] })),
    { name: 'lag.json', chunks: [readFileSync(join(folder, 'lag.json'))] },
  ])
  const parsed = parseScenario(imported.text, { file: 'mine.yaml' })
  if ('problems' in parsed) throw new Error(`${folder} gives an invalid scenario: ${JSON.stringify(parsed.problems)}`)
  const scenario = thinSample(parsed.scenario)
  const comparison = await compareMitigations(scenario, {
    mitigations: ['none', 'active-only'].map((name) => parseMitigation(name)),
    runs: 1,
    run: async (one) => totalsOf(runWorkload(one), one),
  })
  const setup = { scenario, workload: 'mine.yaml', runtime: 'simulation', acrossClusters: null, command: '' } as const
  const screens = [
    describeImport(imported, { output: 'mine.yaml', isVerbose: false }, PLAIN),
    comparisonText({ ...comparison, ...setup }, PLAIN, { rows: 'named', isVerbose: false }),
  ]
  const printed = screens.join(' ').replaceAll(/\s+/g, ' ')
  const today = comparison.results.find(({ mitigation }) => isBaseline(mitigation))
  const verdict = judge(today, scenario)
  const keepsSetup = comparison.recommendation?.best === today
  const { workload, wrong } = JSON.parse(readFileSync(join(folder, 'truth.json'), 'utf8'))
  const isHarmed = wrong.errors + wrong.silent > 0
  // An unharmed workload with short pauses may only have been lucky, so any verdict is acceptable for it.
  const isHealthy = !isHarmed && workload.pause === 'long'
  // If no response has data or an error, a 404 looks like a success in a log that excludes the data of responses.
  const hidesErrors = recorded.flatMap(parseLog).every((entry) => entry.response?.data == null && !isRefusal(entry))
  const suspected = hidesErrors
    ? Math.min(
        wrong.errors,
        sumBy(imported.silent, ({ silent }) => silent),
      )
    : 0
  return {
    folder,
    workload,
    wrong,
    printed,
    verdict,
    lagErrors: (imported.lagCount?.certain ?? 0) + (imported.lagCount?.likely ?? 0) + suspected,
    activeRefusals: parseLog(recorded[0]).filter(isRefusal).length,
    isHarmed,
    isFalselySafe: isHarmed && (verdict === 'safe' || keepsSetup || /show no harm|no harm seen/i.test(printed)),
    isHealthy,
    isFalseAlarm: isHealthy && !keepsSetup,
  }
}

export type Judged = Awaited<ReturnType<typeof judgeRecording>>
