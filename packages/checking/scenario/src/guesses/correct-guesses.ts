/**
 * Finds what a newcomer has guessed in an invalid scenario file, and says what to write instead. No guess is accepted,
 * so that each thing keeps one spelling. A rule must never match a part of a valid file.
 */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { MISSING_DURATION, type Path } from '../problems/problem.ts'
import { VERBS } from '../schema/request.ts'
import { STANDBYS_MAX } from '../schema/topology.ts'
import { correctClients } from './client-guesses.ts'
import { Draft, Mapping, write, type Correction } from './draft.ts'
import { correctFaults } from './fault-guesses.ts'
import { correctGiven } from './given-guesses.ts'
import { correctLag } from './lag-guesses.ts'
import { correctRows, ROW_LIST_KEYS } from './row-guesses.ts'
import { correctThresholds } from './threshold-guesses.ts'
import { isCount, isDuration, isList, isText } from './values.ts'

export function correctGuesses(written: JsonValue, isSet: (path: Path) => boolean): Draft {
  const draft = new Draft(written, isSet)
  if (!isJsonObject(draft.file)) return draft
  const file = new Mapping(draft, draft.file, [])
  renameSections(file)
  correctTopology(file)
  correctLag(file)
  const given = file.child('given')
  if (given !== undefined) correctGiven(given)
  correctRows(file, 'steps')
  correctClients(file)
  correctFaults(file)
  correctThresholds(file)
  addStandbys(file)
  correctUniqueValues(file)
  enableAuthMethods(file)
  if (file.children('clients').length > 0 && !file.has('duration')) file.report('duration', MISSING_DURATION)
  return draft
}

function renameSections(file: Mapping): void {
  const isCollection = (value: JsonValue): boolean => typeof value === 'object' && value !== null
  file.rename(['description', 'title'], 'question', isText)
  file.rename(['vault', 'servers'], 'server', isJsonObject)
  file.correctKeys(['vault', 'vault_version'], (version) =>
    isText(version) ? write({ server: { version } }) : undefined,
  )
  file.rename(['replication_lag', 'delay'], 'lag')
  file.rename(['time', 'run_for'], 'duration', isDuration)
  file.rename(['setup', 'fixtures', 'before'], 'given', isJsonObject)
  file.rename(ROW_LIST_KEYS, 'steps', isList)
  file.rename(['jobs', 'workload', 'workloads', 'load'], 'clients', isCollection)
  file.rename(['events', 'chaos', 'failures', 'fault'], 'faults', isCollection)
  file.rename(['assert', 'assertions', 'checks', 'expectations'], 'expect', isCollection)
  file.correctKeys(['policies', 'users', 'secrets', 'approles'], (value, key) => ({
    entries: { given: { [key]: value } },
    advice: `move it to \`given.${key}\``,
  }))
}

function correctTopology(file: Mapping): void {
  const countStandbys = (value: JsonValue, key: string): number | undefined => {
    const count = isList(value) ? value.length : value
    if (!isCount(count)) return undefined
    return ['standbys', 'replicas', 'followers'].includes(key) ? count : Math.max(0, count - 1)
  }
  const writeTopology = (value: JsonValue, key: string): Correction | undefined => {
    const standbys = countStandbys(value, key)
    return standbys === undefined ? undefined : write({ topology: { standbys } }, explainCount(standbys, value))
  }
  file.rename(['cluster', 'nodes'], 'topology', isJsonObject)
  file.correctKeys(['nodes', 'cluster', 'cluster_size', 'standbys', 'replicas', 'followers'], writeTopology)
  file.correctValue('topology', writeTopology)
  file.child('topology')?.correctKeys(['nodes', 'size', 'replicas', 'followers'], (value, key) => {
    const standbys = countStandbys(value, key)
    return standbys === undefined ? undefined : write({ standbys }, explainCount(standbys, value))
  })
}

const explainCount = (standbys: number, written: JsonValue): string =>
  standbys === written ? '' : ', which does not count the active node'

function listRows(file: Mapping): readonly Mapping[] {
  const rows = [...file.children('steps'), ...file.children('clients').flatMap((client) => client.children('flow'))]
  return rows.flatMap((row) => [row, ...row.children('steps')])
}

/** Users guess these names for a value that differs for each job. */
const UNIQUE_NAME = /\$\{(uuid|job|job_id|id|i|n|random|seq|counter|iteration|now)\}/g

function correctUniqueValues(file: Mapping): void {
  const rows = [...(file.child('given')?.children('requests') ?? []), ...listRows(file)]
  const defined = [file.child('values'), ...rows.map((row) => row.child('save'))]
  const isGuessed = (name: string): boolean => !defined.some((names) => names?.has(name))
  for (const client of file.children('clients'))
    for (const row of client.children('flow').flatMap((outer) => [outer, ...outer.children('steps')]))
      for (const key of [...Object.keys(VERBS), 'body', 'query', 'expect'])
        row.correctValue(key, (value) => {
          const text = JSON.stringify(value)
          const [guess] = [...text.matchAll(UNIQUE_NAME)].find(([, name = '']) => isGuessed(name)) ?? []
          if (guess === undefined || text.includes(`$${guess}`)) return undefined
          return {
            entries: { [key]: JSON.parse(text.replaceAll(guess, '${session}')) as JsonValue },
            advice: `write \`\${session}\` for \`${guess}\`; with a rate, each job has its own session`,
          }
        })
}

/** The sections of `given` that enable an auth method. */
const AUTH_SECTIONS = { approle: 'approles', userpass: 'users' }

/** Reports the first request to an auth method that nothing enables, which would fail in the next round. */
function enableAuthMethods(file: Mapping): void {
  const given = file.child('given')
  const requests = [...(given?.children('requests') ?? []), ...listRows(file)].flatMap((row) =>
    Object.keys(VERBS).flatMap((verb) => {
      const path = row.get(verb)
      return isText(path) ? [{ row, verb, path }] : []
    }),
  )
  for (const [type, section] of Object.entries(AUTH_SECTIONS)) {
    const isEnabled = given?.has(section) === true || requests.some(({ path }) => /sys\/(?:auth\/|remount)/.test(path))
    const use = requests.find(({ row, path }) => path.startsWith(`auth/${type}/`) && !row.has('expect'))
    if (isEnabled || use === undefined) continue
    const request = `{ post: sys/auth/${type}, body: { type: ${type} } }`
    use.row.report(use.verb, `nothing enables auth/${type}: add \`given: { requests: [${request}] }\``)
  }
}

/** Reports one error for all the nodes that a file without `topology` names, and that the default lacks. */
function addStandbys(file: Mapping): void {
  if (file.has('topology')) return
  const lag = file.child('lag')
  const uses = [
    ...(lag === undefined ? [] : Object.keys(lag.value).map((key) => ({ mapping: lag, key, name: key }))),
    ...[...listRows(file), ...file.children('clients'), ...file.children('faults')].flatMap((mapping) =>
      ['node', 'routing', 'target'].map((key) => ({ mapping, key, name: mapping.get(key) })),
    ),
  ].map((use) => ({ ...use, number: isText(use.name) ? Number(/^n([1-9]\d?)$/.exec(use.name)?.[1] ?? 0) : 0 }))
  // The error for a misspelled node lists the nodes, and must not include those of a topology that the file lacks.
  if (
    uses.some(
      ({ key, name }) =>
        key === 'node' && name !== undefined && !(isText(name) && /^(?:n\d+|active|standby)$/.test(name)),
    )
  )
    return
  const [highest] = uses.filter(({ number }) => number <= STANDBYS_MAX).toSorted((a, b) => b.number - a.number)
  if (highest === undefined || highest.number < 2) return
  const { mapping, key, number: standbys } = highest
  const message = `unknown node "n${standbys}": the nodes are n0 and n1, so add \`topology: { standbys: ${standbys} }\``
  mapping.report(key, message, { topology: { standbys } }, file)
}
