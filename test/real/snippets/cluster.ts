/** The cluster that the lines are tried on. Tests hold and release its standby, so that nothing depends on a race. */

import { startCluster, type TestCluster } from 'fourtwelve'
import { send } from '../../kit/requests.ts'

export const SECRET = 'secret/data/app'
export const LOGIN = 'auth/userpass/login/ci'
export const RED = { data: { color: 'red' } }

/** A held standby would otherwise delay each response that it forwards by two seconds. */
export const SHORT_WAIT = { best_effort_wal_wait_duration: '10ms' }

export const startSnippetCluster = (options: Parameters<typeof startCluster>[0] = {}) =>
  startCluster({
    standbys: 1,
    lag: '0ms',
    rootToken: 'root',
    given: {
      policies: { app: `path "${SECRET}" { capabilities = ["create", "read", "update"] }` },
      users: { ci: { password: 'pw', token_policies: ['app'] } },
      secrets: { [SECRET]: { color: 'blue' } },
    },
    ...options,
    config: { election_timeout: '5s', ...options.config },
  })

/** With `rejections`, the standby catches up after so many 412s. */
export async function holdStandby(cluster: TestCluster, rejections?: number) {
  await cluster.waitUntilApplied('all')
  await cluster.hold('n1', rejections === undefined ? {} : { rejections })
}

export async function releaseStandby(cluster: TestCluster) {
  await cluster.release('n1')
  await cluster.waitUntilApplied('n1')
}

export const logIn = async (url: string) => (await send(url, LOGIN, { body: { password: 'pw' } })).auth.client_token

/** Lists the statuses of all responses for one path, in their order. */
export async function listStatuses(cluster: TestCluster, path: string) {
  const history = await cluster.history()
  const ids = new Set(history.flatMap((record) => (record.kind === 'call' && record.path === path ? [record.id] : [])))
  return history.flatMap((record) => (record.kind === 'reply' && ids.has(record.id) ? [record.status] : []))
}
