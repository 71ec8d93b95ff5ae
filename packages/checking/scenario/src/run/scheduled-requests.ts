/** Applies the choices that were made in advance for a request of a scheduled job. */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { activeNode, type Cluster } from '@fourtwelve/runtime-contract'
import { clusterOf, type NodeId } from '@fourtwelve/protocol'
import type { RequestTemplate } from '../model/request-template.ts'
import type { OtherWrite } from '../model/scheduled-job.ts'
import { createSession, runOperation, type RunCounters, type Session } from '../requests/operation.ts'
import { requestOf } from '../requests/request.ts'

const OTHER_WRITE: RequestTemplate = {
  method: 'PUT',
  path: 'cubbyhole/other-write',
  query: {},
  body: { by: 'another job' },
  token: { kind: 'root' },
  index: [],
  forward: false,
  inconsistent: [],
  remoteAddress: null,
  save: [],
  expect: null,
}

/**
 * Returns a copy of the session for one operation. Each attempt takes the next of `jitters` for the wait after it. When
 * the list is used up, each wait is as short as the client's policy allows.
 */
export function withScheduledJitters(session: Session, jitters: readonly number[] = []): Session {
  let attempts = 0
  return { ...session, chooseJitter: () => jitters[attempts++] ?? 0 }
}

/** Sends another job's write next to a request that `session` sends to `node`. */
export function sendOtherWrite(
  cluster: Cluster,
  counters: RunCounters,
  { session, node, isShared, isOnSameNode }: OtherWrite & { readonly session: Session; readonly node: NodeId },
  done: () => void,
): void {
  const sender = isShared ? session : createSession(cluster, 'another job', CLIENT_PRESETS.none)
  const route = (): NodeId => (isOnSameNode === true ? null : activeNode(cluster.state(), clusterOf(node))) ?? node
  const request = requestOf(OTHER_WRITE, new Map(), cluster.rootToken)
  runOperation(cluster, counters, withScheduledJitters(sender), route, request, () => undefined, done)
}
