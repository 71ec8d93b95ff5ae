/**
 * Defines the job of the first-read benchmark, and the mitigations under which it runs. The live cluster and the
 * simulation use the same definitions.
 */

import type { ClientPreset } from '@fourtwelve/client'
import { DEFAULT_SERVER_CONFIG, MICROS_PER_MS } from '@fourtwelve/protocol'
import type { Cell } from '@fourtwelve/text/table'
import type { FirstReadRow } from './result.ts'

export interface Mitigation {
  /** `--mitigation` takes this name, and all tables and charts show it. */
  readonly name: string
  /** `jsonName` is the value of `mitigation` in the JSON's `firstRead`. */
  readonly jsonName: string
  readonly preset: ClientPreset
  /** Set if the cluster must be configured with `allow_forwarding_via_token`. */
  readonly forwardsNewTokens?: true
  readonly tokenType?: 'batch'
  /** The node that the read is sent to. `n0` is the active node, and the default is the first standby. */
  readonly reader?: 'n0'
}

export const MITIGATIONS: readonly Mitigation[] = [
  { name: 'none', jsonName: 'no mitigation', preset: 'none' },
  { name: 'go', jsonName: "the Go client's retries", preset: 'go' },
  { name: 'fast-retry', jsonName: 'quick retries', preset: 'fast-retry' },
  { name: 'new-token-forwarding', jsonName: 'allow_forwarding_via_token', preset: 'none', forwardsNewTokens: true },
  { name: 'read-your-writes', jsonName: 'X-Vault-Index, retry', preset: 'read-your-writes' },
  { name: 'conditional-forward', jsonName: 'X-Vault-Index, forward', preset: 'conditional-forward' },
  { name: 'batch', jsonName: 'batch tokens', preset: 'none', tokenType: 'batch' },
  { name: 'active-only', jsonName: 'active node only', preset: 'none', reader: 'n0' },
]

export const CAPACITY_MITIGATIONS: readonly string[] = [
  'go',
  'fast-retry',
  'new-token-forwarding',
  'disable-performance-standby',
  'active-only',
  'batch',
]

/** Returns the name that `--mitigation` takes for a row of the first-read table. */
export const nameMitigation = ({ mitigation }: FirstReadRow): string =>
  MITIGATIONS.find(({ jsonName }) => jsonName === mitigation)?.name ?? mitigation

/** Returns the lines below a mitigation's name, which give the Vault setting that readers know the mitigation by. */
export const listCaptions = (name: string): readonly Cell[] =>
  name === 'new-token-forwarding' ? [{ text: '(allow_forwarding_via_token)' }] : []

/** A standby holds a forwarded response for at most this long. */
export const FORWARDED_WAIT_MS_MAX: number =
  DEFAULT_SERVER_CONFIG.replication.best_effort_wal_wait_duration / MICROS_PER_MS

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
