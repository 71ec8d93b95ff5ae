/**
 * The client presets that generated scenarios use. A seed draws one random number for each preset in the order of these
 * lists, so adding, removing or moving a name would change the scenarios of released seeds.
 */

import type { DialectName } from '@fourtwelve/protocol'
import type { ClientLoad } from '@fourtwelve/scenario'

type Presets = readonly ClientLoad['mitigation'][]

const RELEASED: Readonly<Record<DialectName, Presets>> = {
  vault: [
    'none',
    'go',
    'go-no-retry',
    'read-your-writes',
    'conditional-forward',
    'unconditional-forward',
    'go-retry-5',
    'read-your-writes-retry-5',
    'hvac-retry',
    'hvac-retry-5',
    'hvac-read-your-writes',
    'vault-ruby-retry',
    'vault-ruby-retry-20',
    'java-retry',
    'fast-retry',
    'fast-read-your-writes',
    'agent-fail',
    'agent-retry',
    'agent-forward',
    'proxy-fail',
    'proxy-retry',
    'proxy-forward',
  ],
  openbao: [
    'none',
    'go',
    'bao-strong',
    'bao-strong-shared',
    'bao-retry',
    'bao-forward',
    'bao-await',
    'bao-hvac-forward',
    'bao-hvac-await',
  ],
}

/** Without `--wide`, the seeds leave out these presets of `RELEASED`, which are newer than the first seeds. */
const ONLY_WIDE: Presets = ['hvac-read-your-writes', 'vault-ruby-retry-20', 'java-retry']

export const listDrawnPresets = (dialect: DialectName, isWide: boolean): Presets =>
  RELEASED[dialect].filter((preset) => isWide || !ONLY_WIDE.includes(preset))
