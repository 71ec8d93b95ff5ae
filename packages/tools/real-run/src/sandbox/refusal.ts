/** How the sandbox refuses a request, and the checks that all kinds of requests share. */

import type { JsonObject, VaultRequest } from '@fourtwelve/protocol'

/** Why a request may not go to a real cluster. The message continues a sentence that names the request. */
export class Refusal extends Error {}

export function readBody({ body }: VaultRequest): JsonObject {
  if (body.kind === 'json') return body.value
  if (body.kind === 'none') return {}
  throw new Refusal('its body is not JSON')
}

/** Refuses every key that is not spelled exactly as in `allowed`, because Vault ignores the case of some keys. */
export function requireKeys(object: object, allowed: readonly string[], what: string = 'field'): void {
  const other = Object.keys(object).find((key) => !allowed.includes(key))
  if (other === undefined) return
  throw new Refusal(
    `the ${what} "${other}" is not allowed${allowed.length === 0 ? '' : `: use only ${allowed.join(', ')}`}`,
  )
}

/** Refuses a path that a server or proxy could resolve to a different path than the one that was checked. */
export function requirePlainPath(path: string): void {
  const segments = path.replace(/\/$/, '').split('/')
  if (segments.some((segment) => /^[.\s]*(?:;|$)/.test(segment)) || /[%\\\p{C}]/u.test(path))
    throw new Refusal('a path must not have "..", ".", an empty part, "%", a backslash or a control character')
}
