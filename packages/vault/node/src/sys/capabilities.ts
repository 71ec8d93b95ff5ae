/**
 * `sys/capabilities`, of a token, of the token behind an accessor, or of the request's own token
 * (observed on Vault).
 */

import { errorOutcome, fieldsOf, readString, readStringList, wrappedErrorOutcome } from '@fourtwelve/vault-sdk'
import { findOwnToken, SELF_FIELDS } from '../auth/token/lookup.ts'
import type { RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'
import { aclOf } from '../policy/acl-cache.ts'
import { capabilities } from '../policy/acl.ts'
import { findByAccessor, findToken, type TokenLookup } from '../tokens/find-token.ts'

const PATHS_FIELDS = { path: readStringList, paths: readStringList } as const
const TOKEN_FIELDS = { token: readString, ...PATHS_FIELDS } as const
const FIELDS_WITH_ACCESSOR = { accessor: readString, ...PATHS_FIELDS } as const

const capabilitiesPath = (
  traits: Pick<PathSpec, 'path' | 'fields' | 'subject'>,
  handle: (context: RequestContext) => Outcome,
): PathSpec => ({
  ...traits,
  inject: true,
  operations: { write: { on: 'any', handle } },
})

export const CAPABILITIES_PATHS: readonly PathSpec[] = [
  capabilitiesPath({ path: 'capabilities', fields: TOKEN_FIELDS, subject: 'token' }, (context) => {
    const { node, crypto, now } = context.turn
    const { token = '' } = fieldsOf(context.data, TOKEN_FIELDS)
    if (token === '') return wrappedErrorOutcome(500, 'no token found')
    return capabilitiesOf(context, findToken(node, crypto, now, token))
  }),
  capabilitiesPath({ path: 'capabilities-accessor', fields: FIELDS_WITH_ACCESSOR, subject: 'accessor' }, (context) => {
    const { node, now } = context.turn
    const { accessor = '' } = fieldsOf(context.data, FIELDS_WITH_ACCESSOR)
    if (accessor === '') return errorOutcome(400, 'missing accessor')
    const found = findByAccessor(node, now, accessor)
    return found === null ? wrappedErrorOutcome(400, 'invalid accessor') : capabilitiesOf(context, found)
  }),
  capabilitiesPath({ path: 'capabilities-self', fields: { ...TOKEN_FIELDS, ...SELF_FIELDS } }, (context) =>
    capabilitiesOf(context, findOwnToken(context)),
  ),
]

/**
 * Returns the capabilities for each path. With a single path, they also appear under `capabilities`. `path` is the
 * older name of `paths`.
 */
function capabilitiesOf({ turn, mount, data }: RequestContext, lookup: TokenLookup): Outcome {
  const { paths = [], path = [] } = fieldsOf(data, PATHS_FIELDS)
  const asked = paths.length === 0 ? path : paths
  if (asked.length === 0) return errorOutcome(400, 'paths must be supplied')
  if (asked[0] === '') return MISSING_PATH
  if (lookup.kind !== 'found') return wrappedErrorOutcome(400, 'invalid token')
  if (asked.includes('')) return MISSING_PATH
  const acl = aclOf(turn.node, lookup.token.entry)
  const held = asked.map((one) => [one, capabilities(acl, mount.namespace + one)] as const)
  const [only] = held.length === 1 ? held : []
  return { kind: 'data', data: Object.fromEntries(only === undefined ? held : [only, ['capabilities', only[1]]]) }
}

const MISSING_PATH = wrappedErrorOutcome(400, 'missing path')
