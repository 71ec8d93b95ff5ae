/** Correct clients that both the list of correct clients and some bugs build on. */

import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { Client, JOB, PATIENCE_MS, VaultError } from './client.js'

const POLL_MS = 250
const POLLS_PER_RENEWAL = 8
const SHORT_PATIENCE_MS = 20_000

/** Gives up on a request early enough for `grade` to see what it does next. */
export class ImpatientClient extends Client {
  backOff(retry, elapsedMs) {
    return elapsedMs < SHORT_PATIENCE_MS ? super.backOff(retry, elapsedMs) : null
  }
}

/** Retries a request only after a 412. After any other error, it begins its work again with the same token. */
export class RestartingClient extends Client {
  isRetryable(reply, call) {
    return call === undefined ? super.isRetryable(reply) : reply.status === 412
  }

  async run() {
    await this.repeat(() => this.login())
    await this.repeat(() => this.work())
  }
}

/** Asks standbys to forward every request, so it never reads a stale value. */
export class ForwardingClient extends Client {
  headers() {
    return { ...super.headers(), 'X-Vault-Forward': 'active-node' }
  }

  rememberIndex() {}
}

/** Can send its requests to the `leader_address` that its first address names. */
export class LeaderClient extends Client {
  firstUrl = this.url

  async goToLeader() {
    const { body } = await this.send(`${this.firstUrl}/v1/sys/leader`, { method: 'GET' })
    this.url = body?.leader_address || this.firstUrl
  }
}

/** Raises the counter with check-and-set. After a conflict, it looks whether the other write was its own. */
export class CheckAndSetClient extends Client {
  isCounted(counter) {
    return counter.job === JOB
  }

  async countRelease() {
    for (const start = this.now(); this.now() - start < PATIENCE_MS; await sleep(250)) {
      const { data, metadata } = (await this.request('GET', 'secret/data/counter')).data
      if (this.isCounted(data)) return data.release
      try {
        await this.write('counter', { release: data.release + 1, job: JOB }, { cas: metadata.version })
        return data.release + 1
      } catch (error) {
        if (error.status !== 400) throw error
      }
    }
    throw new Error('The counter kept changing')
  }
}

/** Holds a lock while it works. */
export class LockingClient extends ForwardingClient {
  owner = randomUUID()

  async isOwnLock() {
    return (await this.read('lock')).owner === this.owner
  }

  async work() {
    try {
      await this.write('lock', { owner: this.owner }, { cas: 0 })
    } catch (error) {
      if (error.status !== 400 || !(await this.isOwnLock())) throw error
    }
    await super.work()
    await this.request('DELETE', 'secret/metadata/lock')
  }
}

/** Also creates an account, under a new name in each attempt. It deletes what a failed attempt may have left. */
export class RenamingClient extends Client {
  async discard(name) {
    await this.request('DELETE', `secret/metadata/${name}`)
  }

  async work() {
    await super.work()
    await this.repeat(async () => {
      const name = `accounts/${randomUUID()}`
      try {
        await this.requestOnce('POST', `secret/data/${name}`, { data: { password: randomUUID() } })
      } catch (error) {
        if (error instanceof VaultError) await this.discard(name)
        throw error
      }
    })
  }
}

/** Also creates a token for the application, and stores it. */
export class TokenStoringClient extends Client {
  async createToken() {
    return (await this.request('POST', 'auth/token/create', { ttl: '1h' })).auth.client_token
  }

  async work() {
    await super.work()
    await this.write('token', { token: await this.createToken() })
  }
}

/** After its job, keeps handing on the current password, and renews its token every two seconds. */
export class Daemon extends Client {
  async poll() {
    this.deliver(await this.readBack())
  }

  async renew() {
    await this.request('POST', 'auth/token/renew-self')
  }

  async run() {
    await super.run()
    for (let count = 1; count <= this.polls; count++) {
      await sleep(POLL_MS)
      await this.poll()
      if (count % POLLS_PER_RENEWAL === 0) await this.renew()
    }
  }
}

/** Uses VAULT_TOKEN if it is set, and logs in otherwise. */
export class ProvidedTokenClient extends Client {
  async login() {
    if (this.providedToken === undefined) await super.login()
    else this.token = this.providedToken
  }
}
