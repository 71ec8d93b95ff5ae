/**
 * Two clients that renew their token for 40 days (docs/guides/long-tests.md). They are not in `CLIENTS`, because
 * `grade` runs a client in real time.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { Client } from './client.js'

const DAYS = 40
const TTL_HOURS = 24
const RENEWAL_HOURS = 12

class RenewingClient extends Client {
  /** Vault does not reject a renewal near the maximum TTL. It only grants less time. */
  async handleShortLease() {}

  async work() {
    for (let hours = 0; hours < DAYS * 24; hours += RENEWAL_HOURS) {
      await sleep(RENEWAL_HOURS * 3_600_000)
      const { auth } = await this.request('POST', 'auth/token/renew-self', {})
      if (auth.lease_duration < TTL_HOURS * 3_600) await this.handleShortLease()
    }
  }
}

/** @type {Record<'broken' | 'correct', import('./client.js').Variation>} */
export const LONG_LIVED = {
  broken: {
    name: 'renews-past-max-ttl',
    description: 'Renews its token forever, and never logs in again.',
    Client: RenewingClient,
  },
  correct: {
    name: 'logs-in-at-max-ttl',
    description: 'Renews its token, and logs in again when Vault no longer extends it.',
    Client: class extends RenewingClient {
      handleShortLease() {
        return this.login()
      }
    },
  },
}

/** Runs one of these clients. The caller passes `simulate`, so that the benchmark can use the installed package. */
export function runLongLived(simulate, options, variation) {
  const given = { users: { ci: { password: 'pw', token_ttl: `${TTL_HOURS}h` } } }
  return simulate({ given, limits: { time: '1000h' }, ...options }, ({ url }) => new variation.Client({ url }).run())
}
