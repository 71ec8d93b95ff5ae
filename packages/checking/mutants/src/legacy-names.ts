/** The names and numbers that mutants had in release 0.1.0. This file imports nothing that a mutant may replace. */

/** @deprecated Use the current name of a mutant, to which this table maps its old name. */
const NAMES: Readonly<Record<string, string>> = {
  'children-outlive-on-standby': 'child-revocation-skipped',
  'batch-tokens-wait': 'batch-token-412',
  'revoke-orphan-kills-children': 'revoke-orphan-cascades',
  'index-of-the-standby': 'standby-index-returned',
  'active-node-refuses': 'active-node-412',
  'forwards-without-leave': 'forwards-without-permission',
  'ttl-from-first-sight': 'ttl-from-apply-time',
  'waiter-lost': 'response-never-sent',
  'renewed-past-maximum': 'renewed-past-max-ttl',
  'batch-token-owns-a-lease': 'batch-token-has-lease',
  'repeated-write-swallowed': 'duplicate-write-dropped',
  'goes-on-alone': 'shrinks-own-quorum',
  'two-read-views': 'stale-read-view',
  'batch-token-is-stored': 'batch-token-stored',
  'commit-stops-after-heal': 'acks-ignored-after-heal',
}

/** @deprecated Use a mutant's name instead of its number. This table has the old names, which `NAMES` updates. */
const NUMBERS: Readonly<Record<string, string>> = {
  M1: 'no-token-index-check',
  M2: 'off-by-one',
  M3: 'index-before-write',
  M4: 'apply-out-of-order',
  M5: 'children-outlive-on-standby',
  M6: 'stale-token-cache',
  M7: 'batch-tokens-wait',
  M8: 'epoch-ignored',
  M9: 'revoke-orphan-kills-children',
  M10: 'mac-not-checked',
  M11: 'index-of-the-standby',
  M12: 'header-flag-ignored',
  M13: 'oldest-index-kept',
  M14: 'restart-rewinds',
  M15: 'active-node-refuses',
  M16: 'forwards-without-leave',
  M17: 'ttl-from-first-sight',
  M18: 'votes-for-anyone',
  M19: 'waiter-lost',
  M20: 'forwarded-without-check',
  M21: 'forwarded-twice',
  M22: 'uses-counted-on-standby',
  M23: 'renewed-past-maximum',
  M24: 'batch-token-owns-a-lease',
  M25: 'repeated-write-swallowed',
}

export function upgradeMutantName(nameOrNumber: string): string {
  const name = NUMBERS[nameOrNumber.toUpperCase()] ?? nameOrNumber
  return Object.hasOwn(NAMES, name) ? (NAMES[name] ?? name) : name
}

export const downgradeMutantName = (name: string): string =>
  Object.keys(NAMES).find((old) => NAMES[old] === name) ?? name

export const findMutantNumber = (name: string): string | null =>
  Object.keys(NUMBERS).find((number) => upgradeMutantName(number) === name) ?? null
