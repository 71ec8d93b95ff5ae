/** Updates the recommendation of `compare` whenever the workload or the lag changes. */

import { computed, effect } from '@preact/signals'
import type { PageAdvice } from '../simulator/advise.ts'
import type { AdvisingClient } from '../simulator/client.ts'
import type { Playground } from './store.ts'

/** A comparison starts only when the lag has rested for this long. */
const REST_MS = 600
const COMPARING = 'Comparing all mitigations at this lag'

export function keepAdvising(
  { data, wanted, lag, facts, advice, doubt }: Playground,
  client: AdvisingClient | null,
): void {
  const scenario = computed(() => wanted.value.scenario)
  const dialect = computed(() => wanted.value.dialect)
  // Both signals are always read, so that a change of either clears the cached advice.
  const isUsual = (): boolean => [scenario.value, dialect.value].every((value) => value == null)
  const adviceByLag = computed(() => new Map<number, PageAdvice>(isUsual() ? [[data.initial.lag, data.advice]] : []))
  effect(() => {
    facts.value = isUsual() ? data.facts : null
    doubt.value = ''
  })
  effect(() => {
    if (typeof advice.value !== 'string') doubt.value = advice.value.doubt
  })
  effect(() => {
    const source = { scenario: scenario.value, dialect: dialect.value, lag: lag.value }
    const known = adviceByLag.value
    advice.value =
      known.get(source.lag) ?? (client === null ? 'Without Web Workers, this page cannot compare.' : `${COMPARING}…`)
    if (known.has(source.lag) || client === null) return undefined
    let stop: (() => void) | undefined
    const timer = setTimeout(() => {
      stop = client.advise({ advise: source, needsFacts: facts.peek() === null }, (message) => {
        if ('facts' in message) facts.value = message.facts
        else if ('runs' in message) advice.value = `${COMPARING}: run ${message.runs}…`
        else if ('problem' in message) advice.value = message.problem
        else {
          known.set(source.lag, message.advice)
          advice.value = message.advice
        }
      })
    }, REST_MS)
    return () => {
      clearTimeout(timer)
      stop?.()
    }
  })
}
