/** Clients that go on after an error or a stale read, and then store or hand on something wrong. */

import { Client, JOB } from './client.js'
import {
  CheckAndSetClient,
  Daemon,
  LockingClient,
  RenamingClient,
  RestartingClient,
  TokenStoringClient,
} from './styles.js'

/** Retries a failed read, but forgets to keep what the retry returns. */
async function readAndDropRetry(client, name) {
  let password = ''
  try {
    password = (await client.requestOnce('GET', `secret/data/${name}`)).data.data.password
  } catch {
    await client.read(name)
  }
  return password
}

class ClientThatDropsItsResult extends Client {
  readBack() {
    return readAndDropRetry(this, 'app')
  }
}

class ClientWithoutIndex extends Client {
  rememberIndex() {}
}

/** Hands on a password that it has not written, so the job itself needs no index. */
class ClientWithoutReadBack extends ClientWithoutIndex {
  readBack() {
    return this.readPassword()
  }
}

/** @type {import('./client.js').Bug[]} */
export const EFFECT_BUGS = [
  {
    name: 'stores-empty-password',
    description: 'Retries a read but drops the result, and stores an empty password.',
    changes: 'data',
    Client: class extends Client {
      readPassword() {
        return readAndDropRetry(this, 'db')
      }
    },
  },
  {
    name: 'prints-empty-password',
    description: 'Retries a read but drops the result, and prints an empty password.',
    changes: 'printed secret',
    Client: ClientThatDropsItsResult,
  },
  {
    name: 'writes-empty-file',
    description: 'Retries a read but drops the result, and writes an empty file.',
    changes: 'file',
    output: 'file',
    Client: ClientThatDropsItsResult,
  },
  {
    name: 'default-password',
    description: 'Falls back to a default password after an error.',
    changes: 'data',
    Client: class extends Client {
      async readPassword() {
        const reply = await this.attempt({ method: 'GET', path: 'secret/data/db' })
        return reply.body?.data.data.password ?? 'changeme'
      }
    },
  },
  {
    name: 'error-means-absent',
    description: 'Takes any error for a missing secret, and starts the counter again.',
    changes: 'data',
    Client: class extends Client {
      async readCounter() {
        const reply = await this.attempt({ method: 'GET', path: 'secret/data/counter' })
        return reply.body?.data.data ?? { release: 0 }
      }
    },
  },
  {
    name: 'ignores-failed-write',
    description: 'Does not check the status of a write.',
    changes: 'data',
    Client: class extends Client {
      async publish(data) {
        await this.attempt({ method: 'POST', path: 'secret/data/app', body: { data } })
      }
    },
  },
  {
    name: 'ignores-failed-delete',
    description: 'Does not check the status of a delete.',
    changes: 'data',
    Client: class extends Client {
      async deleteRequest() {
        await this.attempt({ method: 'DELETE', path: 'secret/data/request' })
      }
    },
  },
  {
    name: 'ignores-first-of-two-writes',
    description: 'Ignores a failed write, and then updates another field of the same secret.',
    changes: 'data',
    Client: class extends Client {
      async publish({ password, release }) {
        await this.attempt({ method: 'POST', path: 'secret/data/app', body: { data: { password } } })
        await this.write('app', { ...(await this.read('app')), release })
      }
    },
  },
  {
    name: 'swallows-errors',
    description: 'Ends its work at the first error, and exits with 0.',
    changes: 'data',
    Client: class extends RestartingClient {
      async work() {
        await super.work().catch(() => {})
      }
    },
  },
  {
    name: 'restart-counts-twice',
    description: 'Begins its work again after an error, and raises the counter twice.',
    changes: 'data',
    Client: class extends RestartingClient {
      async countRelease() {
        const release = (await this.readCounter()).release + 1
        await this.write('counter', { release, job: JOB })
        return release
      }
    },
  },
  {
    name: 'conflict-counts-twice',
    description: 'Takes its own write, whose response was lost, for a conflict, and raises the counter again.',
    changes: 'data',
    Client: class extends CheckAndSetClient {
      isCounted() {
        return false
      }
    },
  },
  {
    name: 'locks-itself-out',
    description: "Takes its own lock, whose response was lost, for another's.",
    changes: 'exit code',
    Client: class extends LockingClient {
      async isOwnLock() {
        return false
      }
    },
  },
  {
    name: 'leaves-two-accounts',
    description: 'Takes a new name for each attempt, and leaves two secrets if a response is lost.',
    changes: 'data',
    Client: class extends RenamingClient {
      async discard() {}
    },
  },
  {
    name: 'cleans-up-on-a-standby',
    description: 'Deletes the secret of a failed write on any node, although a standby may lack that write.',
    changes: 'data',
    Client: RenamingClient,
  },
  {
    name: 'stores-undefined-token',
    description: 'Stores "undefined" instead of a token that it was refused.',
    changes: 'data',
    Client: class extends TokenStoringClient {
      async createToken() {
        const reply = await this.attempt({ method: 'POST', path: 'auth/token/create', body: { ttl: '1h' } })
        return String(reply.body?.auth.client_token)
      }
    },
  },
  {
    name: 'stale-read',
    description: 'Sends no index, and prints the password from before its write.',
    source: 'https://github.com/openbao/openbao/issues/3122',
    changes: 'printed secret',
    Client: ClientWithoutIndex,
  },
  {
    name: 'keeps-first-index',
    description: 'Keeps sending the index of its login.',
    changes: 'printed secret',
    Client: class extends Client {
      rememberIndex(index) {
        this.index ||= index ?? ''
      }
    },
  },
  {
    name: 'stale-update',
    description: 'Sends no index, and undoes its own write when it updates a stale value.',
    changes: 'data',
    Client: class extends ClientWithoutReadBack {
      async publish({ password, release }) {
        await this.write('app', { password })
        await this.write('app', { ...(await this.read('app')), release })
      }
    },
  },
  {
    name: 'logs-in-with-new-secret-id',
    description: 'Sends no index, and logs in with a secret ID that it has just created.',
    changes: 'exit code',
    Client: class extends ClientWithoutReadBack {
      async work() {
        await super.work()
        const { secret_id } = (await this.request('POST', 'auth/approle/role/web/secret-id', {})).data
        await this.request('POST', 'auth/approle/login', { role_id: 'web', secret_id })
      }
    },
  },
  {
    name: 'deletes-new-secret',
    description: 'Sends no index to OpenBao, and deletes a secret that it has just created.',
    changes: 'data',
    dialect: 'openbao',
    Client: class extends ClientWithoutReadBack {
      async work() {
        await super.work()
        await this.write('temporary', { key: 'short-lived' })
        await this.request('DELETE', 'secret/data/temporary')
      }
    },
  },
  {
    name: 'token-before-stale-read',
    description: 'Sends no index, and creates a token for another program between its write and its read.',
    changes: 'printed secret',
    Client: class extends ClientWithoutIndex {
      async readBack() {
        await this.request('POST', 'auth/token/create', { policies: ['default'] })
        return super.readBack()
      }
    },
  },
  {
    name: 'daemon-blanks-file',
    description: 'Polls without retries, and empties its file after each error.',
    changes: 'file',
    output: 'daemon',
    Client: class extends Daemon {
      async poll() {
        const reply = await this.attempt({ method: 'GET', path: 'secret/data/app' })
        this.deliver(reply.body?.data.data.password ?? '')
      }
    },
  },
  {
    name: 'daemon-dies-at-renewal',
    description: 'Exits if a renewal fails. The first renewal comes after 2 s.',
    changes: 'exit code',
    output: 'daemon',
    Client: class extends Daemon {
      async renew() {
        await this.requestOnce('POST', 'auth/token/renew-self')
      }
    },
  },
]
