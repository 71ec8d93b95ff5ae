/** Finds the clients whose `retry` can have no effect. */

import { CLIENT_PRESETS, listWaits, NO_TIMEOUT, type RetryPolicy } from '@fourtwelve/client'
import { dialectOf, formatDuration, isEqualJson, type Dialect } from '@fourtwelve/protocol'
import { joinWords } from '@fourtwelve/text'
import { statesRetry, resolvePolicy } from '../model/retry-override.ts'
import type { ClientLoad, Scenario } from '../model/scenario.ts'
import { applyStatedSituation, getWrittenName } from '../model/situation.ts'
import type { Remark } from '../problems/problem.ts'

/** A client that is split among several programs gets a warning only if its `retry` affects none of them. */
export function findRetryWarnings(scenario: Scenario): readonly Remark[] {
  return scenario.clients.flatMap(({ name, retry }, at): readonly Remark[] => {
    if (!statesRetry(retry)) return []
    const copies = applyStatedSituation(scenario).clients.filter((copy) => getWrittenName(copy) === name)
    const [message = null, ...others] = copies.map((copy) => explainNoEffect(copy, dialectOf(scenario.server)))
    if (message === null || others.includes(null)) return []
    return [{ path: ['clients', at, 'retry'], at: 'value', message, code: 'retry-without-effect', severity: 'warning' }]
  })
}

const listWaitRanges = (retry: RetryPolicy): number[][] => listWaits(retry).map(({ min, max }) => [min, max])

function explainNoEffect(client: ClientLoad, dialect: Dialect): string | null {
  const { mitigation, flow, retry: stated } = client
  const { max, min, maxWait } = stated
  if (max === 0)
    return min === null && maxWait === null
      ? null
      : 'the waits have no effect with `max: 0`: remove them, or raise `max`'
  const { retry, neverRetries, timeout } = resolvePolicy(client, dialect)
  const [first, ...later] = listWaits(retry)
  const because = `\`retry\` has no effect, because the preset ${mitigation}`
  if (retry.kind === 'none' || first === undefined) return `${because} makes no retries: add \`max\`, as in \`max: 3\``
  const methods = [...new Set(flow.map(({ method }) => method))]
  if (methods.every((method) => neverRetries?.methods?.includes(method) === true))
    return `${because} never retries ${joinWords(methods)} requests: choose another \`mitigation\``
  const { status } = dialect.behind
  if (!retry.retryServerErrors && retry.statuses.every((retried) => retried === 412 && retried !== status))
    return `${because} retries only a 412, and these standbys return ${status}: choose another \`mitigation\``
  if (timeout !== NO_TIMEOUT && first.min >= timeout)
    return `no retry happens, because the preset ${mitigation} times out after ${formatDuration(timeout)}: lower \`min\``
  if (min !== null && maxWait !== null && min > maxWait)
    return `every wait is ${formatDuration(maxWait)}, because \`max_wait\` is below \`min\`: lower \`min\`, or raise \`max_wait\``
  const keepsWaits = isEqualJson(listWaitRanges(retry), listWaitRanges(CLIENT_PRESETS[mitigation].retry))
  const longest = (later.at(-1) ?? first).max
  if (maxWait !== null && maxWait > longest && keepsWaits)
    return `${because} waits at most ${formatDuration(longest)}, and \`max_wait\` is only a cap: to wait longer, raise \`min\` or \`max\``
  return null
}
