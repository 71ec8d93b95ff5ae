/** Clients that retry the wrong requests, too briefly or too fast. */

import { setTimeout as sleep } from 'node:timers/promises'
import { Client } from './client.js'
import { LeaderClient, ProvidedTokenClient, RestartingClient } from './styles.js'

const EXTRA_READS = 33
const { now: clockAtImport } = Date

const withoutRetryOf = (status, Base = Client) =>
  class extends Base {
    isRetryable(reply) {
      return reply.status !== status && super.isRetryable(reply)
    }
  }

/** @type {import('./client.js').Bug[]} */
export const RETRY_BUGS = [
  {
    name: 'no-retries',
    description: 'Retries nothing.',
    source: 'https://github.com/sitture/env-config/pull/174',
    changes: 'exit code',
    Client: class extends Client {
      isRetryable() {
        return false
      }
    },
  },
  {
    name: 'trusts-the-leader',
    description: 'Sends every request to `leader_address`, and retries nothing.',
    changes: 'exit code',
    Client: class extends LeaderClient {
      isRetryable() {
        return false
      }

      async run() {
        await this.goToLeader()
        await super.run()
      }
    },
  },
  {
    name: 'no-retry-of-412',
    description: 'Treats a 412 as a final error.',
    source: 'https://github.com/jopenlibs/vault-java-driver/pull/68',
    changes: 'exit code',
    Client: withoutRetryOf(412),
  },
  {
    name: 'prefers-provided-token',
    description: 'Treats a 412 as a final error, and logs in only if `VAULT_TOKEN` is not set.',
    changes: 'exit code',
    getsToken: true,
    Client: withoutRetryOf(412, ProvidedTokenClient),
  },
  {
    name: 'no-retry-of-429',
    description: 'Treats a 429 as a final error.',
    source: 'https://github.com/concourse/concourse/pull/8461',
    changes: 'exit code',
    Client: withoutRetryOf(429),
  },
  {
    name: 'no-retry-of-500',
    description: 'Treats a 500 as a final error.',
    source: 'https://github.com/hashicorp/terraform-provider-vault/pull/355',
    changes: 'exit code',
    Client: withoutRetryOf(500),
  },
  {
    name: 'no-retry-of-502',
    description: 'Treats a 502 as a final error.',
    changes: 'exit code',
    Client: withoutRetryOf(502),
  },
  {
    name: 'no-retry-of-503',
    description: 'Treats a 503 as a final error.',
    changes: 'exit code',
    Client: withoutRetryOf(503),
  },
  {
    name: 'no-retry-of-connection',
    description: 'Treats a broken connection as a final error.',
    changes: 'exit code',
    Client: withoutRetryOf(0),
  },
  {
    name: 'retries-only-reads',
    description: 'Does not retry a POST.',
    changes: 'exit code',
    Client: class extends Client {
      isRetryable(reply, { method }) {
        return method !== 'POST' && super.isRetryable(reply)
      }
    },
  },
  {
    name: 'no-retry-of-login',
    description: 'Retries everything but its login.',
    source: 'https://github.com/Banno/vault4s/issues/474',
    changes: 'exit code',
    Client: class extends Client {
      isRetryable(reply, { path }) {
        return !path.includes('/login/') && super.isRetryable(reply)
      }
    },
  },
  {
    name: 'fortieth-request',
    description: 'Sends 40 requests, and does not retry the last.',
    changes: 'exit code',
    Client: class extends Client {
      async readBack() {
        for (let count = 0; count < EXTRA_READS; count++) await this.read('db')
        return (await this.requestOnce('GET', 'secret/data/app')).data.data.password
      }
    },
  },
  {
    name: 'sleeps-instead',
    description: 'Sleeps for a second after its login, instead of retrying a 412.',
    source: 'https://github.com/bank-vaults/bank-vaults/issues/1500',
    changes: 'exit code',
    Client: class extends withoutRetryOf(412) {
      async login() {
        await super.login()
        await sleep(1_000)
      }
    },
  },
  {
    name: 'parses-every-body',
    description: "Parses a load balancer's error page as JSON, and throws.",
    changes: 'exit code',
    Client: class extends Client {
      parse(status, text) {
        return text === '' || status === 307 ? undefined : JSON.parse(text)
      }
    },
  },
  {
    name: 'retry-without-body',
    description: 'Retries with a body that the first attempt has used up.',
    changes: 'exit code',
    Client: class extends Client {
      async prepareRetry({ method, path }) {
        return { method, path }
      }
    },
  },
  {
    name: 'two-retries',
    description: 'Gives up after two retries, a second apart.',
    source: 'https://github.com/hashicorp/terraform-provider-vault/issues/1376',
    changes: 'exit code',
    Client: class extends Client {
      backOff(retry) {
        return retry < 2 ? 1_000 : null
      }
    },
  },
  {
    name: 'full-jitter',
    description: 'Draws each of six waits from zero upward, so their sum is sometimes too short.',
    changes: 'exit code',
    Client: class extends Client {
      backOff(retry) {
        return retry < 6 ? Math.random() * 250 * 2 ** retry : null
      }
    },
  },
  {
    name: 'short-deadline',
    description: 'Gives up after 2 s, by a clock that it took at import.',
    changes: 'exit code',
    Client: class extends Client {
      now() {
        return clockAtImport()
      }

      backOff(retry, elapsedMs) {
        return elapsedMs < 2_000 ? 200 : null
      }
    },
  },
  {
    name: 'quick-failover-only',
    description: 'Retries a 5xx for only 2 s, which is shorter than a real failover.',
    changes: 'exit code',
    Client: class extends Client {
      backOff(retry, elapsedMs, { status }) {
        return status >= 500 && retry >= 4 ? null : super.backOff(retry, elapsedMs)
      }
    },
  },
  {
    name: 'never-resets-retries',
    description: 'Has eight retries for its whole life instead of for each request.',
    changes: 'exit code',
    Client: class extends Client {
      retries = 0

      backOff(retry, elapsedMs) {
        return this.retries++ < 8 ? super.backOff(retry, elapsedMs) : null
      }
    },
  },
  {
    name: 'logs-in-after-412',
    description: 'Answers a 412 with a new login, whose token is newer still.',
    changes: 'requests',
    Client: class extends Client {
      async prepareRetry(call, { status }) {
        if (status === 412 && !call.path.includes('/login/')) await this.login()
        return call
      }
    },
  },
  {
    name: 'restarts-after-412',
    description: 'Begins its work again after a 412, and so writes a newer index each time.',
    changes: 'exit code',
    Client: class extends RestartingClient {
      request(method, path, body) {
        return this.requestOnce(method, path, body)
      }
    },
  },
  {
    name: 'spins-on-5xx',
    description: 'Repeats a 500 or a 502 without a wait or a limit.',
    changes: 'requests',
    Client: class extends Client {
      backOff(retry, elapsedMs, { status }) {
        return status === 500 || status === 502 ? 0 : super.backOff(retry, elapsedMs)
      }
    },
  },
  {
    name: 'waits-in-seconds',
    description: 'Passes seconds to a timer that takes milliseconds.',
    changes: 'requests',
    Client: class extends Client {
      backOff(retry, elapsedMs) {
        const waitMs = super.backOff(retry, elapsedMs)
        return waitMs === null ? null : waitMs / 1_000
      }
    },
  },
  {
    name: 'trusts-retry-after',
    description: 'Does not wait after a 429 that has no `Retry-After`.',
    changes: 'requests',
    Client: class extends Client {
      backOff(retry, elapsedMs, { status, retryAfter }) {
        return status === 429 ? Number(retryAfter) * 1_000 : super.backOff(retry, elapsedMs)
      }
    },
  },
  {
    name: 'repeats-bad-login',
    description: 'Retries a wrong password, which locks the user.',
    source: 'https://github.com/hpcc-systems/HPCC-Platform/pull/19370',
    changes: 'requests',
    Client: class extends Client {
      isRetryable(reply, { path }) {
        return path.includes('/login/') ? reply.status !== 200 : super.isRetryable(reply)
      }
    },
  },
  {
    name: 'no-timeout',
    description: 'Sets no timeout, so it hangs on a node that never answers.',
    changes: 'requests',
    Client: class extends Client {
      startTimeout() {}
    },
  },
  {
    name: 'storm-of-new-names',
    description: 'Repeats a write after a 412 without a wait, each time under a new name.',
    changes: 'requests',
    Client: class extends Client {
      isRetryable(reply, call) {
        return super.isRetryable(reply) && !(reply.status === 412 && call.path.includes('/accounts/'))
      }

      async work() {
        const create = () =>
          this.retry({
            method: 'POST',
            path: `secret/data/accounts/${crypto.randomUUID()}`,
            body: { data: { role: 'app' } },
          })
        while ((await create()).status === 412);
        await super.work()
      }
    },
  },
  {
    name: 'cache-hides-read',
    description: 'Does not retry a read, whose result it keeps on disk for later runs.',
    changes: 'exit code',
    Client: class extends Client {
      readPassword() {
        return this.cache(async () => (await this.requestOnce('GET', 'secret/data/db')).data.data.password)
      }
    },
  },
]
