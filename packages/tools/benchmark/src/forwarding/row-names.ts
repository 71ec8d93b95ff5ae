/** Names the rows of the tables in the terminal, in the chart and in `forwarding.json`. */

import type { Cell } from '@fourtwelve/text/table'
import type { FirstReadRow } from './result.ts'

/**
 * Maps each default mitigation of the table `first-read` to its name in `forwarding.json`. Other mitigations are saved
 * under their own names.
 */
export const FIRST_READ_ROWS: ReadonlyMap<string, string> = new Map([
  ['none', 'no mitigation'],
  ['go', "the Go client's retries"],
  ['fast-retry', 'quick retries'],
  ['new-token-forwarding', 'allow_forwarding_via_token'],
  ['read-your-writes', 'X-Vault-Index, retry'],
  ['conditional-forward', 'X-Vault-Index, forward'],
  ['batch', 'batch tokens'],
  ['active-only', 'active node only'],
])

/** Returns the name that `--mitigation` takes for a row of the first-read table. */
export const nameMitigation = ({ mitigation }: FirstReadRow): string =>
  [...FIRST_READ_ROWS].find(([, saved]) => saved === mitigation)?.[0] ?? mitigation

/** Returns the lines below a mitigation's name, which give the Vault setting that readers know the mitigation by. */
export const listCaptions = (name: string): readonly Cell[] =>
  name === 'new-token-forwarding' ? [{ text: '(allow_forwarding_via_token)' }] : []
