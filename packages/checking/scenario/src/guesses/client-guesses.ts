/** Corrects guesses in `clients`, such as the words of load-testing tools. */

import { PROGRAM_NAMES } from '@fourtwelve/client'
import { asObject, isJsonObject, parseTypedDuration, seconds, type JsonValue } from '@fourtwelve/protocol'
import { formatValue } from '../problems/format-value.ts'
import { advise, write, type Correction, type Mapping } from './draft.ts'
import { correctRetry } from './retry-guesses.ts'
import { correctRows, ROW_LIST_KEYS } from './row-guesses.ts'
import { isCount, isList, isText, pick, translate } from './values.ts'

const JOB_COUNT_KEYS = ['count', 'jobs', 'iterations', 'times', 'repeat', 'total']
const INTERVAL_KEYS = ['every', 'interval']

export function correctClients(file: Mapping): void {
  file.correctValue('clients', listClients)
  if (isList(file.get('clients'))) file.children('clients').forEach(correctClient)
}

function listClients(value: JsonValue): Correction | undefined {
  if (!isJsonObject(value)) return undefined
  if (isList(pick(value, ...ROW_LIST_KEYS)))
    return { entries: { clients: [value] }, advice: 'must be a list: put `- ` before the first key of the client' }
  const named = Object.entries(value).flatMap(([name, client]) => (isJsonObject(client) ? [{ name, client }] : []))
  if (named.length === 0 || named.length < Object.keys(value).length) return undefined
  const changes = named.slice(0, 3).map(({ name }) => `\`- name: ${formatValue(name)}\` for \`${formatValue(name)}:\``)
  return {
    entries: { clients: named.map(({ name, client }) => Object.assign(client, { name })) },
    advice: `must be a list: write ${changes.join(', ')}${named.length > changes.length ? ', and so on' : ''}`,
  }
}

function correctClient(client: Mapping): void {
  client.rename(ROW_LIST_KEYS, 'flow', isList)
  client.rename(['id'], 'name')
  client.rename(['preset'], 'mitigation')
  client.rename(['program', 'library', 'sdk', 'type'], 'client', (value) =>
    PROGRAM_NAMES.some((name) => name === value),
  )
  client.rename(['node', 'target', 'balancer', 'load_balancer', 'balancing'], 'routing', isRouting)
  client.rename(['concurrency', 'workers', 'vus', 'instances', 'replicas', 'parallel'], 'sessions', isCount)
  client.correctValue('client', (value) => {
    const program = translate({ hvac: ['python'], cli: ['vault', 'shell', 'bash'], go: ['golang'] }, value)
    return program === undefined ? undefined : write({ client: program })
  })
  client.correctValue('routing', (value) =>
    isText(value) && /^(?:lb|(?:load.?)?balanc\w+|any)$/.test(value)
      ? write({ routing: 'round-robin' }, ', or `routing: random`')
      : undefined,
  )
  client.correctKeys(['login', 'auth', 'role', 'approle', 'user'], (value) =>
    isText(value) ? advise(`begin the \`flow\` with \`{ login: ${formatValue(value)} }\``) : undefined,
  )
  client.correctKeys(['timeout', 'deadline'], (limit) =>
    advise(
      `to fail slower jobs, add \`expect: { thresholds: { job_time: [max<${formatValue(limit)}] } }\` at the top level`,
    ),
  )
  correctArrival(client)
  correctRetry(client)
  correctRows(client, 'flow')
}

const isRouting = (value: JsonValue): boolean => isText(value) && !['request', 'connection'].includes(value)

function correctArrival(client: Mapping): void {
  const writeRate = (value: JsonValue): Correction | undefined => {
    const rate = typeof value === 'number' ? `${value}/s` : value
    return isText(rate) && rate.includes('/') ? write({ arrival: { rate } }) : undefined
  }
  client.correctValue('arrival', (value) => {
    const [count, rate] = [pick(value, ...JOB_COUNT_KEYS), client.get('rate')]
    if (value === 'poisson' && isText(rate))
      return { ...write({ arrival: { rate, executor: value } }), replaces: ['rate'] }
    const burst = pick(value, 'burst')
    if (isCount(burst) && pick(value, 'rate') === undefined)
      return write({ arrival: 'once', sessions: burst }, ' to start the jobs together')
    if (!isCount(count)) return writeRate(value)
    const others = Object.entries(asObject(value)).filter(([key]) => !JOB_COUNT_KEYS.includes(key))
    return write(
      others.length === 0
        ? { arrival: 'once', sessions: count }
        : { arrival: Object.fromEntries(others), flows_max: count },
    )
  })
  client.correctKeys(['rate', 'rps', 'qps'], writeRate)
  client.correctKeys(INTERVAL_KEYS, (value) => writeRate(convertInterval(value)))
  client.child('arrival')?.correctKeys(INTERVAL_KEYS, (value) => {
    const rate = convertInterval(value)
    return rate === null ? undefined : write({ rate })
  })
  client.child('arrival')?.correctValue('rate', (value) => {
    const [, count, word = ''] = (isText(value) && /^([\d.]+)\/(\w+)$/.exec(value)) || []
    const unit = translate({ s: ['sec', 'second'], min: ['m', 'minute'], h: ['hr', 'hour'] }, word)
    return unit === undefined ? undefined : write({ rate: `${count}/${unit}` })
  })
  client.correctKeys(JOB_COUNT_KEYS, (count, key) => {
    if (!isCount(count)) return undefined
    const arrival = client.get('arrival')
    if (arrival === 'once' || (key === 'count' && pick(arrival, 'closed') !== undefined))
      return write({ sessions: count })
    if (arrival !== undefined) return write({ flows_max: count })
    if (client.has('sessions')) return write({ arrival: { closed: true }, flows_max: count })
    const steadily = `\`arrival: { rate: 10/s }, flows_max: ${count}\``
    return write({ arrival: 'once', sessions: count }, ` to start the jobs together, or ${steadily} to spread them`)
  })
  if (client.has('arrival') || !client.has('flow')) return
  if (client.children('flow').some((row) => row.has('after')))
    client.report('arrival', 'missing: add `arrival: { per_hand_over: 1 }`', { arrival: { per_hand_over: 1 } })
  else client.report('arrival', 'missing: add `arrival: { rate: 10/s }`, or `arrival: once`', { arrival: 'once' })
}

/** Returns the rate of one job in each interval, or null if the value is not a duration. */
function convertInterval(value: JsonValue): string | null {
  const interval = isText(value) ? parseTypedDuration(value) : null
  if (interval === null || interval <= 0) return null
  const [unit, period] = interval <= seconds(1) ? ['s', 1] : interval <= seconds(60) ? ['min', 60] : ['h', 3600]
  return `${Number((seconds(period) / interval).toPrecision(4))}/${unit}`
}
