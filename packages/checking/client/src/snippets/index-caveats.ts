/** The caveats that snippets contain if they make a client keep the `X-Vault-Index` of its writes. */

/** The comment in all code that keeps an index. Separate programs still miss each other's writes with such code. */
export const ONE_PROCESS = 'This code keeps the index only within one process, not between programs.'

/** The comment in each configuration that makes an Agent or a Proxy keep the index. */
export const ONE_SIDECAR = 'The index is kept only within one process, not between Agents or Proxies.'
