/** Checks the root token of an existing cluster with a request, because its data directory has only the hash. */

import { UserError } from '@fourtwelve/files'
import { request as plainRequest } from 'node:http'
import { request as tlsRequest } from 'node:https'

/** `address` is that of the active node. Throws UserError for a wrong token. */
export async function checkRootToken(address: string, token: string, directory: string): Promise<void> {
  const status = await lookUp(address, token)
  if (status !== 200) {
    throw new UserError(
      `${directory} contains a cluster with another root token (lookup-self returned ${status}): omit the root token, or use another directory`,
    )
  }
}

function lookUp(address: string, token: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const send = address.startsWith('https:') ? tlsRequest : plainRequest
    const request = send(
      `${address}/v1/auth/token/lookup-self`,
      { agent: false, headers: { 'X-Vault-Token': token }, rejectUnauthorized: false },
      (reply) => {
        reply.resume()
        resolve(reply.statusCode ?? 0)
      },
    )
    request.on('error', reject)
    request.end()
  })
}
