/** Clients that retry correctly for 20 s, and do harm when their last retry has failed. */

import { randomUUID } from 'node:crypto'
import { ImpatientClient } from './styles.js'

/** @type {import('./client.js').Bug[]} */
export const LAST_RETRY_BUGS = [
  {
    name: 'replaces-unread-password',
    description: 'Takes the error of its last retry for a missing secret, and generates a new password.',
    changes: 'data',
    Client: class extends ImpatientClient {
      readPassword() {
        return super.readPassword().catch(async () => {
          const password = randomUUID()
          await this.write('db', { password })
          return password
        })
      }
    },
  },
  {
    name: 'deletes-unread-secret',
    description: 'Takes a secret for corrupt after its last retry, deletes it, and exits with an error.',
    changes: 'data',
    Client: class extends ImpatientClient {
      readPassword() {
        return super.readPassword().catch(async (error) => {
          await this.request('DELETE', 'secret/metadata/db')
          throw error
        })
      }
    },
  },
  {
    name: 'default-after-last-retry',
    description: 'Stores a default password when its last retry has failed.',
    changes: 'data',
    Client: class extends ImpatientClient {
      readPassword() {
        return super.readPassword().catch(() => 'changeme')
      }
    },
  },
]
