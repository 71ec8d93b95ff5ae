/** The trial `bad-login`: the node gets a wrong password, secret ID or JWT in place of the client's. */

import { isJsonObject } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import { parseBody, type Arrival, type Exchange } from '../gateway/exchanges.ts'
import type { Ending, RunContext, Trial, TrialRun, Verdict } from './trial.ts'

/** Vault's default `lockout_threshold`. */
const LOCKING_LOGINS = 5
/** How long a client is watched after its first rejected login. Doubled waits from 1 s reach the fifth after 15 s. */
const WATCHED_MS = 30_000

const CREDENTIALS: readonly string[] = ['password', 'secret_id', 'jwt']
const INVALID = 'made-invalid-by-fourtwelve'

/** Vault reads JSON and forms. */
function spoilCredentials(body: Buffer): Buffer {
  const json = parseBody(body)
  const fields = isJsonObject(json) ? Object.entries(json) : [...new URLSearchParams(body.toString())]
  const spoiled = fields.map(([name, value]) => [name, CREDENTIALS.includes(name) ? INVALID : value] as const)
  // A body that begins like JSON is read as JSON, whatever its content type says.
  return Buffer.from(JSON.stringify(Object.fromEntries(spoiled)))
}

/** Vault counts the failures of each user and each role. A user is in the path, and a role in the body. */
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
  start: (run) => Promise.resolve(startRun(run, WATCHED_MS + baselineMs)),
})

/** The credentials are wrong from the target on, in every login at its path. */
function startRun({ targets, endAfter }: RunContext, watchedMs: number): TrialRun {
  const met: Exchange[] = []
  const failures = new Map<string, number>()
  let first: Arrival | null = null
  let most = 0
  return {
    async handle(arrival, send) {
      const { position, key, path } = arrival
      if (position !== null && targets.has(position)) first ??= arrival
      if (key !== first?.key) return void (await send())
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
  // A daemon need not exit to give up, nor need a client that has turned to other requests.
  const hasGoneOn = until !== null || exchanges.findLast(({ kind }) => kind !== 'status') !== met.at(-1)
  if (code !== null || (hasGoneOn && most === 1)) return { result: 'pass', reason: `${sent}.` }
  return {
    result: 'fail',
    reason: `${sent}, and kept on.`,
  }
}
