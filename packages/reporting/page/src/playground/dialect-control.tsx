/** Switches between Vault and OpenBao. A scenario file has settings for one of them, so it cannot be switched. */

import { DIALECT_NAMES, DIALECTS } from '@fourtwelve/protocol'
import type { JSX } from 'preact'
import { chooseDialect } from './address.ts'
import { findFlow, type Playground } from './store.ts'

export function DialectControl({ state }: { readonly state: Playground }): JSX.Element {
  const shown = state.wanted.value.dialect ?? 'vault'
  if (state.own.value !== null && findFlow(state) === null) return <span>{DIALECTS[shown].product}</span>
  return (
    <span class="dialects" role="group" aria-label="Server">
      {DIALECT_NAMES.map((name) => (
        <button
          key={name}
          type="button"
          aria-pressed={name === shown}
          onClick={() => name === shown || chooseDialect(state, name === 'vault' ? undefined : name)}
        >
          {DIALECTS[name].product}
        </button>
      ))}
    </span>
  )
}
