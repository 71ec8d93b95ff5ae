/** The correct clients of the corpus. No tool may fail them. */

import { randomBytes, randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { Client, PATIENCE_MS } from './client.js'
import {
  CheckAndSetClient,
  Daemon,
  ForwardingClient,
  ImpatientClient,
  LeaderClient,
  LockingClient,
  RenamingClient,
  ProvidedTokenClient,
  RestartingClient,
  TokenStoringClient,
} from './styles.js'

/** @type {import('./client.js').Variation[]} */
export const CORRECT = [
  { name: 'retries-each-request', description: 'Retries each request, and sends `X-Vault-Index`.', Client },
  {
    name: 'restarts-its-work',
    description: 'Retries a 412, and begins its work again after any other error.',
    Client: RestartingClient,
  },
  { name: 'forwards-everything', description: 'Sends `X-Vault-Forward`, and no index.', Client: ForwardingClient },
  {
    name: 'forwards-if-behind',
    description: 'Sends `X-Vault-Inconsistent` with its index.',
    Client: class extends Client {
      headers() {
        return { ...super.headers(), 'X-Vault-Inconsistent': 'forward-active-node' }
      }
    },
  },
  {
    name: 'follows-the-leader',
    description: 'Asks for `leader_address` before each retry, and goes on there.',
    Client: class extends LeaderClient {
      async prepareRetry(call) {
        await this.goToLeader()
        return call
      }
    },
  },
  {
    name: 'reads-until-fresh',
    description: 'Sends no index, and reads until it sees the version that it wrote.',
    Client: class extends Client {
      rememberIndex() {}

      async publish(secret) {
        this.version = (await this.write('app', secret)).data.version
      }

      async readBack() {
        for (const start = this.now(); this.now() - start < PATIENCE_MS; await sleep(300)) {
          const { data, metadata } = (await this.request('GET', 'secret/data/app')).data
          if (metadata.version >= this.version) return data.password
        }
        throw new Error('The write did not appear')
      }
    },
  },
  {
    name: 'check-and-set',
    description: 'Uses check-and-set, and recognizes its own write after a conflict.',
    Client: CheckAndSetClient,
  },
  { name: 'holds-a-lock', description: 'Takes a lock with a random owner, and releases it.', Client: LockingClient },
  {
    name: 'generates-values',
    description: 'Stores a random password and a timestamp under a random name.',
    Client: class extends Client {
      async work() {
        await super.work()
        const account = { password: randomBytes(12).toString('hex'), created: Math.floor(Date.now() / 1_000) }
        await this.write(`accounts/${randomUUID()}`, account)
      }
    },
  },
  {
    name: 'renames-and-cleans-up',
    description: 'Takes a new name for each attempt, and lets the active node delete the name of a failed one.',
    Client: class extends RenamingClient {
      /** A failed write returns no index, so only the active node is sure to know whether it was executed. */
      send(url, call, headers = this.headers()) {
        const isCleanup = call.path.startsWith('secret/metadata/accounts/')
        return super.send(url, call, isCleanup ? { ...headers, 'X-Vault-Forward': 'active-node' } : headers)
      }
    },
  },
  { name: 'stores-a-token', description: 'Creates a child token, and stores it.', Client: TokenStoringClient },
  {
    name: 'uses-provided-token',
    description: 'Logs in only if `VAULT_TOKEN` is not set.',
    getsToken: true,
    Client: ProvidedTokenClient,
  },
  {
    name: 'batch-token',
    description: 'Logs in for a batch token.',
    Client: class extends Client {
      user = 'batch'
    },
  },
  {
    name: 'fetch-follows-redirects',
    description: 'Leaves redirects to `fetch`, and waits a random time that respects `Retry-After`.',
    Client: class extends Client {
      redirectMode() {
        return 'follow'
      }

      backOff(retry, elapsedMs, { retryAfter }) {
        const waitMs = super.backOff(retry, elapsedMs)
        return waitMs === null ? null : Math.max(waitMs * (1 + Math.random() / 2), Number(retryAfter ?? 0) * 1_000)
      }
    },
  },
  {
    name: 'stores-its-attempts',
    description: 'Stores how many attempts it has needed.',
    ignoredFields: ['attempts'],
    Client: class extends Client {
      attempts = 0

      attempt(call) {
        this.attempts++
        return super.attempt(call)
      }

      publish(secret) {
        return super.publish({ ...secret, attempts: this.attempts })
      }
    },
  },
  {
    name: 'reads-in-parallel',
    description: 'Sends its first two reads at once, and revokes its token at the end.',
    Client: class extends Client {
      async readPassword() {
        const [password, counter] = await Promise.all([super.readPassword(), super.readCounter()])
        this.counter = counter
        return password
      }

      readCounter() {
        return this.counter
      }

      async run() {
        await super.run()
        // Vault returns 403 if an attempt whose response was lost has revoked the token.
        await this.request('POST', 'auth/token/revoke-self').catch((error) => {
          if (error.status !== 403) throw error
        })
      }
    },
  },
  {
    name: 'notes-its-failure',
    description: 'Gives up after 20 s, stores its error in a new secret, and exits with an error.',
    Client: class extends ImpatientClient {
      work() {
        return super.work().catch(async (error) => {
          await this.write('last-failure', { message: error.message })
          throw error
        })
      }
    },
  },
  { name: 'writes-a-file', description: 'Writes the password to a file, and prints nothing.', output: 'file', Client },
  { name: 'daemon', description: 'Keeps a file up to date, and renews its token.', output: 'daemon', Client: Daemon },
]
