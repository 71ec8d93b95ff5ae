/**
 * Combines the consistency options of OpenBao's listeners. All simulated listeners share their options, and a
 * configuration does not show which listener the clients use. So each option gets its weakest value.
 */

import {
  DEFAULT_SERVER_CONFIGS,
  formatDuration,
  parseDuration,
  type JsonObject,
  type JsonValue,
  type ListenerStanza,
} from '@fourtwelve/protocol'
import type { Setting } from './config-settings.ts'

interface Option {
  /** A listener that does not set the option has this value. */
  readonly preset: JsonValue
  /** Returns a higher number for a value that protects more requests from lag. */
  readonly rateStrength: (value: JsonValue) => number
}

const DEFAULTS = DEFAULT_SERVER_CONFIGS.openbao.listener

const OPTIONS: Readonly<Record<keyof ListenerStanza, Option>> = {
  consistency_max_index_wait: {
    preset: formatDuration(DEFAULTS.consistency_max_index_wait),
    rateStrength: (wait) => (typeof wait === 'string' ? Number(parseDuration(wait)) : 0),
  },
  consistency_fallback_behavior: {
    preset: DEFAULTS.consistency_fallback_behavior,
    rateStrength: (behavior) => Number(behavior === 'forward-active-node'),
  },
  consistency_missing_header_forward: { preset: DEFAULTS.consistency_missing_header_forward, rateStrength: Number },
}

/** A listener has its type either as a label, as in `listener "tcp"`, or in the key `type`. */
export const hasTypeLabel = ({ path }: Setting): boolean => /^listener\.(?:tcp|unix)(?:\.|$)/.test(path)

/** Returns the identity of the listener that a setting belongs to, or undefined for any other setting. */
export const findListener = (setting: Setting): symbol | undefined =>
  setting.path.startsWith('listener.') ? setting.blocks[hasTypeLabel(setting) ? 1 : 0] : undefined

/** Returns the weakest value of each option that a listener sets, and a warning if the listeners differ. */
export function combineListeners(listeners: readonly JsonObject[]): {
  options: JsonObject
  warnings: readonly string[]
} {
  const options: Record<string, JsonValue> = {}
  const differing: string[] = []
  for (const [name, { preset, rateStrength }] of Object.entries(OPTIONS)) {
    if (listeners.every((listener) => listener[name] === undefined)) continue
    const values = new Set(listeners.map((listener) => listener[name] ?? preset))
    const [weakest = preset] = [...values].toSorted((a, b) => rateStrength(a) - rateStrength(b))
    options[name] = weakest
    if (values.size > 1) differing.push(`${name} = ${JSON.stringify(weakest)}`)
  }
  const warning =
    `The listeners differ, so all clients are simulated with the weakest values: ${differing.join(', ')}. ` +
    'If your clients use only one listener, remove the others from a copy of the configuration.'
  return { options, warnings: differing.length === 0 ? [] : [warning] }
}
