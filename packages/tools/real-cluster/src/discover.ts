/** Finds out what is behind each address, without a token. */

import { UserError } from '@fourtwelve/text'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Endpoint } from './endpoint.ts'
import { OWN_ANSWER, readServer, readStatus, type Server, type Target } from './status.ts'

/** The number of new connections that is taken to be enough to reach the different nodes behind a load balancer. */
export const LOOKS = 24
/** A failover changes the role behind an address once, or twice if the node is elected again. */
const ROLE_CHANGES_OF_NODE_MAX = 2
/** After this time, no further status request is started to detect whether an address is a load balancer. */
const LOOKING_MS_MAX = 5_000

export interface Cluster {
  readonly server: Server
  readonly targets: readonly Target[]
}

/** Throws UserError if no address answers, or if they belong to several clusters. */
export async function discoverCluster(endpoints: readonly Endpoint[], signal: AbortSignal): Promise<Cluster> {
  const found = await Promise.all(
    endpoints.map(async (endpoint) => ({ endpoint, answer: await readServer(endpoint, signal) })),
  )
  const answered = found.flatMap(({ endpoint: { address }, answer }) =>
    'error' in answer ? [] : [{ address, answer }],
  )
  const unsealed = answered.filter(({ answer }) => answer.clusterId !== null)
  const first = unsealed[0] ?? answered[0]
  if (first === undefined) {
    const lines = found.flatMap(({ endpoint, answer }) =>
      'error' in answer ? `${endpoint.address}: ${answer.error}` : [],
    )
    throw new UserError(['no Vault or OpenBao was reached', ...lines].join('\n  '))
  }
  const server = first.answer
  const foreign = unsealed.find(({ answer }) => answer.clusterId !== server.clusterId)
  if (foreign !== undefined)
    throw new UserError(`${first.address} and ${foreign.address} belong to different clusters: give those of one`)
  const targets = found.map(async ({ endpoint, answer }): Promise<Target> => {
    const isAlone = endpoints.length === 1
    if ('error' in answer) return { endpoint, isShared: isAlone, hasLeaderPath: true }
    const shared = { endpoint, isShared: true, hasLeaderPath: await findLeaderPath(endpoint, signal) }
    // A single address may hide several standbys even if the active node never answers there.
    return isAlone || (await changesRoles(shared, server, signal)) ? shared : { ...shared, isShared: false }
  })
  return { server, targets: await Promise.all(targets) }
}

async function findLeaderPath(endpoint: Endpoint, signal: AbortSignal): Promise<boolean> {
  const reply = await endpoint.send({ method: 'GET', path: 'sys/leader', headers: OWN_ANSWER, signal })
  return 'error' in reply || ![401, 403, 404].includes(reply.status)
}

export interface RoleSample {
  /** For each response, whether it came from the active node. */
  readonly roles: readonly boolean[]
  /** The error of the request that ended the sample early, or null. */
  readonly error: string | null
}

/** Requests the status of an address up to `LOOKS` times, to find out which kinds of nodes answer there. */
export async function sampleRoles(
  target: Target,
  server: Server,
  signal: AbortSignal,
  msMax: number = Infinity,
): Promise<RoleSample> {
  const roles: boolean[] = []
  const end = performance.now() + msMax
  while (roles.length < LOOKS && performance.now() < end) {
    // The requests are spread evenly, because two bursts a second apart can fall into one interval of a quota.
    await sleep(1000 / target.endpoint.readRate())
    const status = await readStatus(target, server, signal)
    if ('error' in status) return { roles, error: status.error }
    roles.push(status.isActive)
  }
  return { roles, error: null }
}

async function changesRoles(target: Target, server: Server, signal: AbortSignal): Promise<boolean> {
  const { roles } = await sampleRoles(target, server, signal, LOOKING_MS_MAX)
  return roles.filter((isActive, at) => at > 0 && isActive !== roles[at - 1]).length > ROLE_CHANGES_OF_NODE_MAX
}
