/**
 * The cubbyhole: one value per path and token, deleted with the token (Vault 1.14.8, logical_cubbyhole.go).
 * Invariant: the salted id of the token is part of each key, so a token cannot access another's values.
 */

import type { JsonObject } from '@fourtwelve/protocol'
import {
  entrySizeError,
  errorOutcome,
  refuseRelativePath,
  withTrailingSlash,
  wrappedErrorOutcome,
  type PathOperation,
} from '@fourtwelve/vault-sdk'
import { bodyOf, pathBelowMount, put, tokenOf, type RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import { compilePaths, type Backend } from '../backend/path-table.ts'
import type { Outcome } from '../messages/outcome.ts'
import { cubbyholePrefix } from '../storage/keys.ts'
import { readWrapped, WRAPPED_RESPONSE } from '../wrapping/wrap-response.ts'
import { isWrappingToken } from '../wrapping/wrapping-token.ts'

const SECRET: PathSpec = {
  path: ':path*',
  exists: (context) => tokenOf(context).entry.type === 'service' && context.turn.node.store.has(keyOf(context)),
  operations: {
    read: { on: 'any', handle: checked('read', read) },
    list: { on: 'any', handle: checked('list', list) },
    write: { on: 'active', handle: checked('write', write) },
    delete: { on: 'active', handle: checked('delete', remove) },
  },
}

function checked(
  operation: PathOperation,
  handle: (context: RequestContext) => Outcome,
): (context: RequestContext) => Outcome {
  return (context) => {
    if (tokenOf(context).entry.type !== 'service')
      return errorOutcome(400, 'cubbyhole operations are only supported by "service" type tokens')
    const relative = refuseRelativePath(operation, pathBelowMount(context))
    // A path with `..` is invalid, but a migrated data directory can have a value there, which must stay readable.
    return relative === null || context.turn.node.store.has(keyOf(context)) ? handle(context) : relative
  }
}

const tokenPrefix = (context: RequestContext): string => cubbyholePrefix(tokenOf(context).entry.saltedId)
const keyOf = (context: RequestContext): string => tokenPrefix(context) + pathBelowMount(context)

function read(context: RequestContext): Outcome {
  if (pathBelowMount(context) === '') return wrappedErrorOutcome(500, 'missing path')
  const { entry } = tokenOf(context)
  if (isWrappingToken(entry) && pathBelowMount(context) === WRAPPED_RESPONSE) {
    const response = readWrapped(context.turn, entry)
    return response === undefined ? { kind: 'missing' } : { kind: 'data', data: { response }, warnings: [USE_UNWRAP] }
  }
  const data = context.turn.node.store.get<JsonObject>(keyOf(context))
  return data === undefined ? { kind: 'missing' } : { kind: 'data', data, warnings: [] }
}

/** Before Vault 0.8, clients unwrapped a response by reading `cubbyhole/response`. */
const USE_UNWRAP =
  "Reading from 'cubbyhole/response' is deprecated. Please use sys/wrapping/unwrap to unwrap responses, as it provides additional security checks and other benefits."

function list(context: RequestContext): Outcome {
  const prefix = tokenPrefix(context) + withTrailingSlash(pathBelowMount(context))
  return { kind: 'keys', keys: context.turn.node.store.list(prefix) }
}

function write(context: RequestContext): Outcome {
  const body = bodyOf(context)
  // Vault returns 500 for this in the cubbyhole, although it returns 400 in KV.
  if (Object.keys(body).length === 0) return wrappedErrorOutcome(500, 'missing data fields')
  if (pathBelowMount(context) === '') return wrappedErrorOutcome(500, 'missing path')
  const tooLarge = entrySizeError(body)
  if (tooLarge !== null) return wrappedErrorOutcome(500, `failed to write: ${tooLarge}`)
  put(context, keyOf(context), body)
  return { kind: 'done' }
}

function remove(context: RequestContext): Outcome {
  put(context, keyOf(context), null)
  return { kind: 'done' }
}

/** The empty path is included, so that the root of the cubbyhole can be listed. */
const PATHS = compilePaths([{ ...SECRET, path: '' }, SECRET])

export const cubbyhole: Backend = { type: 'cubbyhole', paths: () => PATHS }
