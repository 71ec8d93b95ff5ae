/**
 * The gateway's own redirects. All of them lead back to the gateway, so each has another query parameter. Without it,
 * some HTTP libraries would see a redirect loop.
 */

import type { HttpRequest, HttpResponse } from '@fourtwelve/http'

const MARK = /[?&]fourtwelve-redirect=\d+$/

export function writeRedirect(address: string, { target }: HttpRequest, attempt: number): HttpResponse {
  const location = `${address}${target}${target.includes('?') ? '&' : '?'}fourtwelve-redirect=${attempt}`
  return { status: 307, headers: ['Location', location], body: null }
}

/** Returns the request as it was before a redirect. */
export const removeRedirectMark = (request: HttpRequest): HttpRequest => ({
  ...request,
  target: request.target.replace(MARK, ''),
})
