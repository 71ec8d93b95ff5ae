/**
 * Creates the 307 responses of an injected redirect. Such a redirect can lead to an address that the request has
 * already visited, so it adds a query parameter with the number of the attempt. Otherwise some HTTP libraries would
 * report a redirect loop.
 */

import type { HttpResponse } from './server/http-response.ts'
import type { HttpRequest } from './server/request-reader.ts'

const MARK = /[?&]fourtwelve-redirect=\d+$/

export function writeRedirect(address: string, { target }: HttpRequest, attempt: number): HttpResponse {
  const location = `${address}${target}${target.includes('?') ? '&' : '?'}fourtwelve-redirect=${attempt}`
  return { status: 307, headers: ['Location', location], body: null }
}

export const removeRedirectMark = (request: HttpRequest): HttpRequest => ({
  ...request,
  target: request.target.replace(MARK, ''),
})
