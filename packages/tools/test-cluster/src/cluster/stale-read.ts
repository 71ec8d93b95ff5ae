/** Names a stale read in the lists of requests that `exec` and `simulate` print. */

import { isReadMethod } from '@fourtwelve/protocol'

/**
 * A write counts as a stale read if a standby has answered it from outdated data, without forwarding it. Its status can
 * be a success, so the text says that the write had no effect.
 */
export const describeStaleRead = (method: string): string =>
  isReadMethod(method) ? 'stale read' : 'stale read, stored nothing'
