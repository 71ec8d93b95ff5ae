/**
 * The definition of an API path in the node's router. Unlike a path that a plugin defines, its handlers have access to
 * the whole node, and it may use all of `PathTraits`.
 */

import type { VaultRequest } from '@fourtwelve/protocol'
import type { OperationSpec as Operation, PathSpec as Path } from '@fourtwelve/vault-sdk'
import type { Outcome } from '../messages/outcome.ts'
import type { PathTraits } from '../messages/resolved-request.ts'
import type { NodeState } from '../state/node-state.ts'
import type { RequestContext } from './context.ts'

export type OperationSpec = Operation<RequestContext, Outcome>
export type PathSpec = Path<RequestContext, Outcome> &
  PathTraits & {
    /**
     * Returns the name of a feature that the request needs but that is not simulated, or null if the request is fully
     * supported.
     */
    readonly findUnsupported?: (node: NodeState, http: VaultRequest, params: RequestContext['params']) => string | null
    /** Returns whether a request is an exception to `forwardsUnchecked`, so that a standby handles it as usual. */
    readonly staysOnStandby?: (node: NodeState, namespace: string, params: RequestContext['params']) => boolean
  }
