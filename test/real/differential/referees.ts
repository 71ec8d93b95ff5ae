/** The real servers that fourtwelve can be compared with. */

import type { ListedDifference } from './listed/row.ts'
import { OPENBAO_ROWS } from './listed/openbao/all-rows.ts'
import { VAULT_ROWS } from './listed/vault.ts'

export interface Referee {
  readonly name: string
  readonly program: string
  readonly rows: readonly ListedDifference[]
  /** What fourtwelve plays beside it. */
  readonly edition: 'community' | 'enterprise' | 'openbao'
  /** The names of the areas that are not compared. */
  readonly lacks: readonly string[]
}

const REFEREES: Readonly<Record<string, Referee>> = {
  vault: {
    name: 'Vault',
    program: 'vault',
    rows: VAULT_ROWS,
    edition: 'community',
    lacks: ['namespaces', 'inline-auth'],
  },
  openbao: {
    name: 'OpenBao',
    program: process.env['BAO'] ?? 'bao',
    rows: OPENBAO_ROWS,
    edition: 'enterprise',
    // Its transit engine has changed too much since Vault 1.14, and Vault's dialect has no inline authentication.
    lacks: ['transit', 'inline-auth'],
  },
  'openbao-dialect': {
    name: 'OpenBao',
    program: process.env['BAO'] ?? 'bao',
    rows: OPENBAO_ROWS,
    edition: 'openbao',
    lacks: ['transit'],
  },
}

export function findReferee(name = 'vault'): Referee {
  const referee = REFEREES[name]
  if (referee === undefined) throw new Error(`no real server "${name}": use ${Object.keys(REFEREES).join(' or ')}`)
  return referee
}
