/**
 * Checks `await-state` requests that an OpenBao standby rejected or forwarded because it lacked their index
 * (docs/openbao.md#await-state). `412-justified` and `forwarding-allowed` check whether the index was really
 * missing.
 */

import { formatDuration, isBehind, micros, milliseconds, type CallRecord, type ReplyRecord } from '@fourtwelve/protocol'
import { counterexample, served } from '../checking/counterexample.ts'
import type { CheckResult, Invariant } from '../checking/invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'

/** A wait may appear this much too short, because it is measured with the client's clock instead of the node's. */
const CLOCK_TOLERANCE = milliseconds(1)

export const AWAIT_STATE_WAITS: Invariant = {
  name: 'await-state-waits',
  statement: 'With await-state, a standby gives up only after its whole wait, and then takes the chosen fallback.',
  dialect: 'openbao',
  start: (facts) => ({
    replyKinds: ['index-sent'],
    reply: (call, reply) => check(call, reply, facts),
  }),
}

function check(call: CallRecord, reply: ReplyRecord, { listener }: RunFacts): CheckResult {
  const [first, second] = call.inconsistent ?? []
  const taken = isBehind(reply) ? 'fail' : reply.forwarded === 'inconsistent-header' ? 'forward-active-node' : null
  if (first !== 'await-state' || taken === null) return 'not-applicable'
  if (listener === null) return 'config-unknown'
  const wanted = second ?? listener.consistency_fallback_behavior
  const [waited, wait] = [micros(reply.t - call.t), listener.consistency_max_index_wait]
  if (taken === wanted && waited + CLOCK_TOLERANCE >= wait) return 'ok'
  return () =>
    counterexample(
      [served(call, reply, undefined, ` with await-state, by the fallback ${taken} after ${formatDuration(waited)}`)],
      taken === wanted ? `Expected a wait of ${formatDuration(wait)}.` : `Expected the fallback ${wanted}.`,
    )
}
