/** `identity/`: who the users are, whatever they log in with (docs/vault/system.md#identity). */

import { compilePaths, type Backend } from '../backend/path-table.ts'
import { ALIASES_PATHS } from './aliases.ts'
import { ENTITIES_PATHS } from './entities.ts'
import { GROUP_ALIASES_PATHS } from './group-aliases.ts'
import { GROUPS_PATHS } from './groups.ts'
import { IDENTITY_LOOKUP_PATHS } from './lookup.ts'
import { ISSUER_PATHS } from './tokens/issuer.ts'
import { KEY_PATHS } from './tokens/keys.ts'
import { ROLE_PATHS } from './tokens/roles.ts'
import { TOKEN_PATHS } from './tokens/tokens.ts'

const PATHS = compilePaths([
  ...ENTITIES_PATHS,
  ...ALIASES_PATHS,
  ...GROUPS_PATHS,
  ...GROUP_ALIASES_PATHS,
  ...IDENTITY_LOOKUP_PATHS,
  ...ISSUER_PATHS,
  ...KEY_PATHS,
  ...ROLE_PATHS,
  ...TOKEN_PATHS,
])

export const identity: Backend = { type: 'identity', paths: () => PATHS }
