/** `identity/lookup`: finds an entity or a group by any of its names (docs/vault/system.md#identity). */

import { errorOutcome, fieldsOf, readString } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'
import { findEntityId } from '../records/entity.ts'
import { findAlias } from './aliases.ts'
import { entityIn, entityNamed, readEntity } from './entities.ts'
import { groupAliased, groupWithAlias } from './group-aliases.ts'
import { groupNamed, groupWithId, readGroup } from './groups.ts'

const FIELDS = {
  id: readString,
  name: readString,
  alias_id: readString,
  alias_name: readString,
  alias_mount_accessor: readString,
} as const

/** A lookup uses exactly one of these criteria. */
type Query =
  | { readonly by: 'id' | 'name' | 'alias_id'; readonly value: string }
  | { readonly by: 'alias'; readonly mountAccessor: string; readonly name: string }

const lookupPath = (path: string, find: (context: RequestContext, query: Query) => Outcome): PathSpec => ({
  path,
  fields: FIELDS,
  operations: {
    write: {
      on: 'any',
      handle: (context) => {
        const query = readQuery(context)
        if (typeof query === 'string') return errorOutcome(400, query)
        const found = find(context, query)
        return found.kind === 'missing' ? { kind: 'done' } : found
      },
    },
  },
})

/** Returns the query, or the error text for a 400. */
function readQuery(context: RequestContext): Query | string {
  const given = fieldsOf(context.data, FIELDS)
  const { alias_name: name = '', alias_mount_accessor: mountAccessor = '' } = given
  const count = Object.values(given).filter((value) => value !== undefined).length
  if (count === 0) return 'query parameter not supplied'
  if (count === 2 && name !== '' && mountAccessor !== '') return { by: 'alias', mountAccessor, name }
  if (count > 1) return 'query parameter conflict; please supply distinct set of query parameters'
  for (const by of ['id', 'name', 'alias_id'] as const) {
    const value = given[by]
    if (value !== undefined) return { by, value }
  }
  if (name === '' && mountAccessor === '') return { by: 'id', value: '' }
  return "both 'alias_name' and 'alias_mount_accessor' needs to be set"
}

export const IDENTITY_LOOKUP_PATHS: readonly PathSpec[] = [
  lookupPath('lookup/entity', (context, query) => {
    switch (query.by) {
      case 'id':
        return readEntity(context, entityIn(context, query.value))
      case 'name':
        return readEntity(context, entityNamed(context, query.value))
      case 'alias_id':
        return readEntity(context, findAlias(context, query.value)?.entity)
      case 'alias':
        return readEntity(context, entityIn(context, findEntityId(context.turn.node, query) ?? ''))
    }
  }),
  lookupPath('lookup/group', (context, query) => {
    switch (query.by) {
      case 'id':
        return readGroup(context, groupWithId(context, query.value))
      case 'name':
        return readGroup(context, groupNamed(context, query.value))
      case 'alias_id':
        return readGroup(context, groupWithAlias(context, query.value))
      case 'alias':
        return readGroup(context, groupAliased(context, query.mountAccessor, query.name))
    }
  }),
]
