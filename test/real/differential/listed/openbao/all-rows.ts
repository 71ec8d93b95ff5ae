/**
 * Where OpenBao differs from Vault, which it left at 1.14. The reason of each row is the source of Vault's answer.
 */

import type { ListedDifference } from '../row.ts'
import { AUTH_ROWS } from './auth.ts'
import { ERRORS_ROWS } from './errors.ts'
import { IDENTITY_ROWS } from './identity.ts'
import { NAMESPACES_ROWS } from './namespaces.ts'
import { SECRETS_ROWS } from './secrets.ts'
import { SYS_ROWS } from './sys.ts'

export const OPENBAO_ROWS: readonly ListedDifference[] = [
  ...ERRORS_ROWS,
  ...AUTH_ROWS,
  ...SECRETS_ROWS,
  ...SYS_ROWS,
  ...IDENTITY_ROWS,
  ...NAMESPACES_ROWS,
]
