/** The manual's table has one row for each reason why a declared field has no effect. */

import { HEADERS_WITHOUT_EFFECT, listApiPaths } from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'
import { listMarks } from '@fourtwelve/vault-sdk'

/** The type `oidc` is `jwt` by another name. */
const marks = listApiPaths(CATALOG)
  .filter(({ path }) => !path.startsWith('auth/oidc/'))
  .flatMap(({ path, spec }) =>
    listMarks(spec.fields ?? {}).map((mark) => ({ ...mark, path: path.replaceAll(/[*?]/g, '') })),
  )
const headers = Object.entries(HEADERS_WITHOUT_EFFECT).map(([field, mark]) => ({ ...mark, field, part: '', path: '*' }))

/** Shortens a path to its area, such as `database` or `sys/mounts`. */
const findArea = (path: string): string => /^((auth|sys|identity)\/)?[^/]+/.exec(path)?.[0] ?? path

/** A reason with more paths than this gets their areas instead. */
const PATHS_NAMED_MAX = 3

const formatNames = (names: readonly string[]): string => Array.from(new Set(names), (name) => `\`${name}\``).join(', ')

const sorted = [...marks.toSorted((a, b) => (a.path < b.path ? -1 : 1)), ...headers]

export const MARKED_ROWS = Array.from(new Set(sorted.map(({ instead }) => instead)), (reason) => {
  const own = sorted.filter(({ instead }) => instead === reason)
  const paths = [...new Set(own.map(({ path }) => path))]
  return [
    formatNames(paths.length > PATHS_NAMED_MAX ? paths.map(findArea) : paths),
    formatNames(own.map(({ field, part }) => part || field).toSorted()),
    `${reason[0]?.toUpperCase()}${reason.slice(1)}.`,
  ]
})
