/** Describes how each client of a run retries, after its `retry` and any `--mitigation` were applied. */

import {
  countRetriesInTime,
  listWaits,
  NO_TIMEOUT,
  type ClientPolicy,
  type Retries,
  type Wait,
} from '@fourtwelve/client'
import { dialectOf, formatDuration, groupBy, micros, sumBy, type Micros } from '@fourtwelve/protocol'
import {
  findSender,
  hasOwnPolicy,
  type FlowRequest,
  hasOwnRetries,
  resolvePolicy,
  type ClientLoad,
  type Scenario,
} from '@fourtwelve/scenario'
import { count, joinWords, textWidth, wrapText, type TextStyle } from '@fourtwelve/text'

/** Returns the client's preset, or `custom` if the client retries only because of its own `retry`. */
export const namePreset = (client: ClientLoad): string =>
  client.mitigation === 'none' && hasOwnRetries(client) ? 'custom' : client.mitigation

interface Way {
  readonly policy: ClientPolicy
  readonly requests: readonly FlowRequest[]
  /** Names the requests if they have their own `retry` or `mitigation`, and is empty for those of the client. */
  readonly label: string
}

/** Groups a client's requests by how they are retried. */
function listWays(client: ClientLoad, { server }: Scenario): readonly Way[] {
  const groups = groupBy(client.flow, (request) =>
    hasOwnPolicy(request) ? JSON.stringify(findSender(client, request)) : '',
  )
  return [...groups.values()].flatMap((requests): readonly Way[] => {
    const [first] = requests
    if (first === undefined) return []
    const others = requests.length === 1 ? '' : ` and ${requests.length - 1} more`
    const label = hasOwnPolicy(first) ? ` in ${first.method} ${first.path}${others}` : ''
    return [{ policy: resolvePolicy(findSender(client, first), dialectOf(server)), requests, label }]
  })
}

/** Returns a text such as `412 for 350ms (3 times)`, or null if the client does not retry. */
export const summarizeRetries = (client: ClientLoad, scenario: Scenario): string | null =>
  listWays(client, scenario)
    .flatMap((way) => summarizeWay(way) ?? [])
    .join('; ') || null

function summarizeWay({ policy: { retry, neverRetries, timeout }, requests, label }: Way): string | null {
  const waits = listWaits(retry)
  if (retry.kind === 'none' || countRetriesInTime(waits, timeout) === 0) return null
  const methods = neverRetries?.methods?.filter((method) => requests.some((one) => one.method === method)) ?? []
  const total = findTotal(waits)
  const time = endsInTime(total, timeout)
    ? `${formatWait(total)} (${count(waits.length, 'time')})`
    : `${formatWait({ min: micros(Math.min(total.min, timeout)), max: timeout })} (its timeout)`
  return [
    `${listStatuses(retry).join(', ')} for ${time}${label}`,
    ...(methods.length === 0 ? [] : [`but no ${methods.join(' or ')}`]),
    ...(neverRetries?.unmetIndex === true ? ['but no 412 for an index'] : []),
  ].join(', ')
}

function listStatuses({ statuses, retryServerErrors }: Retries): readonly string[] {
  const all = new Set([...statuses, ...(retryServerErrors ? [429, '5xx', 'lost'] : [])])
  return Array.from(all, (status) => (status === 'lost' ? 'no response' : String(status)))
}

export const formatClientWaits = (scenario: Scenario, style: TextStyle): readonly string[] =>
  scenario.clients.flatMap((client) => {
    const preset = namePreset(client) === client.mitigation ? ` (preset ${client.mitigation})` : ''
    return listWays(client, scenario).flatMap(({ policy, label }) =>
      wrapText(`${client.name}${label || preset} ${describeRetries(policy)}`, textWidth(style)),
    )
  })

function describeRetries({ retry, neverRetries, timeout }: ClientPolicy): string {
  const waits = listWaits(retry)
  if (retry.kind === 'none' || waits.length === 0) return 'does not retry.'
  const reached = waits.slice(0, countRetriesInTime(waits, timeout))
  const timesOut = `times out after ${formatDuration(timeout)}`
  if (reached.length === 0) return `${timesOut}, before its first retry.`
  const total = findTotal(waits)
  return [
    `retries ${joinWords(listStatuses(retry))} after waits of ${joinWords(countRepeats(reached.map(formatWait)))}.`,
    `It ${endsInTime(total, timeout) ? `gives up after ${formatWait(total)}` : timesOut}.`,
    ...(neverRetries?.methods === undefined ? [] : [`It never retries ${joinWords(neverRetries.methods)} requests.`]),
    ...(neverRetries?.unmetIndex === true ? ['It does not retry a 412 if the request had an index.'] : []),
  ].join(' ')
}

const endsInTime = (total: Wait, timeout: Micros): boolean => timeout === NO_TIMEOUT || total.max < timeout

function findTotal(waits: readonly Wait[]): Wait {
  const addUp = (end: keyof Wait): Micros =>
    micros(
      Math.min(
        Number.MAX_SAFE_INTEGER,
        sumBy(waits, (wait) => wait[end]),
      ),
    )
  return { min: addUp('min'), max: addUp('max') }
}

const formatWait = ({ min, max }: Wait): string =>
  min === max ? formatDuration(min) : `${formatDuration(min)}..${formatDuration(max)}`

/** Names each run of equal waits once, with its length. */
const countRepeats = (waits: readonly string[]): readonly string[] =>
  waits.flatMap((wait, at) => {
    if (wait === waits[at - 1]) return []
    const times = [...waits, ''].findIndex((other, later) => later > at && other !== wait) - at
    return times === 1 ? wait : `${wait} (${times} times)`
  })
