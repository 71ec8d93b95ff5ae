/** The routes, fields and headers of release 0.1.0. */

import type { LegacyNames, Renames, ServeInfo } from '@fourtwelve/protocol'

/** @deprecated Request `/status` instead of `/state`. */
export const LEGACY_ROUTES: LegacyNames = { state: 'status' }

/** @deprecated Read a node's `persisted` instead of `received`. */
export const LEGACY_STATUS: Renames = { inside: { nodes: { keys: { received: 'persisted' } } } }

/**
 * @deprecated Read X-Fourtwelve-Served-By and X-Fourtwelve-Node-Applied. This function appends their old names to a
 * list of alternating names and values.
 */
export function addLegacyHeaders(headers: string[], { servedBy, nodeApplied }: ServeInfo): void {
  headers.push('X-Fourtwelve-By', servedBy, 'X-Fourtwelve-Applied-Here', String(nodeApplied))
}
