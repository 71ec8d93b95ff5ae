/**
 * The one source of the snippets that `compare`, the pages and the documents print for pasting. The tests in test/snippets
 * execute each of them with the real tool, unless it is labeled as not run.
 */

import { CLIENT_LINES } from '@fourtwelve/client'
import { CONFIGURATION_LINES } from './configuration.ts'
import { HAPROXY_LINES } from './haproxy.ts'
import { PLATFORM_LINES } from './platforms.ts'
import { CHILD_BATCH_POLICY } from './batch-tokens.ts'

export type { Snippet } from '@fourtwelve/client'
export { writeBatchRoleLines, writeChildBatchLines, type LoginRole } from './batch-tokens.ts'
export { writeSidecarLines, writeWalWaitLines } from './configuration.ts'

type Lines = typeof CLIENT_LINES &
  typeof HAPROXY_LINES &
  typeof PLATFORM_LINES &
  typeof CONFIGURATION_LINES & { readonly childBatchPolicy: typeof CHILD_BATCH_POLICY }

export const LINES: Lines = {
  ...CLIENT_LINES,
  ...HAPROXY_LINES,
  ...PLATFORM_LINES,
  ...CONFIGURATION_LINES,
  childBatchPolicy: CHILD_BATCH_POLICY,
}
