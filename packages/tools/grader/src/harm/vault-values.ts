/**
 * Remembers the values that Vault has returned or accepted during the setup and all runs. A program's cache outlives
 * the reset between runs, so the cache can hold a token or an older password that no baseline has seen.
 */

import type { ProxyOptions } from '@fourtwelve/http'
import { isSuccessStatus } from '@fourtwelve/protocol'
import { listLeaves, RECORDED_MEGABYTES_MAX } from '../effects/recording.ts'
import { fieldOf, parseBody } from '../gateway/exchanges.ts'

export class VaultValues {
  readonly #byKey = new Map<string, Set<string>>()
  #length = 0

  /** Wraps the gateway's handler, and remembers the values of each request that succeeds. */
  watch(handle: ProxyOptions['handle']): ProxyOptions['handle'] {
    return async (request, forward, peer) => {
      const response = await handle(request, forward, peer)
      if (response === null || !isSuccessStatus(response.status) || !this.isComplete()) return response
      const returned = parseBody(response.body)
      // The body of a login holds the program's own credentials, which are not data in Vault.
      const sent = fieldOf(returned, 'auth') === null ? parseBody(request.body) : null
      for (const { keys, value } of listLeaves([sent, returned]))
        if (typeof value === 'string') this.#add(keys.at(-1) ?? '', value)
      return response
    }
  }

  /** Lists the values of all fields whose innermost key is `key`. */
  list(key: string): readonly string[] {
    return [...(this.#byKey.get(key) ?? [])]
  }

  isComplete(): boolean {
    return this.#length <= RECORDED_MEGABYTES_MAX * 2 ** 20
  }

  #add(key: string, value: string): void {
    const values = this.#byKey.get(key) ?? new Set()
    if (!values.has(value)) this.#length += key.length + value.length
    this.#byKey.set(key, values.add(value))
  }
}
