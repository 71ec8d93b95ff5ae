/**
 * Creates the 307 responses of the `redirect` trial. Each redirect leads back to the gateway at the same path, so it
 * adds a query parameter with the number of the attempt. Otherwise some HTTP libraries would report a redirect loop.
 */

import type { HttpRequest, HttpResponse } from '@fourtwelve/http'

const MARK = /[?&]fourtwelve-redirect=\d+$/

export function writeRedirect(address: string, { target }: HttpRequest, attempt: number): HttpResponse {
  const location = `${address}${target}${target.includes('?') ? '&' : '?'}fourtwelve-redirect=${attempt}`
  return { status: 307, headers: ['Location', location], body: null }
}

export const removeRedirectMark = (request: HttpRequest): HttpRequest => ({
  ...request,
  target: request.target.replace(MARK, ''),
})
