/** KV version 1: one value per path, stored as it is sent (BEHAVIOR.md#kv1). */

import type { JsonObject } from '@fourtwelve/protocol'
import { parseSeconds } from '@fourtwelve/vault-formats'
import type { PathSpec } from '../mounts/path-spec.ts'
import { bodyOf, pathBelowMount, put, withTrailingSlash, type RequestContext } from '../request/context.ts'
import { errorOutcome, wrappedErrorOutcome, type Outcome } from '../request/outcome.ts'
import { entrySizeError } from '../storage/entry-size.ts'
import { mountPrefix } from '../storage/keys.ts'
import { limitsOf } from '../tokens/ttl.ts'

export const SECRET: PathSpec = {
  path: ':path*',
  exists: (context) => context.turn.node.store.has(keyOf(context)),
  operations: {
    read: { on: 'any', handle: read },
    list: { on: 'any', handle: list },
    write: { on: 'active', handle: write },
    delete: { on: 'active', handle: remove },
  },
}

const keyOf = (context: RequestContext): string => mountPrefix(context.mount) + pathBelowMount(context)

function read(context: RequestContext): Outcome {
  const data = context.turn.node.store.get<JsonObject>(keyOf(context))
  return data === undefined ? { kind: 'missing' } : { kind: 'data', data, leaseDuration: leaseDuration(context, data) }
}

/** Seconds until clients read again: the secret's own `ttl` or `lease`, or the mount's. */
function leaseDuration(context: RequestContext, data: JsonObject): number {
  const own = data['ttl'] ?? data['lease']
  const given = own === undefined ? undefined : parseSeconds(own)
  if (given !== undefined && 'value' in given) return given.value
  return limitsOf(context.turn.node.config, context.mount).defaultTtl
}

function list(context: RequestContext): Outcome {
  const prefix = mountPrefix(context.mount) + withTrailingSlash(pathBelowMount(context))
  return { kind: 'keys', keys: context.turn.node.store.list(prefix) }
}

function write(context: RequestContext): Outcome {
  if (pathBelowMount(context) === '') return errorOutcome(400, 'missing path')
  const body = bodyOf(context)
  if (Object.keys(body).length === 0) return errorOutcome(400, 'missing data fields')
  const tooLarge = entrySizeError(body)
  if (tooLarge !== null) return wrappedErrorOutcome(500, `failed to write: ${tooLarge}`)
  put(context, keyOf(context), body)
  return { kind: 'done' }
}

function remove(context: RequestContext): Outcome {
  put(context, keyOf(context), null)
  return { kind: 'done' }
}
