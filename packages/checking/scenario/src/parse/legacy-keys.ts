/** The keys and values of release 0.1.0 in scenario files, configurations and faults. The schemas never see them. */

import { DEFAULT_CHANGES_EVERY } from '@fourtwelve/runtime-contract'
import {
  findRenames,
  formatDuration,
  isJsonObject,
  LEGACY_INVARIANTS,
  LEGACY_METRICS,
  LEGACY_MITIGATIONS,
  LEGACY_SWITCHES,
  upgradeName,
  upgradeNames,
  type JsonValue,
  type Renames,
} from '@fourtwelve/protocol'
import type { Path } from '../problems/problem.ts'

const CHANGES_EVERY = formatDuration(DEFAULT_CHANGES_EVERY)

/** Release 0.1.0 drew a lag for each batch or entry (`sample`), whereas a lag now lasts for `changes_every`. */
const LAG: Renames = {
  upgrade(written, warn) {
    const { sample, ...rest } = written
    const isSampled = 'dist' in rest && (sample === 'batch' || sample === 'entry')
    if (isSampled) warn('`sample` in a lag has no effect: remove it; `changes_every` sets how long a random lag lasts')
    const lag = isSampled ? rest : written
    if (lag['dist'] !== 'trace' || 'changes_every' in lag) return lag
    warn(`a trace without \`changes_every\` keeps each value for ${CHANGES_EVERY}: set it to the time between two rows`)
    return { ...lag, changes_every: CHANGES_EVERY }
  },
}

/** @deprecated Use `changes_every` instead of `sample` in a lag. */
export const LEGACY_LAG_PLAN: Renames = { ...LAG, inside: { default: LAG, links: { inside: { '*': LAG } } } }

const THRESHOLDS: Renames = { keys: LEGACY_METRICS }
const MITIGATION: Renames = { values: LEGACY_MITIGATIONS }

/** @deprecated Use the keys and values to which this table maps the old ones, such as `mitigation` for `as`. */
export const LEGACY_SCENARIO: Renames = {
  inside: {
    lag: LEGACY_LAG_PLAN,
    network: { keys: { delivery: 'replication', forward: 'forwarding' } },
    server: { keys: { cost: 'service_time' }, inside: { switches: LEGACY_SWITCHES } },
    crypto: { values: { 'stand-in': 'fake' } },
    steps: {
      keys: { as: 'mitigation' },
      inside: { mitigation: MITIGATION, wait_until: { values: { leader: 'active' } }, lag: LAG },
    },
    clients: { inside: { mitigation: MITIGATION } },
    faults: {
      keys: { minority: 'keep_quorum' },
      inside: { lag: LAG },
      // `do: lag` with `add` was another way to write a spike.
      upgrade: (fault) =>
        'add' in fault && !('lag' in fault)
          ? upgradeNames(fault, { inside: { do: { values: { lag: 'spike' } } } })
          : fault,
    },
    expect: {
      keys: { witnesses: 'must_happen', laws: 'invariants' },
      inside: {
        must_happen: { values: LEGACY_METRICS },
        invariants: { inside: { except: { values: LEGACY_INVARIANTS } } },
        thresholds: THRESHOLDS,
        live: { inside: { thresholds: THRESHOLDS } },
      },
    },
  },
}

/** @deprecated Use `changes_every` in a lag, and the switches to which `LEGACY_SWITCHES` maps the old ones. */
export const LEGACY_SERVE_CONFIG: Renames = { inside: { lag: LEGACY_LAG_PLAN, switches: LEGACY_SWITCHES } }

/** @deprecated To get the default of `entries` or `delay` in the control API, omit the key instead of sending null. */
export const LEGACY_FAULT_BODY: Renames = {
  inside: { lag: LEGACY_LAG_PLAN },
  upgrade: (body) =>
    Object.fromEntries(
      Object.entries(body).filter(([key, value]) => value !== null || !['entries', 'delay'].includes(key)),
    ),
}

/**
 * Replaces legacy keys in the path of a `--set`. `file` already has the current names, and shows which words select
 * list items.
 */
export function upgradePath(
  file: JsonValue | undefined,
  words: readonly string[],
  renames?: Renames,
): readonly string[] {
  const [word, ...rest] = words
  if (word === undefined || renames === undefined) return words
  if (Array.isArray(file)) return [word, ...upgradePath(undefined, rest, renames)]
  const key = upgradeName(word, renames.keys)
  return [key, ...upgradePath(isJsonObject(file) ? file[key] : undefined, rest, findRenames(renames, key))]
}

/** Returns a path with the keys that `file` uses, so that an error below an old key has the right line. */
export function findWrittenPath(file: JsonValue | undefined, path: Path, renames?: Renames): Path {
  const [part, ...rest] = path
  if (part === undefined || renames === undefined) return path
  if (Array.isArray(file)) return [part, ...findWrittenPath(file[Number(part)], rest, renames)]
  if (!isJsonObject(file)) return path
  const key = String(part)
  const written = Object.hasOwn(file, key)
    ? key
    : (Object.keys(file).find((old) => upgradeName(old, renames.keys) === key) ?? key)
  return [written, ...findWrittenPath(file[written], rest, findRenames(renames, key))]
}
