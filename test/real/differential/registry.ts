/** The operations in the node's registry of paths, the area that draws each, and the one that a request reaches. */

import type { PathSpec } from '../../../packages/vault/node/dist/backend/path-spec.js'
import { compilePaths, matchPath } from '../../../packages/vault/node/dist/backend/path-table.js'
import { listApiPaths } from '../../../packages/vault/node/dist/index.js'
import { CATALOG } from '../../../packages/vault/plugins/dist/index.js'
import { AREAS } from './areas/all-areas.ts'
import type { Area } from './areas/area.ts'
import { NOT_DRAWN } from './not-drawn.ts'
import type { Sequence, StepRequest } from './sequence.ts'

export interface Operation {
  /** `POST auth/approle/role/:role_name`. */
  readonly name: string
  readonly method: string
  readonly path: string
  readonly spec: PathSpec
  readonly area: Area | undefined
  /** The path with the mount that its area uses. */
  readonly mounted: string
}

const METHODS: Readonly<Record<string, string>> = {
  read: 'GET',
  list: 'LIST',
  write: 'POST',
  delete: 'DELETE',
  patch: 'PATCH',
}

const PREFIXES = AREAS.flatMap((area) =>
  Object.entries(area.paths).map(([prefix, mount]) => ({ area, prefix, mount })),
).sort((a, b) => b.prefix.length - a.prefix.length)

const API_PATHS = listApiPaths(CATALOG)

export const OPERATIONS: readonly Operation[] = API_PATHS.flatMap(({ path, spec }) => {
  const { area, prefix = '', mount = '' } = PREFIXES.find((one) => path.startsWith(one.prefix)) ?? {}
  const mounted = mount + path.slice(prefix.length)
  const methods = Object.keys(spec.operations).map((operation) => METHODS[operation] ?? operation)
  return methods.map((method) => ({ name: `${method} ${path}`, method, path, spec, area, mounted }))
})

export const isDrawn = ({ name }: Operation): boolean => !NOT_DRAWN.some(({ operations }) => operations.test(name))

export const operationsOf = (area: Area): readonly Operation[] =>
  OPERATIONS.filter((operation) => operation.area === area && isDrawn(operation))

const TABLE = compilePaths(API_PATHS.map(({ path, spec }) => ({ ...spec, path })))
const BY_NAME = new Map(OPERATIONS.map((operation) => [operation.name, operation]))

/** Returns the operation that each step reaches. The registry has every mount at its type, and a sequence does not. */
export function findOperations(sequence: Sequence): readonly (Operation | undefined)[] {
  const mounts = new Map<string, string>()
  return sequence.map(({ request }) => {
    const [, table, at] = /^sys\/(mounts|auth)\/(.+)/.exec(request.path) ?? []
    const type = request.body?.['type']
    const prefix = table === 'auth' ? 'auth/' : ''
    if (at?.includes('${run}') === true && typeof type === 'string' && !mounts.has(`${prefix}${at}/`))
      mounts.set(`${prefix}${at}/`, `${prefix}${type}/`)
    const [from = '', to = ''] = [...mounts].find(([mount]) => request.path.startsWith(mount)) ?? []
    const path = (to + request.path.slice(from.length)).replace(/\?.*/, '').replaceAll(/\$\{\w+\}/g, 'x')
    return BY_NAME.get(`${methodOf(request)} ${matchPath(TABLE, path)?.spec.path}`)
  })
}

const methodOf = ({ method, path }: StepRequest): string =>
  method === 'PUT' ? 'POST' : method === 'GET' && path.includes('list=true') ? 'LIST' : method
