/** `auth/token/`: creates, looks up, renews and revokes tokens. */

import { TIDY_STARTED } from '@fourtwelve/vault-sdk'
import type { PathSpec } from '../../backend/path-spec.ts'
import { compilePaths, type Backend } from '../../backend/path-table.ts'
import { CREATE_PATHS } from './create.ts'
import { LOOKUP_PATHS } from './lookup.ts'
import { RENEW_PATHS } from './renew.ts'
import { REVOKE_PATHS } from './revoke.ts'
import { TOKEN_ROLE_PATHS } from './token-roles.ts'

/** `tidy` has nothing to remove, because the revocation of a token also deletes its accessor. */
const TIDY: PathSpec = {
  path: 'tidy',
  forwardsUnchecked: 'vault',
  operations: { write: { on: 'active', handle: () => TIDY_STARTED } },
}

const PATHS = compilePaths([
  ...CREATE_PATHS,
  ...LOOKUP_PATHS,
  ...RENEW_PATHS,
  ...REVOKE_PATHS,
  ...TOKEN_ROLE_PATHS,
  TIDY,
])

export const tokenStore: Backend = { type: 'token', paths: () => PATHS }
