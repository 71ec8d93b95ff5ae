/**
 * The one source of the snippets that `compare`, the pages and the documents print for pasting. The tests in
 * test/real/snippets execute each of them with the real tool, unless it is labeled as not run.
 */

import { CLIENT_SNIPPETS } from '@fourtwelve/client'
import { CONFIGURATION_SNIPPETS } from './configuration.ts'
import { HAPROXY_SNIPPETS } from './haproxy.ts'
import { PLATFORM_SNIPPETS } from './platforms.ts'
import { CHILD_BATCH_POLICY } from './batch-tokens.ts'

export type { Snippet } from '@fourtwelve/client'
export {
  writeBatchCreationSnippet,
  writeBatchRoleSnippet,
  writeChildBatchSnippet,
  type LoginRole,
} from './batch-tokens.ts'
export { writeSidecarSnippet, writeWalWaitSnippet } from './configuration.ts'

type Snippets = typeof CLIENT_SNIPPETS &
  typeof HAPROXY_SNIPPETS &
  typeof PLATFORM_SNIPPETS &
  typeof CONFIGURATION_SNIPPETS & { readonly childBatchPolicy: typeof CHILD_BATCH_POLICY }

export const SNIPPETS: Snippets = {
  ...CLIENT_SNIPPETS,
  ...HAPROXY_SNIPPETS,
  ...PLATFORM_SNIPPETS,
  ...CONFIGURATION_SNIPPETS,
  childBatchPolicy: CHILD_BATCH_POLICY,
}
