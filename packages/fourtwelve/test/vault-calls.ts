/** Creates and looks up tokens through Vault's HTTP API. */

import { send } from '../../../test/kit/requests.ts'

/** A child token with the policy `default`. */
export async function createToken(address: string, token: string): Promise<string> {
  const { status, body } = await send(address, 'auth/token/create', {
    token,
    body: { policies: ['default'] },
    redirect: 'manual',
  })
  const created = body.auth?.client_token
  if (created === undefined) throw new Error(`auth/token/create returned ${status} ${JSON.stringify(body)}`)
  return created
}

/** The status of lookup-self. */
export const tokenStatus = async (address: string, token: string): Promise<number> =>
  (await send(address, 'auth/token/lookup-self', { token, redirect: 'manual' })).status
