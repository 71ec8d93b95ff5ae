/**
 * Services that run for 33 days, and do not retry one call near the end. Their routine is a renewal of the token and of
 * the database credentials. They are not in `CLIENTS`, because `grade` runs a client in real time.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { Client } from './client.js'

const DAYS = 33
const TTL_SECONDS = 24 * 3_600
const RENEWAL_HOURS = 12
const CREDENTIALS = 'database/creds/app'

const GIVEN = {
  policies: {
    app: `path "secret/*" { capabilities = ["create", "update", "read"] }
      path "${CREDENTIALS}" { capabilities = ["read"] }`,
  },
  users: { ci: { password: 'pw', token_policies: ['app'], token_ttl: '24h' } },
  secrets: { 'secret/data/db': { password: 'db-password' } },
  requests: [
    { put: 'sys/mounts/database', body: { type: 'database' } },
    {
      put: 'database/config/pg',
      body: { plugin_name: 'postgresql-database-plugin', connection_url: 'postgresql://db/app', allowed_roles: 'app' },
    },
    { put: 'database/roles/app', body: { db_name: 'pg', creation_statements: 'CREATE ROLE ...', default_ttl: '24h' } },
  ],
}

/** When its token nears the maximum TTL, this correct service logs in, gets new credentials, and notes their user. */
export class Service extends Client {
  isReconnecting = false

  async connect() {
    await this.login()
    const { lease_id, data } = await this.request('GET', CREDENTIALS)
    await this.write('session', { user: data.username })
    return lease_id
  }

  async run() {
    let lease = await this.connect()
    await this.readPassword()
    for (let hours = 0; hours < DAYS * 24; hours += RENEWAL_HOURS) {
      await sleep(RENEWAL_HOURS * 3_600_000)
      const { auth } = await this.request('POST', 'auth/token/renew-self', {})
      this.isReconnecting = auth.lease_duration < TTL_SECONDS
      if (this.isReconnecting) lease = await this.connect()
      else await this.request('PUT', 'sys/leases/renew', { lease_id: lease })
    }
  }
}

/** The late call still retries a 412, so that lag alone does not reveal the bug. */
const withoutLateRetry = (name, path) => ({
  name,
  path,
  Client: class extends Service {
    isRetryable(reply, call) {
      return this.isReconnecting && call.path === path ? reply.status === 412 : super.isRetryable(reply, call)
    }
  },
})

export const LATE_BUGS = [
  withoutLateRetry('no-retry-of-late-login', 'auth/userpass/login/ci'),
  withoutLateRetry('no-retry-of-late-credentials', CREDENTIALS),
  withoutLateRetry('no-retry-of-late-write', 'secret/data/session'),
]

export const SERVICE_OPTIONS = { given: GIVEN, limits: { time: '1000h' } }
