/**
 * All client presets that a scenario may name: the current ones, and the legacy ones from earlier releases. The help
 * text, the manual and the fuzzer use only the current ones.
 */

import type { ClientPolicy } from './client-policy.ts'
import { CURRENT_PRESETS, type CurrentPreset } from './client-presets.ts'
import { deriveLegacyPresets, type LegacyPreset } from './legacy-presets.ts'

export type ClientPreset = CurrentPreset | LegacyPreset

export const CLIENT_PRESETS: Readonly<Record<ClientPreset, ClientPolicy & { readonly help: string }>> = {
  ...CURRENT_PRESETS,
  ...deriveLegacyPresets(CURRENT_PRESETS),
}
