/** The JSON fields of `run` and `check` in release 0.1.0. They are printed after today's. */

import { LEGACY_METRICS, type Renames } from '@fourtwelve/protocol'
import { LEGACY_INVARIANT_RESULT } from '@fourtwelve/scenario/legacy-objects'

const COUNTERS: Renames = { keys: LEGACY_METRICS }

export const LEGACY_RUN_JSON: Renames = {
  keys: { laws: 'invariants', witnesses: 'must_happen', unavailable_ms: 'write_outage_ms' },
  inside: {
    steps: { keys: { what: 'action' } },
    invariants: LEGACY_INVARIANT_RESULT,
    must_happen: { inside: { text: { values: LEGACY_METRICS } } },
    counters: COUNTERS,
    clients: { inside: { counters: COUNTERS } },
  },
}

/**
 * @deprecated Read `invariants` instead of `laws`, and the outcomes `ok` and `committed` instead of `done` and
 * `happened`.
 */
export const LEGACY_CHECK_JSON: Renames = {
  keys: { laws: 'invariants' },
  inside: { invariants: LEGACY_INVARIANT_RESULT, outcomes: { keys: { done: 'ok', happened: 'committed' } } },
}
