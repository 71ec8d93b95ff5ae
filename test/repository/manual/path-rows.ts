/** Derives the manual's tables of API paths from their declarations. */

import { DIALECTS, type DialectName } from '@fourtwelve/protocol'
import { listApiPaths } from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'

const METHODS = { read: 'GET', list: 'LIST', write: 'POST', patch: 'PATCH', delete: 'DELETE' }
const HANDLING = {
  any: 'handles the request itself',
  shared: 'checks the request, and asks the active node to store the result',
  active: 'tries the request first',
}

/** The tables leave out the roots of mounts, and the path that returns an error for everything else below `secret/`. */
const PATHS = listApiPaths(CATALOG)
  .filter(({ path }) => !path.endsWith('/') && path !== 'secret/:path*')
  .map(({ path, spec }) => ({ path: path.replaceAll(/[*?]/g, ''), spec }))
  .toSorted((a, b) => (a.path < b.path ? -1 : 1))

const dropLastParameters = (path: string): string => path.replace(/(\/:\w+)+$/, '')

/** Merges the rows that differ only in their last cell, which becomes a list of paths. */
function mergeRows(rows: readonly string[][]): string[][] {
  const merged = new Map<string, Set<string>>()
  for (const row of rows) {
    const key = row.slice(0, -1).join('|')
    merged.set(key, (merged.get(key) ?? new Set()).add(`\`${row.at(-1)}\``))
  }
  return Array.from(merged, ([key, paths]) => [...key.split('|'), [...paths].join(', ')])
}

/** The paths are grouped by their mount, or by one of the prefixes that have many paths. */
const PREFIX = /^(auth\/approle\/role\/:\w+|auth\/\w+|identity\/oidc|sys\/(leases|replication|storage\/raft)|\w+)\//

export const PATH_ROWS = mergeRows(
  PATHS.map(({ path }) => [`\`${PREFIX.exec(path)?.[0]}\``, dropLastParameters(path.replace(PREFIX, ''))]),
)

const OPERATIONS = PATHS.flatMap(({ path, spec }) =>
  Object.entries(METHODS).flatMap(([name, method]) => {
    const operation = spec.operations[name]
    if (operation === undefined) return []
    const marks = [spec.forwardsUnchecked, operation.forwardsUntried].filter((mark) => mark !== undefined)
    const merged = marks.includes('vault') && marks.includes('openbao') ? [true] : marks
    const servers =
      spec.onlyIn === undefined
        ? merged
        : merged.includes(true)
          ? [spec.onlyIn]
          : merged.filter((mark) => mark !== 'openbao')
    return [
      {
        path: dropLastParameters(path),
        method,
        on: operation.on,
        servers,
        isAlways: merged.includes(true),
        redirects: spec.redirects,
      },
    ]
  }),
)

const mergeInOrder = (rows: readonly string[][]): string[][] =>
  mergeRows(rows).toSorted((a, b) => (a.join() < b.join() ? -1 : 1))

/** Lists the exceptions to the rule that a standby handles GET and LIST itself, and tries the other methods first. */
export const FORWARDING_EXCEPTION_ROWS = mergeInOrder(
  OPERATIONS.flatMap(({ path, method, on, isAlways }) => {
    const usual = method === 'GET' || method === 'LIST' ? 'any' : 'active'
    return on === usual || isAlways ? [] : [[HANDLING[on], method, path]]
  }),
)

function nameServers(servers: true | DialectName | readonly number[] | { before: readonly number[] }): string {
  if (servers === true) return 'Vault and OpenBao'
  if (typeof servers === 'string') return DIALECTS[servers].product
  return 'before' in servers ? `Vault before ${servers.before.join('.')}` : `Vault since ${servers.join('.')}`
}

export const ALWAYS_FORWARDED_ROWS = mergeInOrder(
  OPERATIONS.flatMap(({ path, method, servers, redirects }) =>
    redirects === true ? [] : servers.map((some) => [nameServers(some), method, path]),
  ),
)
