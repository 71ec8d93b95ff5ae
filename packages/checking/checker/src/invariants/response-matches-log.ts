/**
 * Checks the version in replies to reads and writes of secrets. A deleted version returns 404, any other 200.
 *
 * Reads are not checked with Consul storage, where they are ahead of the applied index, or after a mount may have been
 * removed, because a path may then lead to another secret. Whether a version is deleted is not checked if that happens
 * during the request or in the second before it, or if a clock is skewed.
 */

import { MICROS_PER_SECOND, type CallRecord, type ReplyRecord } from '@fourtwelve/protocol'
import { isRead, outcomeOf } from '../facts/outcome.ts'
import type { RequestWrite } from '../calls/request-writes.ts'
import { counterexample, entryWritten, formatTime, served, type Step } from '../checking/counterexample.ts'
import type { CheckResult, CheckResults, Invariant, Violation } from '../checking/invariant.ts'
import { LruMap } from '../memory/lru-map.ts'
import type { RunFacts } from '../facts/run-facts.ts'
import type { SecretState } from '../calls/secrets.ts'

export const RESPONSE_MATCHES_LOG: Invariant = {
  name: 'response-matches-log',
  statement: "A read returns exactly the version in the log at the node's applied index.",
  start(facts) {
    const keys = new SecretKeys()
    return {
      replyKinds: ['version-returned'],
      reply(call, reply) {
        const { version = 0 } = reply
        if (outcomeOf(call, reply, facts) !== 'ok') return 'not-applicable'
        if (!isRead(call)) {
          const write = facts.writeOf(call, reply)
          if (write?.secret == null) return reply.lastWritten === 0 ? 'not-applicable' : 'log-unknown'
          keys.add(call.path, write.secret.key)
          return checkWrite(write, write.secret.version, call, reply, facts)
        }
        if (facts.calls.mayHaveMoved) return 'secret-may-be-replaced'
        const key = keys.find(call.path)
        return key === undefined ? 'secret-unknown' : checkRead(key, version, call, reply, facts)
      },
      renumber: () => keys.clear(),
    }
  },
}

function checkWrite(
  { last }: RequestWrite,
  version: number,
  call: CallRecord,
  reply: ReplyRecord,
  facts: RunFacts,
): CheckResult {
  if (!facts.ledger.knows(last.index) || facts.writeAt(last) === undefined) return 'log-unknown'
  if (reply.version === version) return 'ok'
  const written = entryWritten(last, `wrote version ${version} of ${call.path}`)
  return explain(written, call, reply, `Expected version ${version}.`)
}

function checkRead(key: string, version: number, call: CallRecord, reply: ReplyRecord, facts: RunFacts): CheckResults {
  const { ledger, clocksAgree } = facts
  const { applied } = reply
  if (applied === undefined) return 'state-unknown'
  if (!ledger.knows(applied)) return 'log-unknown'
  if (!facts.appliedMatchesReads(reply)) return 'reads-ahead'
  const state = ledger.secretAt(key, applied)
  if (state === null) return 'log-unknown'
  const expected = state === 'none' ? 0 : state.version
  if (version !== expected) return explain(lastChange(key, state), call, reply, `Expected version ${expected}.`)
  if (state === 'none' || version === 0) return 'ok'
  const { deletedAt, isDestroyed } = state
  const isFound = reply.status !== 404
  if (deletedAt === null) return isFound ? 'ok' : explain(lastChange(key, state), call, reply, 'Expected 200.')
  const isPast = deletedAt === 0 || deletedAt + MICROS_PER_SECOND <= call.t
  // Each node compares the time of a deletion with its own clock (docs/vault/secrets.md#kv2-deletion-clock).
  const isSure = isDestroyed || (clocksAgree && (isPast || deletedAt > reply.t))
  const isDeleted = deletedAt <= call.t
  // The version is right in any case, but the status cannot be judged.
  if (!isSure) return ['ok', clocksAgree ? 'deletion-time-unclear' : 'clock-skewed']
  if (isFound !== isDeleted) return 'ok'
  const since = deletedAt === 0 ? '' : ` from ${formatTime(deletedAt)} on`
  const expectedStatus = isFound ? `Expected 404${since}.` : `Expected 200, and 404 only${since}.`
  return explain(lastChange(key, state), call, reply, expectedStatus)
}

const lastChange = (key: string, state: SecretState | 'none'): Step | null =>
  state === 'none' ? null : entryWritten(state.entry, `wrote version ${state.version} of ${key}`)

const explain =
  (written: Step | null, call: CallRecord, reply: ReplyRecord, expected: string): Violation =>
  () => {
    const state = reply.applied === undefined ? '' : `, after applying index ${reply.applied}`
    const returned = `returned ${reply.status} and version ${reply.version} for`
    return counterexample([written, served(call, reply, returned, state)], expected)
  }

const PATHS_MAX = 65_536
const MOUNTS_MAX = 1_024

const DATA = '/data/'
const METADATA = '/metadata/'
/** Matches paths that a server may normalize before storing them, so that their key cannot be derived. */
const AMBIGUOUS = /\/\/|[%\\]|\/\.|\/$/

/**
 * Which key in the log belongs to the path of a secret: learned from writes to that path, or to another one in its
 * mount.
 */
class SecretKeys {
  #keys = new LruMap<string, string>(PATHS_MAX)
  /** The common prefix of a mount's keys, up to and including `/metadata/`. */
  #prefixes = new LruMap<string, string>(MOUNTS_MAX)

  add(path: string, key: string): void {
    if (this.#keys.get(path) === key) return
    this.#keys.set(path, key)
    const end = path.indexOf('/')
    const name = path.slice(end + DATA.length)
    if (path.startsWith(DATA, end) && key.endsWith(METADATA + name)) {
      this.#prefixes.set(path.slice(0, end), key.slice(0, key.length - name.length))
    }
  }

  find(path: string): string | undefined {
    const known = this.#keys.get(path)
    if (known !== undefined) return known
    const end = path.indexOf('/')
    const prefix = path.startsWith(DATA, end) ? this.#prefixes.get(path.slice(0, end)) : undefined
    if (prefix === undefined || AMBIGUOUS.test(path)) return undefined
    const key = prefix + path.slice(end + DATA.length)
    this.#keys.set(path, key)
    return key
  }

  /** Forgets all keys, because a renumbered log may have other mounts. */
  clear(): void {
    this.#keys = new LruMap(PATHS_MAX)
    this.#prefixes = new LruMap(MOUNTS_MAX)
  }
}
