/** The cluster for real clients: an active node and one standby, with the data of `vault.yaml`. */

import { startCluster, type StartOptions, type TestCluster } from 'fourtwelve'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { parse } from 'yaml'

export const CONFIG = fileURLToPath(new URL('vault.yaml', import.meta.url))

export const APPROLE = { role_id: 'app', secret_id: 'secret' } as const
export const ACTIVE = 'n0'
export const STANDBY = 'n1'

export const clusterForClients = (): Promise<TestCluster> =>
  startCluster({
    ...(parse(readFileSync(CONFIG, 'utf8')) as StartOptions),
    standbys: 1,
    lag: '0ms',
    config: { election_timeout: '5s' },
  })
