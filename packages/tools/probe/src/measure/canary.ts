/**
 * The key that `--write` writes, reads and removes.
 *
 * Invariant: nothing is written before the token has shown that it can remove the key.
 */

import { asObject, isBehind, isSuccessStatus } from '@fourtwelve/protocol'
import {
  awaitLateWrites,
  describeReply,
  encodePath,
  isQuotaRefusal,
  isUnclearStatus,
  LATE_WRITE_ERROR,
  mayApplyLater,
  measureQuotaWait,
  NOT_SENT,
  OWN_ANSWER,
  type Credentials,
  type Failure,
  type LateWriteCheck,
  type Reply,
  type Request,
  type Server,
  type Target,
  type Timed,
} from '@fourtwelve/real-cluster'
import { UserError } from '@fourtwelve/text'
import { setTimeout as sleep } from 'node:timers/promises'
import { guessCanary, placeCanary, writePolicy, type CanaryPaths } from './canary-path.ts'
import { LateWrites } from './late-writes.ts'

/** The removal is retried for up to this long, which outlasts the election after a crash. */
const REMOVAL_MS_MAX = 45_000
/** The deletion gets at least this long, even if the wait for a late write has used up REMOVAL_MS_MAX. */
const LAST_TRY_MS = 5_000
const CHECK_MS_MAX = 15_000
const RETRY_MS = 250

export interface Canary {
  readonly paths: CanaryPaths
  /** Throws UserError if the server refuses to create the key. */
  write(target: Target, position: number): Promise<Timed | Failure>
  /** Reads the counter in the key. The position is 0 if the node lacks the key, or refuses because it is behind. */
  read(target: Target, signal: AbortSignal): Promise<(Timed & { readonly position: number }) | Failure>
  /** Whether an OpenBao standby admits that it lacks the last write. */
  isMissing(target: Target, signal: AbortSignal): Promise<boolean>
  /** Returns null, or why the key may still exist. */
  remove(listTargets: () => readonly Target[]): Promise<string | null>
}

interface CanaryOptions {
  readonly path: string
  readonly credentials: Credentials
  readonly server: Server
  /** The addresses to use, with the active node first. */
  readonly targets: readonly Target[]
  readonly durationMs: number
  readonly signal: AbortSignal
}

const isSuccess = (reply: Reply | Failure): boolean => 'status' in reply && isSuccessStatus(reply.status)
/** Whether an error is final, so that neither another node nor a retry would help. */
const isRefusal = (reply: Reply | Failure): boolean => 'status' in reply && [400, 403, 404, 405].includes(reply.status)
const readData = (reply: Reply | Failure): Reply['body'] => ('body' in reply ? asObject(reply.body['data']) : {})
const toFailure = (reply: Reply | Failure): Failure => ({ error: describeReply(reply) })
const isUnsent = (reply: Reply | Failure): boolean => 'error' in reply && reply.error === NOT_SENT

const send = ({ endpoint, isShared }: Target, request: Request): Promise<Reply | Failure> =>
  endpoint.send({ ...request, isNewConnection: isShared })

/** Sends a request to one address after the other, and retries temporary failures for about `ms` milliseconds. */
async function sendToAny(
  listTargets: () => readonly Target[],
  request: Request,
  ms: number,
  waitsForQuota = false,
): Promise<Reply | Failure> {
  let reply: Reply | Failure = { error: 'no node answers' }
  const end = performance.now() + ms
  const hasTime = (): boolean => performance.now() < end && request.signal?.aborted !== true
  for (let wait = 0; hasTime() && performance.now() + wait < end;) {
    await sleep(wait)
    wait = RETRY_MS
    for (const target of listTargets()) {
      reply = await send(target, request)
      if (isSuccess(reply) || isRefusal(reply) || isUnsent(reply) || !hasTime()) return reply
      if (!('status' in reply && isQuotaRefusal(reply))) continue
      // Only the removal waits for a quota, because it must not leave the key behind.
      if (!waitsForQuota) return reply
      wait = Math.max(wait, measureQuotaWait(reply))
    }
  }
  return reply
}

export const describeNeeds = (paths: CanaryPaths): string => `The token needs this policy:\n\n${writePolicy(paths)}`

/** Checks the path and the token, by reading and deleting the key before it exists. Throws UserError. */
export async function prepareCanary(options: CanaryOptions): Promise<Canary> {
  const { path, credentials, targets, durationMs, signal } = options
  const ask = (method: Request['method'], asked: string): Promise<Reply | Failure> =>
    sendToAny(() => targets, { method, path: encodePath(asked), credentials, signal }, CHECK_MS_MAX)
  const refuse = (what: string, reply: Reply | Failure, paths: CanaryPaths): UserError => {
    const hint = `\nCheck the token, VAULT_NAMESPACE and the path. ${describeNeeds(paths)}`
    return new UserError(`cannot ${what}: ${describeReply(reply)}${isRefusal(reply) ? hint : ''}`)
  }

  const mount = await ask('GET', `sys/internal/ui/mounts/${path}`)
  if (!isSuccess(mount)) throw refuse(`find the KV engine of ${path}`, mount, guessCanary(path))
  const { type, path: mountPath, options: mountOptions } = readData(mount)
  if ((type !== 'kv' && type !== 'generic') || typeof mountPath !== 'string')
    throw new UserError(`${path} is not in a KV engine: give --write a path such as secret/data/canary`)
  const paths = placeCanary(path, mountPath, [2, '2'].some((two) => two === asObject(mountOptions)['version']) ? 2 : 1)

  checkLifetime(readData(await ask('GET', 'auth/token/lookup-self')), durationMs)
  const read = await ask('GET', paths.key)
  if (!('status' in read) || read.status !== 404) throw refuse(`read ${paths.key}`, read, paths)
  const removal = await ask('DELETE', paths.removal)
  if (!isSuccess(removal)) throw refuse(`delete ${paths.removal}`, removal, paths)
  return createCanary(paths, options, 'index' in mount ? mount.index : null)
}

/** Throws UserError if the token could run out before the key is removed. A token that cannot look itself up passes. */
function checkLifetime({ ttl, num_uses: uses }: Reply['body'], durationMs: number): void {
  if (typeof uses === 'number' && uses !== 0)
    throw new UserError('the token has a limited number of uses, so it could not remove the key: use another token')
  if (typeof ttl === 'number' && ttl > 0 && ttl * 1000 < durationMs + REMOVAL_MS_MAX + CHECK_MS_MAX)
    throw new UserError(
      `the token expires in ${ttl}s, so it might not remove the key: renew it, or use a shorter --duration`,
    )
}

/** `tokenIndex` is an index at which the token existed. */
function createCanary(paths: CanaryPaths, { credentials, server }: CanaryOptions, tokenIndex: string | null): Canary {
  // An OpenBao standby forwards the reads of a token that it lacks, so one that is stuck would seem to have no lag.
  const readHeaders =
    server.product === 'openbao' && tokenIndex !== null ? { ...OWN_ANSWER, 'X-Vault-Index': tokenIndex } : OWN_ANSWER
  const path = encodePath(paths.key)
  let isCreated = false
  let needsCas = false
  let version = 0
  let lastIndex: string | null = null
  /** Whether a failed write may have created the key. */
  let isDoubted = false
  const lateWrites = new LateWrites()
  const noteVersion = (seen: unknown): void => {
    if (typeof seen === 'number') version = Math.max(version, seen)
  }
  // A standby that lacks the key would refuse a write with `cas`, and report a removal without doing it.
  const requireLastWrite = (): Readonly<Record<string, string>> => ({
    ...(lastIndex === null ? {} : { 'X-Vault-Index': lastIndex }),
    ...(server.product === 'openbao' ? { 'X-Vault-Inconsistent': 'forward-active-node' } : {}),
  })

  const readPosition = (reply: Reply | Failure): number => {
    const { position } = paths.kvVersion === 1 ? readData(reply) : asObject(readData(reply)['data'])
    return (typeof position === 'string' && Number(position)) || 0
  }
  const checkLateWrites = async (listTargets: () => readonly Target[]): Promise<LateWriteCheck> => {
    const request: Request = { method: 'GET', path, headers: requireLastWrite(), credentials }
    const reply = await sendToAny(listTargets, request, RETRY_MS)
    if (isUnsent(reply) || isQuotaRefusal(reply)) return 'over'
    if (!isSuccess(reply) && !isRefusal(reply)) return 'silent'
    noteVersion(asObject(readData(reply)['metadata'])['version'])
    lateWrites.seeVersion(version)
    lateWrites.seePosition(readPosition(reply))
    return lateWrites.isPending() ? 'pending' : 'over'
  }

  const canary: Canary = {
    paths,
    async write(target, position) {
      const data = { position: String(position) }
      const options = isCreated && !needsCas ? {} : { options: { cas: isCreated ? version : 0 } }
      const body = paths.kvVersion === 1 ? data : { data, ...options }
      const headers = needsCas ? requireLastWrite() : {}
      const reply = await send(target, { method: 'POST', path, body, headers, credentials })
      if ('status' in reply && isSuccess(reply)) {
        isCreated = true
        lastIndex = reply.index ?? lastIndex
        noteVersion(readData(reply)['version'])
        lateWrites.confirm(version, reply.receivedAt)
        return reply
      }
      const failure = toFailure(reply)
      if (isUnsent(reply)) return failure
      if (!needsCas && failure.error.includes('check-and-set parameter required')) {
        needsCas = true
        return canary.write(target, position)
      }
      if (mayApplyLater(reply)) lateWrites.add(position)
      if ('error' in reply || isUnclearStatus(reply.status)) isDoubted = true
      else if (failure.error.includes('check-and-set') && isDoubted) isCreated = true
      else if (!isCreated && isRefusal(reply))
        throw new UserError(`cannot write ${paths.key}: ${failure.error}\n${describeNeeds(paths)}`)
      // KV version 1 keeps no versions, so only a read before the next write can show that this write was applied.
      if (paths.kvVersion === 1 && mayApplyLater(reply))
        lateWrites.seePosition(readPosition(await send(target, { method: 'GET', path, credentials })))
      if (needsCas && isDoubted)
        noteVersion(asObject(readData(await send(target, { method: 'GET', path, credentials }))['metadata'])['version'])
      return failure
    },
    async read(target, signal) {
      const reply = await send(target, { method: 'GET', path, headers: readHeaders, credentials, signal })
      if ('error' in reply || !([200, 404].includes(reply.status) || isBehind(reply))) return toFailure(reply)
      const position = readPosition(reply)
      lateWrites.seePosition(position)
      return { position, sentAt: reply.sentAt, receivedAt: reply.receivedAt }
    },
    async isMissing(target, signal) {
      if (server.product !== 'openbao' || lastIndex === null) return false
      const headers = { ...OWN_ANSWER, 'X-Vault-Index': lastIndex }
      const reply = await send(target, { method: 'GET', path, headers, credentials, signal })
      return 'status' in reply && isBehind(reply)
    },
    async remove(listTargets) {
      if (!isCreated && !isDoubted) return null
      const end = performance.now() + REMOVAL_MS_MAX
      if (lateWrites.isPending()) await awaitLateWrites(() => checkLateWrites(listTargets), end)
      const request: Request = {
        method: 'DELETE',
        path: encodePath(paths.removal),
        headers: requireLastWrite(),
        credentials,
      }
      const reply = await sendToAny(listTargets, request, Math.max(LAST_TRY_MS, end - performance.now()), true)
      if (!isSuccess(reply)) return describeReply(reply)
      return lateWrites.isPending() ? LATE_WRITE_ERROR : null
    },
  }
  return canary
}
