/** Compares a response with what a scenario expects. */

import type { Cluster } from '@fourtwelve/runtime-contract'
import {
  formatDuration,
  isBehind,
  isEqualJson,
  isSuccessStatus,
  micros,
  textsOf,
  type JsonValue,
  type Micros,
  type ServeInfo,
  type VaultReply,
} from '@fourtwelve/protocol'
import type { OperationEnd } from '../requests/operation.ts'
import { acceptsErrors, type BodyExpectation, type BodyPath, type ReplyExpectation } from '../model/request-template.ts'
import { flattenFields, readExists } from '../model/body-fields.ts'
import { formatValue } from '../problems/format-value.ts'
import { valueAt } from '../requests/request.ts'
import { testPattern } from './patterns.ts'

type Source = Pick<Cluster, 'runtime' | 'revealCredentials'>

/** A live operation took longer than its `within`. That is no failure, because the machine may be slow. */
export interface MissedLimit {
  readonly took: Micros
  readonly within: Micros
}

export function findMissedLimit(
  expect: ReplyExpectation | null,
  end: OperationEnd,
  { runtime }: Source,
): MissedLimit | null {
  const took = micros(end.ended - end.began)
  return runtime === 'live' && expect?.within != null && took > expect.within ? { took, within: expect.within } : null
}

/**
 * Returns a message for each way in which an operation's final response differs from `stated`. In a live run, `within`
 * is left to `findMissedLimit`.
 */
export function checkReply(stated: ReplyExpectation, end: OperationEnd, source: Source): readonly string[] {
  const expect = source.runtime === 'live' ? { ...stated, within: null } : stated
  const { last } = end
  if (last?.kind !== 'reply' && expect.status.includes(0)) return checkDuration(expect, end)
  if (last === null) return ['expected a response, but the client timed out']
  if (last.kind === 'lost') return [`expected a response, but got none: ${last.reason}`]
  const { reply, served } = last.value
  return [
    ...checkStatus(expect, reply, served),
    ...checkText('error', expect.error, textsOf(reply.body?.['errors'])),
    ...checkText('warning', expect.warning, textsOf(reply.body?.['warnings'])),
    ...expect.body.flatMap((item) => checkBody(item, reply.body, source)),
    ...checkServed(expect, served),
    ...checkDuration(expect, end),
  ]
}

/**
 * Joins errors into one line, such as `permission denied; invalid token`. It also flattens Vault's multi-line format,
 * which starts with `2 errors occurred:`.
 */
export const joinErrors = (errors: readonly string[]): string =>
  errors
    .map((error) =>
      error
        .replace(/^\d+ errors? occurred:\s*\* /, '')
        .replaceAll(/\s*\n\s*\* /g, '; ')
        .replaceAll(/\s+/g, ' ')
        .trim(),
    )
    .join('; ')

/** Why a request was rejected, in one line. Empty if the response has no error. */
export function rejectionReason(reply: VaultReply, { unsupported, required, applied }: ServeInfo): string {
  const errors = textsOf(reply.body?.['errors'])
  // For a feature that is not simulated, the last error says so and names what is available.
  if (unsupported !== undefined) return errors.at(-1) ?? notSimulated([unsupported])
  if (isBehind(reply) && required > applied) return `required #${required}, applied #${applied}`
  return joinErrors(errors)
}

/** Names what requests need and only a real Vault has: `not simulated: pki, auth/ldap`. */
export const notSimulated = (unsupported: readonly string[]): string => `not simulated: ${unsupported.join(', ')}`

function checkStatus(expect: ReplyExpectation, reply: VaultReply, served: ServeInfo): readonly string[] {
  const { status, body } = expect
  const isExpected =
    status.length > 0
      ? status.includes(reply.status)
      : isSuccessStatus(reply.status) || body.length === 0 || acceptsErrors(expect)
  if (isExpected) return []
  const reason = rejectionReason(reply, served)
  return [`expected status ${status.join(' or ') || '2xx'}, got ${reply.status}${reason === '' ? '' : ` (${reason})`}`]
}

function checkText(kind: string, expected: string | null, texts: readonly string[]): readonly string[] {
  if (expected === null || texts.some((text) => text.includes(expected))) return []
  return [`expected ${kind} "${expected}", got ${texts.length === 0 ? 'none' : `"${joinErrors(texts)}"`}`]
}

function checkBody(item: BodyExpectation, body: VaultReply['body'], source: Source): readonly string[] {
  const value = valueAt(body, item.path) ?? null
  const where = item.path.join('.')
  const got = JSON.stringify(value)
  switch (item.is) {
    case 'present':
      return value === null ? [`expected ${where} in the body, got none`] : []
    case 'absent':
      return value === null ? [] : [`expected no ${where} in the body, got ${got}`]
    case 'matching': {
      const expected = `expected ${where} to match ${item.pattern}`
      if (body === null || value === null) return [`${expected}, got none`]
      const real = textOf(valueAt(source.revealCredentials?.(body) ?? body, item.path) ?? null)
      const isMatch = testPattern(item.pattern, real)
      if (isMatch === null)
        return [`${expected}, but that pattern takes too long: avoid nested repetition, as in (a+)+`]
      return isMatch ? [] : [`${expected}, got ${real === textOf(value) ? '' : 'a credential that is shown as '}${got}`]
    }
    case 'equal':
      return isEqualJson(item.to, value)
        ? []
        : [
            `expected ${where} to be ${JSON.stringify(item.to)}, ${explainOtherPath(item.path, item.to, body) ?? `got ${got}`}`,
          ]
  }
}

/**
 * Returns the correction if the response has all the expected values, but also has more fields, or has the values
 * inside the `data` of a KV secret.
 */
function explainOtherPath(path: BodyPath, wanted: JsonValue, body: VaultReply['body']): string | null {
  const isMet = ([name, value]: readonly [string, JsonValue]): boolean => {
    const real = valueAt(body, name.split('.')) ?? null
    return real !== null && (readExists(value) ?? isEqualJson(value, real))
  }
  const where = path.join('.')
  const mayBeInSecret = where === 'data' || valueAt(body, path) === undefined
  for (const prefix of mayBeInSecret ? ['', 'data.', 'data.data.'] : ['']) {
    const fields = flattenFields(wanted, prefix + where)
    if (!fields.every(isMet)) continue
    const reason = prefix === '' ? 'it has more fields' : `the response has that in ${prefix}${where}`
    return `but ${reason}: write \`body: ${formatValue(Object.fromEntries(fields))}\``
  }
  return null
}

const textOf = (value: JsonValue): string => (typeof value === 'string' ? value : JSON.stringify(value))

function checkServed({ servedBy, forwarded }: ReplyExpectation, served: ServeInfo): readonly string[] {
  const isForwarded = served.forwarded !== null
  const isExpected =
    forwarded === null || (typeof forwarded === 'boolean' ? forwarded === isForwarded : forwarded === served.forwarded)
  const wanted = typeof forwarded === 'string' ? `forwarded (${forwarded})` : forwarded ? 'forwarded' : 'not forwarded'
  const mismatch =
    typeof forwarded === 'string' && isForwarded
      ? `expected the cause of the forwarding to be "${forwarded}", got "${served.forwarded}"`
      : `expected it to be ${wanted}, but it was ${isForwarded ? `forwarded (${served.forwarded})` : 'not forwarded'}`
  return [
    ...(servedBy === null || servedBy === served.servedBy
      ? []
      : [`expected ${servedBy} to serve it, but ${served.servedBy} did`]),
    ...(isExpected ? [] : [mismatch]),
  ]
}

function checkDuration({ after, within }: ReplyExpectation, end: OperationEnd): readonly string[] {
  const duration = micros(end.ended - end.began)
  if (after !== null && duration < after)
    return [`expected a duration of at least ${formatDuration(after)}, got ${formatDuration(duration)}`]
  if (within !== null && duration > within)
    return [`expected a duration of at most ${formatDuration(within)}, got ${formatDuration(duration)}`]
  return []
}
