/** User names and passwords as Vault creates them by default, for PostgreSQL. */

import { randomBase62, wholeSeconds, type CryptoPort, type Micros } from '@fourtwelve/protocol'

const SHOWN_OF_A_NAME = 8
const USERNAME_RANDOM = 20
const USERNAME_MAX = 63

/** Returns `v-<token's display name>-<role>-<random>-<unix seconds>`, with both names cut to 8 characters. */
export const newUsername = (crypto: CryptoPort, now: Micros, displayName: string, role: string): string =>
  [
    'v',
    displayName.slice(0, SHOWN_OF_A_NAME),
    role.slice(0, SHOWN_OF_A_NAME),
    randomBase62(crypto, USERNAME_RANDOM),
    wholeSeconds(now),
  ]
    .join('-')
    .slice(0, USERNAME_MAX)

/** Satisfies databases that ask for a digit, a dash, and letters of both cases. */
export const OF_EACH_KIND = 'A1a-'
export const PASSWORD_LENGTH = 20

export const newPassword = (crypto: CryptoPort): string =>
  OF_EACH_KIND + randomBase62(crypto, PASSWORD_LENGTH - OF_EACH_KIND.length)
