/**
 * Checks that a root token is valid for a cluster that was restarted from its data directory. This takes a request,
 * because the directory stores only the token's hash.
 */

import { UserError } from '@fourtwelve/text'
import { fetchStatus } from '@fourtwelve/http/local-request'
import { realTime } from '@fourtwelve/live/real-time'

const ATTEMPTS_MAX = 50
const PAUSE_MS = 100

/** The status that stands for a request that got no response. */
const NO_STATUS = 0

/** These statuses are retried, because a second election or a stored rate limit quota can cause them for a while. */
const isTemporary = (status: number): boolean => [NO_STATUS, 307, 412, 429].includes(status) || status >= 500

/**
 * Sends `lookup-self` with `token` to the active node, and throws UserError unless the node accepts the token.
 * `findActive` must wait for an active node and return its address.
 */
export async function checkRootToken(
  findActive: () => Promise<string>,
  token: string,
  directory: string,
): Promise<void> {
  let status = await lookUp(await findActive(), token)
  for (let attempts = 1; attempts < ATTEMPTS_MAX && isTemporary(status); attempts++) {
    await realTime.sleep(PAUSE_MS)
    status = await lookUp(await findActive(), token)
  }
  if (status === 200) return
  const outcome = status === NO_STATUS ? 'got no response' : `returned ${status}`
  throw new UserError(
    status === 403
      ? `${directory} contains a cluster with another root token (lookup-self ${outcome}): omit the root token, or use another directory`
      : `the cluster in ${directory} could not check the root token (lookup-self ${outcome}): start it again, or omit the root token`,
  )
}

const lookUp = async (address: string, token: string): Promise<number> =>
  (await fetchStatus(`${address}/v1/auth/token/lookup-self`, { headers: { 'X-Vault-Token': token } })) ?? NO_STATUS
