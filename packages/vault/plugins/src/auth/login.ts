/** What the logins of auth methods have in common. */

import { isInBlocks } from '@fourtwelve/vault-sdk/formats'
import type { FieldTable, Outcome, PathSpec, PluginContext, TokenParameters } from '@fourtwelve/vault-sdk'

/** Where clients log in: every node checks the credentials. */
export const loginPath = (fields: FieldTable, handle: (context: PluginContext) => Outcome): PathSpec => ({
  path: 'login',
  unauthenticated: true,
  fields,
  operations: { write: { on: 'shared', handle } },
})

/**
 * Whether the bound CIDRs of the new token, if any, contain the client's address. AppRole does not check this at login.
 */
export const mayLogInFrom = ({ remoteAddress }: PluginContext, { boundCidrs }: TokenParameters): boolean =>
  boundCidrs.length === 0 || isInBlocks(remoteAddress, boundCidrs)
