/** Explains two failures that surprise new users: a 403 for a new token, and a cluster without a majority. */

import {
  asObject,
  clusterOf,
  LEGACY_SERVICE_PREFIX,
  SERVICE_PREFIX,
  textsOf,
  type JsonObject,
} from '@fourtwelve/protocol'
import type { Exchange } from './judge-read.ts'

/** Explains a 403 if one of `writes` has created its token without an index, and the node lacked that write. */
export function explainNewToken({ request, reply, served }: Exchange, writes: readonly Exchange[]): string | null {
  const { token } = request
  if (reply.status !== 403 || token === null) return null
  const creation = writes.find((write) => readAuth(write)['client_token'] === token)
  if (creation === undefined || clusterOf(creation.served.servedBy) !== clusterOf(served.servedBy)) return null
  if (served.applied >= creation.served.lastWritten) return null
  if (token.startsWith(LEGACY_SERVICE_PREFIX))
    return `${served.servedBy} lacks this new token, and the tokens of these servers have no index.`
  return token.startsWith(SERVICE_PREFIX) && textsOf(readAuth(creation)['policies']).join() === 'root'
    ? `${served.servedBy} lacks this new root token, and root tokens have no index for a 412. To get an ordinary token, create it with body: { policies: [default] }.`
    : null
}

const readAuth = ({ reply }: Exchange): JsonObject => asObject(reply.body?.['auth'])

/** Explains why the `nodes` of a cluster cannot have an active node, if too few of them are `running`. */
export function adviseOnLostMajority(nodes: number, running: number): string | null {
  const majority = Math.floor(nodes / 2) + 1
  if (running >= majority) return null
  const remedy = nodes < 3 ? ' To survive the loss of a node, a cluster needs `standbys: 2` in `topology`.' : ''
  return `An active node needs a majority of ${majority}, but ${running} of ${nodes} nodes ${running === 1 ? 'is' : 'are'} running.${remedy}`
}
