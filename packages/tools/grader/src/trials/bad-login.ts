/**
 * The trial `bad-login` replaces the password, secret ID or JWT in the client's login with a wrong one, and checks that
 * the client does not keep retrying.
 */

import { isJsonObject } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import { parseBody, type Arrival, type Exchange } from '../gateway/exchanges.ts'
import type { Ending, RunContext, Trial, TrialRun, Verdict } from './trial.ts'

/** The number of failed logins that locks a user out. This is Vault's default `lockout_threshold`. */
const LOCKING_LOGINS = 5
/**
 * How long a client is watched after its first rejected login, in addition to the duration of its run without faults.
 * This is long enough for a client that waits 1 s and doubles each wait, whose fifth attempt comes after 15 s.
 */
const WATCHED_MS = 30_000

const CREDENTIALS: readonly string[] = ['password', 'secret_id', 'jwt']
const INVALID = 'made-invalid-by-fourtwelve'
const INLINE = 'Its inline logins are not tested, and can cause a lockout.'

/**
 * Replaces the credentials in a login's body with invalid ones. The body may be JSON or a form, because Vault accepts
 * both.
 */
function spoilCredentials(body: Buffer): Buffer {
  const json = parseBody(body)
  const fields = isJsonObject(json) ? Object.entries(json) : [...new URLSearchParams(body.toString())]
  const spoiled = fields.map(([name, value]) => [name, CREDENTIALS.includes(name) ? INVALID : value] as const)
  // The result is always JSON. Vault parses a body that looks like JSON as JSON, whatever its Content-Type says.
  return Buffer.from(JSON.stringify(Object.fromEntries(spoiled)))
}

/**
 * Returns a key for the user or role that a login is for, because Vault counts failed logins separately for each. A
 * user's name is in the path, and a role is in the body.
 */
function nameAccount(path: string, body: Buffer): string {
  const json = parseBody(body)
  const fields = isJsonObject(json) ? json : Object.fromEntries(new URLSearchParams(body.toString()))
  return JSON.stringify([path, fields['role_id'], fields['role']])
}

export const badLogin: Trial = ({ positions, baselineMs }) => ({
  exposed: positions.filter(({ usual }) => usual.kind === 'login'),
  share: 'few',
  isOnePerRun: true,
  isHopeless: true,
  whyUnmet: 'It sent no password, secret ID or JWT.',
  ...(positions.some(({ usual }) => usual.hasInlineLogin) ? { whyUnmet: INLINE, untestable: INLINE } : null),
  start: (run) => Promise.resolve(startRun(run, WATCHED_MS + baselineMs)),
})

/**
 * Starts one run of `bad-login`. The targeted login, and every later login at the same path, gets wrong credentials.
 */
function startRun({ targets, endAfter }: RunContext, watchedMs: number): TrialRun {
  const met: Exchange[] = []
  const failures = new Map<string, number>()
  let first: Arrival | null = null
  let most = 0
  return {
    async handle(arrival, send) {
      const { position, key, path } = arrival
      if (position !== null && targets.has(position)) first ??= arrival
      if (key !== first?.key) {
        await send()
        return
      }
      let account = ''
      const exchange = await send({
        rewrite(body) {
          account = nameAccount(path, body)
          return spoilCredentials(body)
        },
      })
      if (exchange.status < 400) return
      met.push(exchange)
      failures.set(account, (failures.get(account) ?? 0) + 1)
      most = Math.max(most, failures.get(account) ?? 0)
      endAfter(most >= LOCKING_LOGINS ? 0 : watchedMs)
    },
    judge(ending) {
      const position = first?.position ?? null
      if (position === null) return []
      if (met.length === 0) return [{ position, result: 'not-exercised', reason: '', met, isUnaffected: true }]
      return [{ position, met, ...judgeLogins(most, met, ending) }]
    },
  }
}

function judgeLogins(
  most: number,
  met: readonly Exchange[],
  { code, until, exchanges }: Ending,
): Pick<Verdict, 'result' | 'reason'> {
  const sent = `It sent the rejected login ${most === 1 ? 'once' : count(most, 'time')}`
  if (most >= LOCKING_LOGINS) return { result: 'fail', reason: `${sent}: a lockout.` }
  // A client that is still running may have given up on the login anyway: it is a daemon, or it has moved on to other
  // requests.
  const hasGoneOn = until !== null || exchanges.findLast(({ kind }) => kind !== 'status') !== met.at(-1)
  if (code !== null || (hasGoneOn && most === 1)) return { result: 'pass', reason: `${sent}.` }
  return {
    result: 'fail',
    reason: `${sent}, and kept on.`,
  }
}
