/** Shows the command that gives the figures of the chosen row in a terminal. */

import type { JSX } from 'preact'
import { CodeBlock, CommandBlock } from '../frame/copy.tsx'
import { lagOption } from '../lag/lag-option.ts'
import { findFlow, isSameRun, type Playground } from './store.ts'
import { formatSeconds } from './url-state.ts'

const FILE = 'scenario.yaml'

/** Returns the arguments that load the shown workload, or null for a scenario that exists only in the URL. */
function nameWorkload(state: Playground): readonly string[] | null {
  const [own, flow, { source }] = [state.own.value, findFlow(state), state.data]
  if (own === null) return []
  if (flow === null) return own.text === source?.text ? source.words : null
  return state.scenario.value === null ? [] : ['--flow', flow]
}

export function SameRun({ state }: { readonly state: Playground }): JSX.Element {
  const own = state.own.value
  const { identity, plan, ...recorded } = state.recorded.value
  const { mitigation } = state.current.value
  const isKnown = isSameRun(recorded, state.wanted.value)
  const lag = own === null || plan === undefined ? formatSeconds(state.lag.value) : isKnown ? lagOption(plan) : '…'
  const workload = nameWorkload(state)
  // A file's own lag needs no option, and `--lag` cannot state a trace or the lags of single links.
  const isOwnLag = workload === state.data.source?.words && state.lag.value === state.data.source.lag
  const words = [
    ...(workload ?? [FILE]),
    ...(own?.dialect === undefined ? [] : ['--dialect', own.dialect]),
    ...(isOwnLag ? [] : [`--lag ${lag}`]),
    '--runs 1',
    // The terminal shows only a few rows by itself, but `none` is always among them.
    ...(mitigation === 'none' ? [] : ['--only', mitigation]),
  ]
  return (
    <>
      {lag === null && !isOwnLag ? null : (
        <CommandBlock
          title={workload === null ? `The same run, after you save ${FILE}` : 'The same run on your machine'}
          text={`npx fourtwelve compare ${words.join(' ')}`}
        />
      )}
      <p class="identity">
        seed {identity.seed}, fingerprint {isKnown ? identity.fingerprint : '…'}
      </p>
      {own === null || findFlow(state) !== null ? null : (
        <details open={workload === null}>
          <summary>The scenario</summary>
          <CodeBlock title={workload === null ? `In ${FILE}` : 'As this page has read it'} text={own.text} />
        </details>
      )}
    </>
  )
}
