/** Imports the files of a case, and prints everything that the case expects. */

import { compareMitigations, isCovered, judge, parseMitigation, totalsOf } from '@fourtwelve/comparison'
import { describeImport, importFiles, toImportJson, type Imported } from '@fourtwelve/importer'
import { parseScenario } from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { PLAIN, UserError } from '@fourtwelve/text'
import { parse } from 'yaml'
import { toJsonLine, writeLogs, writeProbe } from './case-files.ts'

/** This line ends the input of a case, and begins its expected result. */
export const DIVIDER = '======== expected ========\n'

interface Options {
  readonly clients?: number
  readonly dialect?: 'vault' | 'openbao'
  /** Each file of the log, as the list of its nodes. */
  readonly logs?: readonly (readonly number[])[]
  /** A template for each line of the log, with `$entry`, `$node` and `$time`. `$time` moves the time out of the entry. */
  readonly export?: string
  readonly show?: readonly ('verbose' | 'json' | 'comments')[]
  readonly compare?: readonly string[]
}

function writeFiles(sections: ReadonlyMap<string, string>, options: Options): readonly (readonly [string, string])[] {
  const { logs: groups = [[0], [1], [2]], export: template = '$entry' } = options
  const writeLine = ({ time, ...entry }: { time?: string }, node: number): string =>
    template
      .replace('$node', `n${node}`)
      .replace('$time', time ?? '')
      .replace('$seconds', time?.replace(/\.\d+/, '') ?? '')
      .replace('$entry', () => toJsonLine(/\$time|\$seconds/.test(template) ? entry : { time, ...entry }))
  return [...sections].flatMap(([name, text]): (readonly [string, string])[] => {
    if (name === 'options') return []
    if (name !== 'log') return [name === 'probe' ? ['lag.json', writeProbe(text)] : [name, text]]
    const logs = writeLogs(text)
    return groups.map((nodes) => [
      `n${nodes.join('')}.log`,
      nodes.flatMap((node) => logs[node].map((entry) => `${writeLine(entry, node)}\n`)).join(''),
    ])
  })
}

/** Says for each request after a change whether a simulation covers it, and gives the verdict of each mitigation. */
async function judgeScenario({ text }: Imported, names: readonly string[]): Promise<readonly string[]> {
  const parsed = parseScenario(text, { file: 'mine.yaml', set: [['duration', '1m']] })
  if ('problems' in parsed) return []
  const { scenario } = parsed
  const rows = [...(scenario.lagErrors ?? []).filter(({ isSilent }) => isSilent), ...(scenario.unsimulatedReads ?? [])]
  const mitigations = names.map((name) => parseMitigation(name))
  const { results } =
    names.length === 0
      ? { results: [] }
      : await compareMitigations(scenario, {
          mitigations,
          runs: 1,
          run: async (one) => totalsOf(runWorkload(one), one),
        })
  return [
    ...rows.map(
      (row) => `${isCovered(row, scenario) ? 'covered' : 'open'}: ${row.client} ${row.request} after ${row.after}`,
    ),
    ...results.map((result) => `${result.mitigation.name} is ${judge(result, scenario)}`),
  ]
}

/** Leaves out the comments outside the clients, which are nearly the same in every scenario, and shortens keys. */
const abridge = (scenario: string): string =>
  scenario.replaceAll(/^(?:#.*)?\n/gm, '').replaceAll(/([\w+/]{20})[\w+/=\\]{60,}/g, '$1...')

/** Prints a line for each field, for each client, and for each field of `log`. */
const listFields = (json: object, prefix = ''): string =>
  Object.entries(json)
    .map(([key, value]) =>
      value && (key === 'log' || key === 'clients')
        ? listFields(value, `${key}.`)
        : `${prefix}${key}: ${JSON.stringify(value)}\n`,
    )
    .join('')

export async function runCase(input: string): Promise<string> {
  const [, ...parts] = input.split(/^-- (.+) --\n/m)
  const sections = new Map(parts.flatMap((part, at) => (at % 2 === 0 ? [[part, parts[at + 1]] as const] : [])))
  const options: Options = parse(sections.get('options') ?? '{}')
  const { show = [], compare = [] } = options
  const inputs = writeFiles(sections, options).map(([name, text]) => ({ name, chunks: [Buffer.from(text)] }))
  const imported = await importFiles(inputs, options.clients, options.dialect).catch((error: unknown) => {
    if (error instanceof UserError) return error
    throw error
  })
  if (imported instanceof UserError) return `-- error --\n${imported.message}\n`
  const { scenario: _, warnings: __, ...json } = toImportJson(imported, 'mine.yaml')
  const printed = {
    screen: describeImport(imported, { output: 'mine.yaml', isVerbose: show.includes('verbose') }, PLAIN),
    scenario: show.includes('comments') ? imported.text : abridge(imported.text),
    json: show.includes('json') ? listFields(json) : '',
    compare: (await judgeScenario(imported, compare)).join('\n'),
  }
  return Object.entries(printed)
    .flatMap(([name, text]) => (text === '' ? [] : `-- ${name} --\n${text.trimEnd()}\n`))
    .join('')
}
