/** The areas that are compared. */

import type { Area } from './area.ts'
import { approle } from './approle.ts'
import { jwt } from './jwt.ts'
import { kubernetes } from './kubernetes.ts'
import { database } from './database.ts'
import { identity } from './identity.ts'
import { identityTokens } from './identity-tokens.ts'
import { inlineAuth } from './inline-auth.ts'
import { cubbyhole, kv1, kv2 } from './kv.ts'
import { leases } from './leases.ts'
import { mountTables } from './mounts.ts'
import { namespaces } from './namespaces.ts'
import { oddRequests } from './odd-requests.ts'
import { operator } from './operator.ts'
import { policies } from './policies.ts'
import { server } from './server.ts'
import { tokenRoles } from './token-roles.ts'
import { tokens } from './tokens.ts'
import { transit } from './transit.ts'
import { userpass } from './userpass.ts'
import { wrapping } from './wrapping.ts'

export const AREAS: readonly Area[] = [
  kv1,
  kv2,
  cubbyhole,
  policies,
  tokens,
  tokenRoles,
  userpass,
  approle,
  jwt,
  kubernetes,
  wrapping,
  namespaces,
  identity,
  leases,
  database,
  operator,
  mountTables,
  server,
  oddRequests,
  identityTokens,
  transit,
  inlineAuth,
]
