/** Names the causes of two failures that are correct, but surprise the author of a first scenario. */

import { asObject, clusterOf, SERVICE_PREFIX, textsOf } from '@fourtwelve/protocol'
import type { Exchange } from './judge-read.ts'

/** Explains a 403 if one of `writes` has created its token as a root token, and the node had not applied that write. */
export function explainRootToken({ request, reply, served }: Exchange, writes: readonly Exchange[]): string | null {
  if (reply.status !== 403 || request.token?.startsWith(SERVICE_PREFIX) !== true) return null
  const isMissedCreation = (write: Exchange): boolean => {
    const auth = asObject(write.reply.body?.['auth'])
    return (
      auth['client_token'] === request.token &&
      textsOf(auth['policies']).join() === 'root' &&
      clusterOf(write.served.servedBy) === clusterOf(served.servedBy) &&
      served.applied < write.served.lastWritten
    )
  }
  return writes.some(isMissedCreation)
    ? `${served.servedBy} lacks this new root token, and root tokens have no index for a 412. To get an ordinary token, create it with body: { policies: [default] }.`
    : null
}

/** Explains why the `nodes` of a cluster cannot have an active node, if too few of them are `running`. */
export function explainLostMajority(nodes: number, running: number): string | null {
  const majority = Math.floor(nodes / 2) + 1
  if (running >= majority) return null
  const remedy = nodes < 3 ? ' To survive the loss of a node, a cluster needs `standbys: 2` in `topology`.' : ''
  return `An active node needs a majority of ${majority}, but ${running} of ${nodes} nodes ${running === 1 ? 'is' : 'are'} running.${remedy}`
}
