/**
 * Defines the job of the first-read benchmark, and the mitigations under which it runs. The live cluster and the
 * simulation use the same definitions.
 */

import type { ClientPreset } from '@fourtwelve/client'

export interface Mitigation {
  readonly name: string
  readonly preset: ClientPreset
  /** Set if the cluster must be configured with `allow_forwarding_via_token`. */
  readonly forwardsNewTokens?: true
  readonly tokenType?: 'batch'
  /** The node that the read is sent to. `n0` is the active node, and the default is the first standby. */
  readonly reader?: 'n0'
}

export const MITIGATIONS: readonly Mitigation[] = [
  { name: 'no mitigation', preset: 'none' },
  { name: "the Go client's retries", preset: 'go' },
  { name: 'quick retries', preset: 'fast-retry' },
  { name: 'allow_forwarding_via_token', preset: 'none', forwardsNewTokens: true },
  { name: 'X-Vault-Index, retry', preset: 'read-your-writes' },
  { name: 'X-Vault-Index, forward', preset: 'conditional-forward' },
  { name: 'batch tokens', preset: 'none', tokenType: 'batch' },
  { name: 'active node only', preset: 'none', reader: 'n0' },
]

/** Returns the name under which a row of the first-read table is shown. The JSON keeps the row's released name. */
export const labelMitigation = (name: string): string => (name === 'quick retries' ? 'fast-retry' : name)

/** The mitigations of the table `capacity`, by their names in `compare`. */
export const CAPACITY_LABELS: Readonly<Record<string, string>> = {
  go: "the Go client's retries",
  'fast-retry': 'fast-retry',
  'new-token-forwarding': 'allow_forwarding_via_token',
  'disable-performance-standby': 'forward every request',
  'active-only': 'active node only',
  batch: 'batch tokens',
}

export const CREATE_PATH = 'auth/token/create'
export const SECRET_PATH = 'secret/data/app'

export const GIVEN: object = {
  policies: { app: `path "${SECRET_PATH}" { capabilities = ["read"] }` },
  secrets: { [SECRET_PATH]: { color: 'blue' } },
}

export const describeToken = ({ tokenType }: Mitigation): { policies: string[]; ttl: string; type: string } => ({
  policies: ['app'],
  ttl: '1h',
  type: tokenType ?? 'service',
})

export const describeReplication = (forwardsNewTokens = false): object => ({
  allow_forwarding_via_header: true,
  ...(forwardsNewTokens && { allow_forwarding_via_token: 'new_token' }),
})

/** The settings for one row of the first-read table: a number of jobs with one mitigation at one lag. */
export interface JobSettings {
  readonly mitigation: Mitigation
  readonly lagMs: number
  readonly standbys: number
  /** The number of jobs that start per second. */
  readonly rate: number
  readonly jobs: number
}
