/** Implements `readCommitted` and `listCommitted`, with which a test checks what its client has stored. */

import { inspect } from 'node:util'
import { API_PREFIX, readTarget } from '@fourtwelve/http'
import {
  isJsonObject,
  NO_INDEX,
  textsOf,
  vaultRequest,
  type JsonObject,
  type Method,
  type VaultRequest,
} from '@fourtwelve/protocol'
import type { Simulation } from '@fourtwelve/simulation'
import type { CommittedOptions, SimulatedCluster } from '../options/options.ts'

export function createCommittedReaders(
  simulation: Simulation,
): Pick<SimulatedCluster, 'readCommitted' | 'listCommitted'> {
  return {
    readCommitted: (path, options) => readData(simulation, 'GET', path, options),
    listCommitted: (path, options) => textsOf(readData(simulation, 'LIST', path, options)?.['keys']),
  }
}

function readData(
  simulation: Simulation,
  method: Method,
  target: unknown,
  options?: CommittedOptions,
): JsonObject | null {
  const refuse = (problem: string): Error =>
    new Error(`${method === 'LIST' ? 'listCommitted' : 'readCommitted'}(${inspect(target)}): ${problem}`)
  if (typeof target === 'string' && target.startsWith('/') && !target.startsWith('/v1/'))
    throw refuse("give a path without a leading slash, such as 'secret/data/app'")
  if (typeof target !== 'string' || /^(?:$|\/|https?:)/.test(target))
    throw refuse("give a path without /v1/, such as 'secret/data/app'")
  const names = simulation.clusters.map(({ name }) => name)
  const cluster = names.find((name) => options?.cluster === undefined || name === options.cluster)
  if (cluster === undefined)
    throw refuse(
      `there is no cluster ${inspect(options?.cluster)}: ${names.length === 1 ? 'remove the option' : `use one of ${names.join(', ')}`}`,
    )

  const { path, query } = decodeTarget(target, refuse)
  if (method === 'GET' && 'list' in query) throw refuse('use listCommitted for a list')
  const request = vaultRequest(method, method === 'LIST' ? path.replace(/\/?$/, '/') : path, { query })
  const { reply, served } = simulation.readCommitted(cluster, request)
  if (served.lastWritten !== NO_INDEX) throw refuse('this path creates data: read a path that holds stored data')

  // Vault explains a 404 if the path is mistyped. Returning null would then pass a check that nothing was stored.
  const complaints = [...textsOf(reply.body?.['errors']), ...textsOf(reply.body?.['warnings'])]
  if (reply.status === 404 && complaints.length === 0) return null
  if (reply.status >= 300) throw refuse(`Vault returns ${reply.status}: ${complaints.join('; ')}`)
  const data = reply.body?.['data'] ?? reply.body
  // The response shares objects with the nodes, so the test gets a copy.
  return isJsonObject(data) ? (JSON.parse(JSON.stringify(data)) as JsonObject) : null
}

/** Decodes a path and its query with the HTTP server's parser, which takes one character for each byte. */
function decodeTarget(target: string, refuse: (problem: string) => Error): Pick<VaultRequest, 'path' | 'query'> {
  const first = readTarget(Buffer.from(API_PREFIX + target).toString('latin1'))
  const decoded = first.kind === 'unclean' ? readTarget(first.location) : first
  if (decoded.kind === 'vault') return decoded
  if (decoded.kind === 'malformed') throw refuse('write the path as in a URL, with %25 for a percent sign')
  if (decoded.kind === 'unprintable') throw refuse('Vault refuses a path with an unprintable character: remove it')
  throw refuse("give a path that stays below /v1/, such as 'secret/data/app'")
}
