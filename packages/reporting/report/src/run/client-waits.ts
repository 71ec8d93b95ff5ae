/** Describes how each client of a run retries, after its `retry` and any `--mitigation` were applied. */

import { listWaits, NO_TIMEOUT, type ClientPolicy, type Wait } from '@fourtwelve/client'
import { dialectOf, formatDuration, micros, sumBy, type Micros } from '@fourtwelve/protocol'
import { resolvePolicy, type Scenario } from '@fourtwelve/scenario'
import { joinWords, textWidth, wrapText, type TextStyle } from '@fourtwelve/text'

export const formatClientWaits = ({ clients, server }: Scenario, style: TextStyle): readonly string[] =>
  clients.flatMap((client) => {
    const { name, mitigation } = client
    const policy = resolvePolicy(client, dialectOf(server))
    return wrapText(`${name} (preset ${mitigation}) ${describeRetries(policy)}`, textWidth(style))
  })

function describeRetries({ retry, neverRetries, timeout }: ClientPolicy): string {
  const waits = listWaits(retry)
  if (waits.length === 0) return 'does not retry.'
  const limit = timeout === NO_TIMEOUT ? Infinity : timeout
  const reached = waits.filter((_, at) => addUp(waits.slice(0, at + 1), 'min') < limit)
  const timesOut = `times out after ${formatDuration(timeout)}`
  if (reached.length === 0) return `${timesOut}, before its first retry.`
  const total = { min: addUp(waits, 'min'), max: addUp(waits, 'max') }
  const end = total.max < limit ? `gives up after ${formatWait(total)}` : timesOut
  return [
    `retries after waits of ${joinWords(countRepeats(reached.map(formatWait)))}.`,
    `It ${end}.`,
    ...(neverRetries?.methods === undefined ? [] : [`It never retries ${joinWords(neverRetries.methods)} requests.`]),
    ...(neverRetries?.unmetIndex === true ? ['It does not retry a 412 if the request had an index.'] : []),
  ].join(' ')
}

const addUp = (waits: readonly Wait[], end: keyof Wait): Micros =>
  micros(
    Math.min(
      Number.MAX_SAFE_INTEGER,
      sumBy(waits, (wait) => wait[end]),
    ),
  )

const formatWait = ({ min, max }: Wait): string =>
  min === max ? formatDuration(min) : `${formatDuration(min)}..${formatDuration(max)}`

/** Equal waits are always neighbors, because a client's waits never get shorter. */
const countRepeats = (waits: readonly string[]): readonly string[] =>
  [...new Set(waits)].map((wait) => {
    const times = waits.filter((other) => other === wait).length
    return times === 1 ? wait : `${wait} (${times} times)`
  })
