/**
 * Fetches and caches the signing keys from the URLs that JWT auth mounts are configured with. A request that needs keys
 * waits here before it reaches the node, as if the network were slow, so that the node's `step` function does no I/O.
 */

import type { FetchedKeys, KeySource, VaultRequest } from '@fourtwelve/protocol'
import type { NodeEvent } from '@fourtwelve/vault-node'

export interface KeyFetcher {
  /**
   * Returns whether the event must be held back because its request needs keys that are being fetched. It starts the
   * fetch if necessary, and `onFetched` is called when that ends. An event waits for at most one fetch.
   */
  mustWait(event: NodeEvent): boolean
  readonly find: (source: KeySource) => FetchedKeys | undefined
}

/**
 * The maximum number of key URLs whose keys a node caches. Beyond that, the oldest entry is dropped, and is fetched
 * again when it is needed.
 */
const SOURCES_MAX = 1_000

const nameSource = ({ kind, url, caPem }: KeySource): string => JSON.stringify([kind, url, caPem])

/**
 * Creates the key fetcher of one node. `findSource` returns where to fetch keys for a request, or null if the request
 * needs no fetch. Its argument `isAuthorized` is true for a request whose token a performance secondary has already
 * checked.
 */
export function createKeyFetcher(
  findSource: (request: VaultRequest, isAuthorized: boolean) => KeySource | null,
  allowsRemote: boolean,
  onFetched: () => void,
): KeyFetcher {
  const fetched = new Map<string, FetchedKeys>()
  const running = new Map<string, Fetch>()
  const awaited = new WeakMap<NodeEvent, Fetch>()
  async function complete(source: KeySource, name: string, fetch: Fetch): Promise<void> {
    // Import the HTTP client on demand, because few clusters need it and loading it would slow down every start.
    const { fetchKeys } = await import('./fetch-keys.ts')
    const result = await fetchKeys(source, allowsRemote)
    // If the fetch fails, keep the keys that were fetched earlier, as Vault does.
    const keys = result.failure === null ? result.keys : (fetched.get(name)?.keys ?? [])
    fetched.delete(name)
    fetched.set(name, { ...result, keys })
    const [oldest = name] = fetched.keys()
    if (fetched.size > SOURCES_MAX) fetched.delete(oldest)
    running.delete(name)
    fetch.isDone = true
    onFetched()
  }
  return {
    mustWait(event) {
      const carrier = event.kind === 'message' ? event.message : event
      if (carrier.kind !== 'request' && carrier.kind !== 'forward' && carrier.kind !== 'handle') return false
      const earlier = awaited.get(event)
      if (earlier !== undefined) return !earlier.isDone
      const source = findSource(carrier.request, carrier.kind === 'handle')
      if (source === null) return false
      const name = nameSource(source)
      const fetch = running.get(name) ?? { isDone: false }
      awaited.set(event, fetch)
      if (!running.has(name)) void complete(source, name, fetch)
      running.set(name, fetch)
      return true
    },
    find: (source) => fetched.get(nameSource(source)),
  }
}

interface Fetch {
  isDone: boolean
}
