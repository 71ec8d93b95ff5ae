/** Adjusts the user's environment variables for a command that `exec` or `grade` runs. */

import type { Environment } from './user-commands.ts'
import { listOwnTokens, replaceTokenHelpers } from './vault-files.ts'

const LOOPBACK_HOSTS = ['127.0.0.1', 'localhost']

/** The token helper for the command is written to `helperFolder`. */
export function inheritEnvironment(env: Environment, helperFolder: string): Environment {
  const tokens = listOwnTokens(env)
  const withoutTokens = Object.entries(env).filter(([, value]) => !tokens.some((token) => value?.includes(token)))
  return { ...Object.fromEntries(withoutTokens), ...bypassProxies(env), ...replaceTokenHelpers(env, helperFolder) }
}

/**
 * If the user has set a proxy variable, returns `no_proxy` and `NO_PROXY` with the loopback hosts added, so that
 * requests to the local cluster bypass the proxy. The proxy stays set, because the command may need it for downloads.
 */
function bypassProxies(env: Environment): Environment {
  if (!Object.entries(env).some(([name, value]) => /(?<!^no)_proxy$/i.test(name) && Boolean(value))) return {}
  // Both `no_proxy` and `NO_PROXY` are set, because programs differ in which one they read. A value of `*` is left as
  // it is, because it means all hosts only if it stands alone.
  const extend = (hosts: string = ''): string =>
    hosts === '*' ? hosts : [hosts || [], LOOPBACK_HOSTS].flat().join(',')
  return {
    no_proxy: extend(env['no_proxy'] || env['NO_PROXY']),
    NO_PROXY: extend(env['NO_PROXY'] || env['no_proxy']),
  }
}
