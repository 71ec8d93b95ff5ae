/**
 * Tables and lists in the documentation that are generated from the source, so that they cannot be out of date.
 * Each stands between `<!-- generated: NAME -->` and `<!-- end -->`.
 */

import { INVARIANTS } from '@fourtwelve/checker'
import { CLIENT_PRESETS } from '@fourtwelve/client'
import {
  DISTRIBUTIONS,
  FAULT_NAMES,
  faultSpec,
  isTargetOptional,
  positionalKeys,
  type DistributionParameter,
  type FaultName,
} from '@fourtwelve/cluster'
import { SERVICE_TIMES } from '@fourtwelve/comparison'
import { formatDuration, SWITCHES, type JsonValue } from '@fourtwelve/protocol'
import { wrapLines } from '@fourtwelve/report/text'
import { METRICS, scenarioJsonSchema } from '@fourtwelve/scenario'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readResult } from '../bench/dist/result.js'
import { cellsOf, tableText, type Section } from '../bench/dist/row.js'
import { parse } from 'yaml'
import { API_PATHS } from './api-paths.ts'
import { CODE_BLOCKS } from './lines/code-blocks.ts'

const ROOT = new URL('..', import.meta.url).pathname
const REWRITE = 'npx vitest run test/documentation.test.ts -u'

const COLUMNS = 120

type Table = readonly (readonly string[])[]

const distributionRows = Object.entries(DISTRIBUTIONS).map(([name, { parameters, help }]) => [
  code(name),
  Object.entries<DistributionParameter>(parameters).map(parameterText).join(', '),
  help,
])

function parameterText([name, parameter]: readonly [string, DistributionParameter]): string {
  if (parameter.kind === 'trace') return '`file`, `column`'
  return parameter.kind === 'time' && parameter.default !== undefined
    ? `${code(name)} (default ${formatDuration(parameter.default)})`
    : code(name)
}

const METHODS = { read: 'GET', list: 'LIST', write: 'POST', patch: 'PATCH', delete: 'DELETE' } as const

/**
 * Each path with its methods on every node, and those that only the active node handles. Without the roots of mounts,
 * and without the path that returns an error for everything else below `secret/`.
 */
const pathRows = API_PATHS.filter(({ path }) => !path.endsWith('/') && path !== 'secret/:path*')
  .toSorted((a, b) => (a.path < b.path ? -1 : 1))
  .map(({ path, spec }) => {
    const methods = Object.entries(METHODS).flatMap(([operation, method]) => {
      const on = spec.operations[operation as keyof typeof METHODS]?.on
      return on === undefined ? [] : [{ method, on: spec.alwaysForward === true ? 'active' : on }]
    })
    const everywhere = methods.filter(({ on }) => on !== 'active')
    const onActive = methods.filter(({ on }) => on === 'active')
    return [
      code(path.replace(/[*?]$/, '')),
      everywhere.map(({ method, on }) => (on === 'shared' ? `${method}*` : method)).join(' '),
      onActive.map(({ method }) => method).join(' '),
    ]
  })

const faultRows = FAULT_NAMES.map((name) => {
  const { help, target, parameters, endedBy, examples } = faultSpec(name)
  const on = target === 'process' ? 'node' : target === 'leader' ? 'active node' : target
  const given = Object.keys(parameters).map((key) => {
    const value = examples.find((example) => Object.hasOwn(example, key))?.[key]
    return code(`${key}: ${typeof value === 'string' ? value : JSON.stringify(value)}`)
  })
  return [code(name), on, given.join(', '), endedBy === null ? '' : code(endedBy), help]
})

/** `cut(link?, { one_way })` */
function faultMethod(name: FaultName): string {
  const words = positionalKeys(name)
  const options = Object.keys(faultSpec(name).parameters).filter((key) => !words.includes(key))
  const given = [
    ...words.map((word) => (isTargetOptional(name) ? `${word}?` : word)),
    ...(options.length === 0 ? [] : [`{ ${options.join(', ')} }`]),
  ]
  return code(`${name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase())}(${given.join(', ')})`)
}

/** The keys of an object in the schema of scenario files, with their descriptions. */
function keyTable(...path: readonly string[]): Table {
  let schema: JsonValue | undefined = scenarioJsonSchema()
  for (const key of path) schema = (schema as Readonly<Record<string, JsonValue>> | undefined)?.[key]
  const { properties } = schema as { readonly properties: Readonly<Record<string, { readonly description?: string }>> }
  return [
    ['Key', 'Meaning'],
    ...Object.entries(properties).map(([key, { description = '' }]) => [code(key), description]),
  ]
}

/** Those that most people meet. */
const COMMON_SCENARIOS = ['06', '33', '36']

/** Questions with their answers. Each is a link to its scenario. */
const scenarioList = (folder: string, isWanted: (file: string) => boolean): string =>
  readdirSync(join(ROOT, 'scenarios'))
    .filter((file) => file.endsWith('.yaml') && isWanted(file))
    .map((file) => {
      const scenario: unknown = parse(readFileSync(join(ROOT, 'scenarios', file), 'utf8'))
      const { question, answer } = scenario as { readonly question: string; readonly answer: string }
      return `${wrapLines(`- [${question}](${folder}${file}) ${answer.trim()}`, COLUMNS)}\n`
    })
    .join('')

const results = (name: string): ReturnType<typeof readResult<{ sections: readonly Section[] }>> => readResult(name)

function measuredOn(name: string): string {
  const { date, machine } = results(name)
  return `On ${machine.cores} cores (${machine.cpu}), Node.js ${machine.node.slice(1)}, ${date}:`
}

const markdownRow = (cells: readonly string[]): string => `| ${cells.map((cell) => cell.trim()).join(' | ')} |\n`

/** The last result of `npm run bench`: live requests that have a target. */
function performanceTable(): string {
  const rows = (results('bench').sections[0]?.rows ?? []).filter(
    ({ target }) => target !== undefined && 'ratio' in target,
  )
  return `${measuredOn('bench')}

| | requests | of a bare \`node:http\` server | to OpenBao |
|---|---|---|---|
${rows
  .map(cellsOf)
  .map(([name = '', value = '', ratio = '', , , openBao = '']) => markdownRow([name, value, ratio, openBao]))
  .join('')}`
}

const resultText = (name: string): string =>
  `${measuredOn(name)}\n\n\`\`\`\n${tableText(results(name).sections)}\`\`\`\n`

const LISTS: Readonly<Record<string, string>> = {
  ...CODE_BLOCKS,
  performance: performanceTable(),
  bench: resultText('bench'),
  soak: resultText('soak'),
  scenarios: scenarioList('../scenarios/', () => true),
  'common scenarios': scenarioList('scenarios/', (file) => COMMON_SCENARIOS.includes(file.slice(0, 2))),
}

/** The generated tables by the name in their marker: the header first. */
const TABLES: Readonly<Record<string, Table>> = {
  'service times': [
    ['Request', 'With a service token', 'With a batch token'],
    ...(['read', 'write'] as const).map((kind) => [kind, `${SERVICE_TIMES[kind] / 1000} ms`, 'not measured']),
    ...(['userpass', 'approle', 'jwt'] as const).map((type) => [
      `${type} login`,
      ...[SERVICE_TIMES.login, SERVICE_TIMES.batchLogin].map((times) => `${times[type] / 1000} ms`),
    ]),
  ],
  'scenario keys': keyTable(),
  'given keys': keyTable('properties', 'given'),
  'request keys': keyTable('properties', 'steps', 'items', 'anyOf', '0'),
  'response keys': keyTable('properties', 'steps', 'items', 'anyOf', '0', 'properties', 'expect', 'anyOf', '1'),
  'client keys': keyTable('properties', 'clients', 'items'),
  'run keys': keyTable('properties', 'expect'),
  metrics: [['Metric', 'Meaning'], ...Object.entries(METRICS).map(([name, { help }]) => [code(name), help])],
  mitigations: [
    ['Client preset', 'What it does'],
    ...Object.entries(CLIENT_PRESETS).map(([name, { help }]) => [code(name), help]),
  ],
  faults: [['Fault', 'Target', 'Parameters', 'Ended by', 'What it does'], ...faultRows],
  'fault methods': [
    ['Method', 'What it does'],
    ...FAULT_NAMES.map((name) => [faultMethod(name), faultSpec(name).help]),
  ],
  distributions: [['`dist`', 'Parameters', 'Times'], ...distributionRows],
  paths: [['Path', 'Every node', 'Active node'], ...pathRows],
  switches: [
    ['Switch', 'Values', 'What it decides'],
    ...Object.entries(SWITCHES).map(([name, { values, help }]) => [code(name), values.map(code).join(', '), help]),
  ],
}

test('README.md has the right number of invariants', () => {
  expect(readFileSync(join(ROOT, 'README.md'), 'utf8')).toContain(`checked against ${INVARIANTS.length} invariants`)
})

test.each([
  'README.md',
  'docs/performance.md',
  'docs/scenarios.md',
  'docs/testing-clients.md',
  'docs/scenario-format.md',
  'docs/412.md',
  'docs/compatibility.md',
])('%s has up-to-date tables and lists', async (file) => {
  const path = join(ROOT, file)
  const text = readFileSync(path, 'utf8').replaceAll(
    /(<!-- generated: (.+) -->\n)[^]*?(<!-- end -->)/g,
    (_, start: string, name: string, end: string) => `${start}${LISTS[name] ?? markdownTable(name)}${end}`,
  )
  await expect(text, `${file} is out of date. To rewrite its tables: ${REWRITE}`).toMatchFileSnapshot(path)
})

function code(text: string): string {
  return `\`${text}\``
}

/** With aligned columns, so that it is readable as text. */
function markdownTable(name: string): string {
  const rows = TABLES[name]
  if (rows === undefined) throw new Error(`no table "${name}": add it to TABLES`)
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => (row[column] ?? '').length)))
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(' | ')} |\n`
  const [header = [], ...body] = rows
  return [header, widths.map((width) => '-'.repeat(width)), ...body].map(line).join('')
}
