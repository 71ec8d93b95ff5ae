/** Clients that mishandle the 307 with which a standby points to the active node. */

import { Client, VaultError } from './client.js'

class ClientWithoutRedirects extends Client {
  attempt(call) {
    return this.send(`${this.url}/v1/${call.path}`, call)
  }

  isRetryable(reply) {
    return reply.status !== 307 && super.isRetryable(reply)
  }
}

/** @type {import('./client.js').Bug[]} */
export const REDIRECT_BUGS = [
  {
    name: 'redirect-is-success',
    description: 'Takes the 307 of a write for a success.',
    changes: 'data',
    Client: class extends Client {
      async redirect(location, call) {
        return call.path.startsWith('secret/') && call.method !== 'GET' ? { status: 204 } : this.send(location, call)
      }
    },
  },
  {
    name: 'redirect-is-error',
    description: 'Treats a 307 as a final error.',
    source: 'https://github.com/nemosupremo/vault-gatekeeper/issues/2',
    changes: 'exit code',
    Client: ClientWithoutRedirects,
  },
  {
    name: 'redirect-drops-token',
    description: 'Follows a 307 without its token.',
    source: 'https://github.com/geofffranks/spruce/issues/91',
    changes: 'exit code',
    Client: class extends Client {
      redirect(location, call) {
        return this.send(location, call, {})
      }
    },
  },
  {
    name: 'redirect-drops-body',
    description: 'Follows a 307 without its body.',
    source: 'https://github.com/djenriquez/vault-ui/issues/90',
    changes: 'exit code',
    Client: class extends Client {
      redirect(location, { method, path }) {
        return this.send(location, { method, path })
      }
    },
  },
  {
    name: 'one-redirect-only',
    description: 'Follows one 307, and fails at a second.',
    changes: 'exit code',
    Client: class extends Client {
      redirect(location, call, count) {
        if (count > 0) throw new VaultError(call, { status: 307 })
        return this.send(location, call)
      }
    },
  },
]
