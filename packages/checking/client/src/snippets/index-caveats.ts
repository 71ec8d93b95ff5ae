/** Defines the warnings that appear in suggested code that makes a client keep the `X-Vault-Index` of its writes. */

/**
 * All suggested code that keeps an index has this comment, because separate programs still miss each other's writes.
 */
export const ONE_PROCESS = 'This code keeps the index only within one process, not between programs.'

/** Each suggested configuration that makes an Agent or a Proxy keep the index has this comment. */
export const ONE_SIDECAR = 'The index is kept only within one process, not between Agents or Proxies.'
