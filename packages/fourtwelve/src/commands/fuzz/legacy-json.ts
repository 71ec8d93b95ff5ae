/** The JSON fields of `fuzz` in release 0.1.0. They are printed after today's. */

import { LEGACY_INVARIANTS, LEGACY_RUN_VERDICTS, type Renames } from '@fourtwelve/protocol'

const INVARIANT: Renames = { values: LEGACY_INVARIANTS }

/** @deprecated Read the fields to which this table maps the old ones, such as `finding` for `found`. */
export const LEGACY_FUZZ_JSON: Renames = {
  keys: { unended: 'unfinished', broken: 'violated', found: 'finding' },
  inside: {
    violated: INVARIANT,
    finding: {
      keys: {
        law: 'invariant',
        broken: 'violated',
        stillBroken: 'violated_after_shrinking',
        prose: 'explanation',
        withoutMutant: 'without_mutant',
      },
      inside: {
        invariant: INVARIANT,
        violated: INVARIANT,
        violated_after_shrinking: INVARIANT,
        without_mutant: { values: LEGACY_RUN_VERDICTS },
      },
    },
  },
}
