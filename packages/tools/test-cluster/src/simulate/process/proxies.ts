/**
 * Keeps requests to the simulated cluster away from an HTTP proxy that the environment names. Requests to other hosts
 * still go through that proxy.
 */

import http, { Agent, type AgentOptions } from 'node:http'
import { runInThisContext } from 'node:vm'
import { intercept, type Undo } from './scope.ts'
import { DOMAIN, isSimulated } from './sockets.ts'

/** The internal object in which an agent of `node:http` or `node:https` keeps its option `proxyEnv`. */
interface ProxyConfig {
  shouldUseProxy(host: string): boolean
}

/** The object of undici through which `fetch` sends its requests. */
interface Dispatcher {
  dispatch(...given: readonly unknown[]): unknown
}

/** The real global object, on which `fetch` finds its dispatcher. Jest gives each test file another one. */
const realGlobal = runInThisContext('globalThis') as object

export function bypassProxies(undo: Undo): void {
  extendNoProxy(undo)
  bypassInAgents(undo)
  bypassInFetch(undo)
  if ('setGlobalProxyFromEnv' in http)
    intercept(undo, http, 'setGlobalProxyFromEnv', (_, __, proceed) => {
      const restore = proceed()
      bypassInFetch(undo)
      return restore
    })
}

/** Adds the simulated domain to `no_proxy`, for clients such as axios that read this variable for each request. */
function extendNoProxy(undo: Undo): void {
  const { env } = process
  const read = (name: string): string => env[name] || env[name.toUpperCase()] || ''
  const before = read('no_proxy')
  if (before === '*' || ['http_proxy', 'https_proxy', 'all_proxy'].every((name) => read(name) === '')) return
  const own = env['no_proxy']
  env['no_proxy'] = `${before}${before === '' ? '' : ','}.${DOMAIN}`
  undo.push(() => (own === undefined ? delete env['no_proxy'] : (env['no_proxy'] = own)))
}

/**
 * Exempts the simulated domain in all agents, which read `no_proxy` only when they are created. Node.js does not export
 * the class that decides about the proxy, so a sample agent supplies it. Node.js 20 has no such class.
 */
function bypassInAgents(undo: Undo): void {
  const sample = new Agent({ proxyEnv: { http_proxy: `http://proxy.${DOMAIN}` } } as AgentOptions)
  for (const config of readSymbols<Partial<ProxyConfig>>(sample, /^kProxyConfig$/))
    if (config.shouldUseProxy !== undefined)
      intercept(undo, Object.getPrototypeOf(config) as ProxyConfig, 'shouldUseProxy', (_, [host], proceed) =>
        isSimulated(String(host)) ? false : proceed(),
      )
}

/**
 * Sends the cluster's requests through the direct agent of undici's `EnvHttpProxyAgent`, if `fetch` uses one. After
 * `http.setGlobalProxyFromEnv`, that dispatcher has its own copy of `no_proxy`.
 */
function bypassInFetch(undo: Undo): void {
  for (const dispatcher of new Set(readSymbols<Dispatcher>(realGlobal, /^undici\.globalDispatcher\./)))
    for (const direct of readSymbols<Dispatcher>(dispatcher, /^no proxy agent$/))
      intercept(undo, dispatcher, 'dispatch', (_, given, proceed) => {
        const origin = String((Object(given[0]) as { origin?: unknown }).origin)
        return URL.canParse(origin) && isSimulated(new URL(origin).hostname) ? direct.dispatch(...given) : proceed()
      })
}

/** Returns the values of the object's own symbols whose descriptions match, without null and undefined. */
const readSymbols = <T>(object: object, description: RegExp): readonly T[] =>
  Object.getOwnPropertySymbols(object)
    .filter((symbol) => description.test(symbol.description ?? ''))
    .flatMap((symbol) => (Reflect.get(object, symbol) as T | null | undefined) ?? [])
