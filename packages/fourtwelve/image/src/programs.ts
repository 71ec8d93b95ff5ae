/** Describes the two CLIs whose command `status` the image imitates. */

export interface Program {
  readonly name: string
  readonly product: string
  /** The CLI reads the environment variables with these prefixes, and the first prefix has precedence. */
  readonly prefixes: readonly [string, ...string[]]
  /** The CLI prints these values in JSON if the server leaves the fields out. */
  readonly emptyFields: Readonly<Record<string, string>>
}

/** Go prints a time that is not set as `ZERO_TIME`. */
const ZERO_TIME = '0001-01-01T00:00:00Z'

export const VAULT: Program = {
  name: 'vault',
  product: 'Vault',
  prefixes: ['VAULT'],
  emptyFields: { active_time: ZERO_TIME },
}
export const BAO: Program = {
  name: 'bao',
  product: 'OpenBao',
  prefixes: ['BAO', 'VAULT'],
  emptyFields: { build_date: '' },
}
