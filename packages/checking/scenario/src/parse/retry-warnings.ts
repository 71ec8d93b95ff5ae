/** Finds the clients, requests and steps whose `retry` can have no effect. */

import { CLIENT_PRESETS, countRetriesInTime, listWaits, NO_TIMEOUT, type RetryPolicy } from '@fourtwelve/client'
import { dialectOf, formatDuration, isEqualJson, type Dialect } from '@fourtwelve/protocol'
import { joinWords } from '@fourtwelve/text'
import { resolvePolicy, statesRetry, type Sender } from '../model/retry-override.ts'
import { findSender, hasOwnPolicy } from '../model/request-policy.ts'
import type { RequestTemplate } from '../model/request-template.ts'
import type { Scenario } from '../model/scenario.ts'
import { applyStatedSituation, getWrittenName } from '../model/situation.ts'
import type { Path, Remark } from '../problems/problem.ts'

/** A client that is split among several programs gets a warning only if its `retry` affects none of them. */
export function findRetryWarnings(scenario: Scenario): readonly Remark[] {
  const warn = (path: Path, senders: readonly Sender[], requests: readonly RequestTemplate[]): readonly Remark[] => {
    const [message = null, ...others] = senders.map((one) => explainNoEffect(one, requests, dialectOf(scenario.server)))
    if (message === null || others.includes(null)) return []
    return [{ path: [...path, 'retry'], at: 'value', message, code: 'retry-without-effect', severity: 'warning' }]
  }
  const applied = applyStatedSituation(scenario).clients
  const ofClients = scenario.clients.flatMap(({ name, flow }, at) => {
    const copies = applied.filter((copy) => getWrittenName(copy) === name)
    const ofRequests = flow.flatMap((request, nth) =>
      request.retry === undefined
        ? []
        : warn(
            ['clients', at, 'flow', nth],
            copies.map((copy) => findSender(copy, request)),
            [request],
          ),
    )
    return [
      ...warn(
        ['clients', at],
        copies,
        flow.filter((request) => !hasOwnPolicy(request)),
      ),
      ...ofRequests,
    ]
  })
  const ofSteps = scenario.steps.flatMap((step, at) =>
    step.kind === 'request' ? warn(['steps', at], [step], [step.request]) : [],
  )
  return [...ofSteps, ...ofClients]
}

const listWaitRanges = (retry: RetryPolicy): number[][] => listWaits(retry).map(({ min, max }) => [min, max])

function explainNoEffect(sender: Sender, requests: readonly RequestTemplate[], dialect: Dialect): string | null {
  const { mitigation, retry: stated } = sender
  if (stated === undefined || !statesRetry(stated)) return null
  if (requests.length === 0) return '`retry` has no effect, because each request has its own: remove it'
  const { max, min, maxWait, waits, factor, on } = stated
  if (max === 0)
    return min === null && maxWait === null && factor === undefined
      ? null
      : 'the waits have no effect with `max: 0`: remove them, or raise `max`'
  const { retry, neverRetries, timeout } = resolvePolicy(sender, dialect)
  const [first, ...later] = listWaits(retry)
  const because = `\`retry\` has no effect, because the preset ${mitigation}`
  if (retry.kind === 'none' || first === undefined) return `${because} makes no retries: add \`max\`, as in \`max: 3\``
  const methods = [...new Set(requests.map(({ method }) => method))]
  if (methods.every((method) => neverRetries?.methods?.includes(method) === true))
    return `${because} never retries ${joinWords(methods)} requests: choose another \`mitigation\``
  const { status } = dialect.behind
  if (!retry.retryServerErrors && retry.statuses.every((retried) => retried === 412 && retried !== status))
    return `${on === undefined ? because : '`retry` has no effect, because it'} retries only a 412, and these standbys return ${status}: write \`on: [${status}]\``
  const planned = [first, ...later].slice(0, waits?.length ?? 0)
  const reached = countRetriesInTime(planned, timeout)
  if (reached < planned.length)
    return `only ${reached} of the \`waits\` can end before the timeout of ${formatDuration(timeout)}: for a client without a timeout, write \`mitigation: go-no-retry\``
  if (timeout !== NO_TIMEOUT && first.min >= timeout)
    return `no retry happens, because the preset ${mitigation} times out after ${formatDuration(timeout)}: lower \`min\``
  if (min !== null && maxWait !== null && min > maxWait)
    return `every wait is ${formatDuration(maxWait)}, because \`max_wait\` is below \`min\`: lower \`min\`, or raise \`max_wait\``
  const keepsWaits = isEqualJson(listWaitRanges(retry), listWaitRanges(CLIENT_PRESETS[mitigation].retry))
  const longest = (later.at(-1) ?? first).max
  if (maxWait !== null && maxWait > longest && keepsWaits && waits === undefined && factor === undefined)
    return `${because} waits at most ${formatDuration(longest)}, and \`max_wait\` is only a cap: to wait longer, raise \`min\` or \`max\``
  return null
}
