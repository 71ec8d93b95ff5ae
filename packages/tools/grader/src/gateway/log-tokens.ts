/** Records the tokens that pass through a gateway, because a real server cannot write our token log itself. */

import { readVaultHeaders, type ProxyOptions } from '@fourtwelve/http'
import { openTokenLog } from '@fourtwelve/test-cluster'
import { parseBody } from './exchanges.ts'

export function withTokenLog(file: string, handle: ProxyOptions['handle']): ProxyOptions['handle'] {
  const log = openTokenLog(file)
  return async (request, forward, peer) => {
    const response = await handle(request, forward, peer)
    if (response === null) return null
    const [path = ''] = request.target.split('?')
    const { token } = readVaultHeaders(request.headers)
    log({ path, token, status: response.status, responseBody: parseBody(response.body) })
    return response
  }
}
