/**
 * Handles the redirects to a normalized path, as from `auth/token//lookup-self`. Such a redirect is no failure,
 * and it comes before the rate limit and any lag. So the trials see only the request that follows it.
 */

import { readTarget, type HttpRequest, type HttpResponse } from '@fourtwelve/http'
import { unescape } from 'node:querystring'

const REMEMBERED_MAX = 1_000
/** Vault 2 refuses a path with this status instead of normalizing it. The trials see that request like any other. */
const REFUSED = 400

const nameTarget = (method: string, target: string): string =>
  `${method} ${unescape(target.replace(/^\/v1\/|\?.*/g, ''))}`

export class PathRedirects {
  /** Maps the method and normalized path of each unfollowed redirect to the method and original path. */
  readonly #unfollowed = new Map<string, string>()

  /** Returns the server's response if the path must be normalized, or undefined if the request belongs to the trial. */
  async relay(
    { method, target }: HttpRequest,
    forward: () => Promise<HttpResponse | null>,
  ): Promise<HttpResponse | null | undefined> {
    const read = readTarget(target)
    this.#unfollowed.delete(nameTarget(method, target))
    if (read.kind !== 'unclean') return undefined
    const response = await forward()
    if (response?.status === REFUSED) return undefined
    if (this.#unfollowed.size < REMEMBERED_MAX)
      this.#unfollowed.set(nameTarget(method, read.location), nameTarget(method, target))
    return response
  }

  /** Returns a request that never reached its normalized path, such as a POST that was repeated as a GET. */
  findUnfollowed(): string | null {
    return this.#unfollowed.values().next().value ?? null
  }
}
