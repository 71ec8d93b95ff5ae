/**
 * Checks that a run with faults got a fresh response to every read that the runs without faults make, and that the
 * program did not give up on a failed request.
 */

import { groupBy, isJsonObject, isSuccessStatus } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import { isDeepStrictEqual } from 'node:util'
import { hasWritten, isAnswered, isFailure, isRenewal } from '../gateway/exchanges.ts'
import { showName, writeIgnoreFlag, type Comparison, type Difference } from './difference.ts'
import { isExecuted, type Recording, type Transfer } from './recording.ts'

const isRedirect = (status: number): boolean => status >= 300 && status < 400
const isFailed = ({ exchange }: Transfer): boolean => isFailure(exchange) || isRedirect(exchange.status)

/** Returns whether a request only reads. This includes a POST that stores nothing, such as `transit/decrypt`. */
const isReading = ({ exchange, status }: Transfer): boolean =>
  exchange.kind === 'read' || (status === 200 && exchange.served.lastWritten === 0 && !exchange.createsToken)

/**
 * Lists the top-level fields that a write sets. For KV version 2 this is just `data`, because `options` stores nothing.
 */
const listFields = ({ sent }: Transfer): readonly string[] =>
  isJsonObject(sent) ? Object.keys(sent).filter((field) => field !== 'options') : []

/**
 * Returns whether a request rotated a key. Rotations are counted, because each adds a key version, so the program's
 * next rotation does not replace one that failed.
 */
const isRotation = (transfer: Transfer): boolean => isExecuted(transfer) && transfer.path.endsWith('/rotate')

/** Returns whether a request succeeded but stored nothing, although the same request writes in a run without faults. */
const isSilentlyLost = (transfer: Transfer): boolean => {
  const usual = transfer.exchange.position?.usual
  return isSuccessStatus(transfer.status) && !isExecuted(transfer) && usual !== undefined && hasWritten(usual)
}

/**
 * Returns the failed requests to one path that the program never made up for with a later successful request.
 *
 * Vault merges the writes to a role or a configuration, so a later write makes up for a failed one only if it sets the
 * same fields. For example, a successful write of `policies` does not make up for a failed write of `ttl`. Only
 * `constantFields`, the fields that every run without faults writes, are checked in this way.
 *
 * A write that was silently lost needs a later one with the same body, because the program had no reason to retry. For
 * example, the revocation of another token does not make up for a lost revocation.
 */
function findDropped(
  sent: readonly Transfer[],
  isDone: (transfer: Transfer) => boolean,
  constantFields: ReadonlySet<string>,
): readonly Transfer[] {
  const lastDone = sent.findLastIndex(isDone)
  const lastSet = new Map(
    sent.flatMap((transfer, at) => (isDone(transfer) ? listFields(transfer).map((field) => [field, at] as const) : [])),
  )
  const isLost = (field: string, at: number): boolean => constantFields.has(field) && (lastSet.get(field) ?? -1) < at
  return sent.filter((transfer, at) => {
    if (!isFailed(transfer) || transfer.exchange.isWithdrawn === true) return false
    if (isSilentlyLost(transfer))
      return !sent.slice(at + 1).some((later) => isDone(later) && isDeepStrictEqual(later.sent, transfer.sent))
    return at > lastDone || listFields(transfer).some((field) => isLost(field, at))
  })
}

export function compareAnswers({ baselines, trial, isDaemon, generalize, isIgnored }: Comparison): Difference[] {
  // All writes to a path form one group, because a program may retry with another method, such as a PUT after a PATCH.
  const nameGroup = ({ exchange, path }: Transfer): string =>
    `${exchange.kind === 'read' ? exchange.key.split(' ', 1)[0] : 'write'} ${generalize(path)}`
  const group = ({ transfers }: Recording): Map<string, Transfer[]> =>
    groupBy(
      transfers.filter(({ exchange, path }) => exchange.kind !== 'login' && !isRenewal(exchange) && !isIgnored(path)),
      nameGroup,
    )
  const usualGroups = baselines.map(group)
  const groups = group(trial)
  return [...new Set(usualGroups.flatMap((each) => [...each.keys()]))].flatMap((place): Difference[] => {
    const usual = usualGroups.map((each) => (each.get(place) ?? []).filter(({ exchange }) => isAnswered(exchange)))
    const [sample] = usual.flat()
    if (sample === undefined) return []
    // An error counts as an answer only if it is a 404 or also occurs without faults. Any other error may mean that the
    // retry lost its body or its token.
    const statuses = new Set([404, ...usual.flat().map(({ status }) => status)])
    const isDone = (transfer: Transfer): boolean =>
      (isExecuted(transfer) && !isReading(transfer)) ||
      (!isFailed(transfer) && !transfer.exchange.isAbandoned && (isExecuted(transfer) || statuses.has(transfer.status)))
    const sent = groups.get(place) ?? []
    const fields = new Set(usual.flat().flatMap(listFields))
    const constantFields = [...fields].filter((field) =>
      usual.every((transfers) => transfers.some((transfer) => listFields(transfer).includes(field))),
    )
    const dropped = findDropped(sent, isDone, new Set(constantFields))
    const request = showName(`${(dropped[0] ?? sample).exchange.key.split(' ', 1)[0]} ${generalize(sample.path)}`)
    const describe = (text: string, ignore: string | null): Difference[] => {
      const unanswered = dropped.map(({ exchange }) => exchange)
      return [{ kind: 'answer', place, text, ignore, unanswered }]
    }
    if (dropped.length > 0) return describe(`${request} did not get through in the end.`, null)
    const counts = usual.map((transfers) => transfers.filter((each) => isReading(each) || isRotation(each)).length)
    const least = Math.min(...counts)
    if (isDaemon || least === 0) return []
    const answers = sent.filter(isDone).length
    const ignore = writeIgnoreFlag(generalize(sample.path))
    if (answers === 0) return describe(`${request} got no answer, but it gets one without faults.`, ignore)
    // If a program reads a path several times, its next read looks like a retry of a failed one. So a dropped read
    // shows only in the number of answers, which is lower than without faults.
    const isShort = answers < least && sent.some(isFailed) && counts.every((each) => each === least)
    if (!isShort) return []
    return describe(
      `${request} got through ${count(answers, 'time')}, but ${count(least, 'time')} without faults.`,
      ignore,
    )
  })
}
