/**
 * The state of operations that need several key shares, each sent in its own request. As in Vault, it is only in one
 * node's memory, so a new active node starts over.
 */

/** The seal configuration. It is stored at SEAL_KEY by `sys/init` or a rekey. */
export interface SealConfig {
  readonly shares: number
  /** The number of shares that are needed to unseal. */
  readonly threshold: number
  /** The shares are derived from this nonce, so each new set of shares has a new one. */
  readonly nonce: string
}

export interface KeyOperations {
  /** Shares for `sys/unseal`. */
  unseal: ShareCollection
  /** The generation of a root or recovery token that is in progress, if any. */
  tokenGeneration: TokenGeneration | null
  rekey: Rekey | null
}

export interface ShareCollection {
  readonly nonce: string
  /** The shares submitted so far, in hexadecimal. Their number is limited by the threshold, which is below 256. */
  readonly shares: readonly string[]
}

interface TokenGeneration extends ShareCollection {
  readonly otp: string
}

export interface Rekey extends ShareCollection {
  readonly seal: SealConfig
  readonly requiresVerification: boolean
  /** The new shares that were submitted for verification, or null before the verification begins. */
  readonly verification: ShareCollection | null
  /** If a client restarts a verification that has not begun, Vault creates a nonce that it shows but never uses. */
  readonly early?: ShareCollection
}

export const NO_SHARES: ShareCollection = { nonce: '', shares: [] }

export const createKeyOperations = (): KeyOperations => ({ unseal: NO_SHARES, tokenGeneration: null, rekey: null })
