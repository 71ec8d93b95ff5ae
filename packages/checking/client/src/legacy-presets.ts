/**
 * Provides the earlier versions of the client presets that have changed. A name such as `go-1.0.0` has the last
 * release in which the preset behaved that way (docs/upgrading.md#presets-of-100).
 */

import type { ClientPolicy } from './client-policy.ts'

/**
 * For each changed preset, the retry settings in which release 1.0.0 differs from the current preset. In addition, no
 * preset of 1.0.0 honors Retry-After, which is the only difference where the entry is empty.
 */
const RETRIES_OF_1_0_0 = {
  go: {},
  'go-retry-5': {},
  'read-your-writes': {},
  'read-your-writes-retry-5': {},
  'conditional-forward': {},
  'unconditional-forward': {},
  'hvac-retry': { statuses: [412] },
  'fast-retry': { retryServerErrors: true },
  'fast-read-your-writes': { retryServerErrors: true },
} as const

/** In release 1.10.0, `java-retry` also found these words in the name of a secret of KV version 1. */
const JAVA_PATH_OF_1_10_0 =
  '^(?:(?!data/|metadata/)[^/]+/)*(?:auth/.+/login(?:/|$)|auth/token/(?:create(?:/|$)|(?:lookup|renew|revoke)-self$)|sys/wrapping/|sys/leases/(?:renew|revoke)|(?:delete|undelete|destroy)/)'

type ChangedPreset = keyof typeof RETRIES_OF_1_0_0
export type LegacyPreset = `${ChangedPreset}-1.0.0` | 'java-retry-1.9.0' | 'java-retry-1.10.0'
type LegacyPresets = Readonly<Record<LegacyPreset, ClientPolicy & { readonly help: string }>>

export function deriveLegacyPresets(
  current: Readonly<Record<ChangedPreset | 'java-retry' | 'none', ClientPolicy>>,
): LegacyPresets {
  const entries = Object.entries(RETRIES_OF_1_0_0).map(([name, earlier]) => {
    const policy = current[name as ChangedPreset]
    if (policy.retry.kind === 'none') throw new Error(`the preset ${name} must retry`)
    const { retryAfter: _, ...retry } = policy.retry
    return [`${name}-1.0.0`, { ...policy, retry: { ...retry, ...earlier }, help: `${name} as in release 1.0.0.` }]
  })
  const retry = { ...current['java-retry'].retry, statuses: [412, 500, 502, 503, 'lost'] }
  const java = { ...current.none, retry, help: 'java-retry as in release 1.9.0.' }
  const retriesAnyError = { methods: ['DELETE'], path: JAVA_PATH_OF_1_10_0 }
  const byWords = { ...current['java-retry'], retriesAnyError, help: 'java-retry as in release 1.10.0.' }
  return { ...Object.fromEntries(entries), 'java-retry-1.9.0': java, 'java-retry-1.10.0': byWords } as LegacyPresets
}
