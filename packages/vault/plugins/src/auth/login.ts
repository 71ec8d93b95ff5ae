/** What the logins of auth methods have in common. */

import { isInBlocks } from '@fourtwelve/vault-sdk/formats'
import type { FieldTable, Outcome, PathSpec, PluginContext, TokenParameters } from '@fourtwelve/vault-sdk'

/** Defines the path `login`, for which a standby can check the credentials itself. */
export const loginPath = (fields: FieldTable, handle: (context: PluginContext) => Outcome): PathSpec => ({
  path: 'login',
  unauthenticated: true,
  fields,
  operations: { write: { on: 'shared', handle } },
})

/** Checks the client's address against the bound CIDRs of the new token. AppRole does not check this at login. */
export const mayLogInFrom = ({ remoteAddress }: PluginContext, { boundCidrs }: TokenParameters): boolean =>
  boundCidrs.length === 0 || isInBlocks(remoteAddress, boundCidrs)
