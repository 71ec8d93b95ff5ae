/**
 * Decides which requests must not be passed to a real server, because they would give a misleading result or do harm.
 */

import { readVaultHeaders } from '@fourtwelve/http'
import { isReadMethod } from '@fourtwelve/protocol'
import { fieldOf, parseBody } from '../gateway/exchanges.ts'
import { changesOutsideSystems, listOutsideMounts } from './outside-systems.ts'
import type { ServerRequest } from './server-api.ts'
import type { ServerSetup } from './server-process.ts'
import type { Servers } from './servers.ts'

const MOUNTING = /^(?<namespace>(?:[^/]+\/)*?)sys\/mounts\/(?!.*\/tune$)./
const ROOT_ROTATION = /\/(?:rotate-root(?:\/|$)|config\/rotate\/?$)/
/** Matches a path below an auth mount, with or without a namespace in front. */
const LOGIN_MOUNT = /(?:^|\/)auth\//

/**
 * Returns the reason why a request must not reach the real server, or null if it may. `path` is the request's path
 * without `/v1/` and without the query.
 */
export async function findRefusal(
  { method, headers, body }: ServerRequest,
  path: string,
  { program, allowsOutsideSystems }: ServerSetup,
  { current, ownToken }: Servers,
): Promise<string | null> {
  const namespace = (readVaultHeaders(headers).namespace ?? '').replace(/^\/?(?:root\/?)?$/, '')
  if (program.isCommunity && (namespace !== '' || path.startsWith('sys/namespaces/')))
    return `${program.name} has no namespaces, and would ignore X-Vault-Namespace: use bao, or leave out --real-server`
  if (ROOT_ROTATION.test(path)) {
    const mounts = await listOutsideMounts(current.api, ownToken)
    if (LOGIN_MOUNT.test(path) || mounts.some((mount) => path.startsWith(mount.path)))
      return 'only a server that is deleted after the trial would know the new root credentials: do not rotate them'
  }
  const mounting = isReadMethod(method) || method === 'DELETE' ? null : MOUNTING.exec(path)
  if (mounting === null) return null
  const type = fieldOf(parseBody(body), 'type') ?? new URLSearchParams(body.toString()).get('type')
  if (typeof type !== 'string' || !changesOutsideSystems(type)) return null
  const changes = `the engine ${JSON.stringify(type)} can change systems outside of the server`
  if (!allowsOutsideSystems) return `${changes}: add --allow-outside-systems if they are for tests`
  const isInNamespace = namespace !== '' || mounting.groups?.['namespace'] !== ''
  return isInNamespace ? `${changes}, and its leases are revoked only in the root namespace: enable it there` : null
}
