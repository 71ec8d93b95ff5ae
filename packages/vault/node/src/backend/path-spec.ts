/** A path as the router knows it. Unlike a plugin's, its handlers get the node, and it may have every trait. */

import type { VaultRequest } from '@fourtwelve/protocol'
import type { Catalog, OperationSpec as Operation, PathSpec as Path } from '@fourtwelve/vault-sdk'
import type { Outcome } from '../messages/outcome.ts'
import type { PathTraits } from '../messages/resolved-request.ts'
import type { RequestContext } from './context.ts'

export type OperationSpec = Operation<RequestContext, Outcome>
export type PathSpec = Path<RequestContext, Outcome> &
  PathTraits & {
    /** Names the feature of this path that a request needs and that is not simulated, or returns null. */
    readonly findUnsupported?: (catalog: Catalog, http: VaultRequest, params: RequestContext['params']) => string | null
  }
