/** The encryption key of the barrier, as it is stored. */

import { NO_INDEX, type Micros, type WalIndex } from '@fourtwelve/protocol'
import { KEYRING_KEY } from '../storage/keys.ts'
import { Store } from '../storage/store.ts'

/** Stored at KEYRING_KEY. Nothing is encrypted with it: only its description is simulated. */
export interface Keyring {
  readonly term: number
  readonly installTime: Micros
  readonly created: Micros
  /** The last log index before the key was installed. */
  readonly after: WalIndex
  /** Vault rotates the key on its own after so many encryptions. */
  readonly maxOperations: number
  /** The rotation interval in seconds, or 0 for none. */
  readonly interval: number
  readonly enabled: boolean
}

const FIRST_TERM = 1
export const OPERATIONS_MAX = 3_865_470_566

export const newKeyring = (now: Micros): Keyring => ({
  term: FIRST_TERM,
  installTime: now,
  created: now,
  after: NO_INDEX,
  maxOperations: OPERATIONS_MAX,
  interval: 0,
  enabled: true,
})

export function keyringOf({ store }: { readonly store: Store }): Keyring {
  const keyring = store.get<Keyring>(KEYRING_KEY)
  if (keyring === undefined) throw new Error(`the store lacks ${KEYRING_KEY}, which every cluster starts with`)
  return keyring
}

/**
 * Returns the term of the key that encrypts new batch tokens. A node that has not applied that term cannot decrypt
 * them.
 */
export const keyTermOf = ({ store }: { readonly store: Store }): number =>
  store.get<Keyring>(KEYRING_KEY)?.term ?? FIRST_TERM
