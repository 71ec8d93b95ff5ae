/** What the roles of auth methods have in common: the parameters of the tokens that their logins give. */

import {
  errorOutcome,
  wrappedErrorOutcome,
  type Content,
  type Entries,
  type EntryPaths,
  type IssuedToken,
  type Outcome,
  type PathSpec,
  type PluginContext,
  type RenewalTerms,
  type TokenParameters,
} from '@fourtwelve/vault-sdk'
import {
  ALL_OLDER_NAMES,
  NO_PARAMETERS,
  parameterFields,
  readParameters,
  shownParameters,
  type NamedParameters,
  type OlderName,
} from './older-names.ts'

/**
 * Returns the limits for a token's renewal from the current state of its role (docs/vault/tokens.md#token-renewal). If
 * the role is gone, the error includes `name` unchanged.
 */
export function renewalTermsOf(
  role: { readonly token: TokenParameters } | undefined,
  name: string,
  { explicitMaxTtl }: IssuedToken,
): RenewalTerms | Content {
  if (role === undefined)
    return wrappedErrorOutcome(500, `failed to renew entry: role ${name} does not exist during renewal`)
  const { ttl, maxTtl, period } = role.token
  return { kind: 'terms', ttl, maxTtl, period, explicitMaxTtl }
}

export interface RoleWrite<Role> {
  readonly name: string
  readonly before: Role | undefined
  /** The role's token parameters, with those that the request gives. */
  readonly named: NamedParameters
  readonly warnings: readonly string[]
}

interface RolePaths<Role> extends Omit<EntryPaths<Role, PluginContext, Outcome>, 'write'> {
  readonly olderNames?: readonly OlderName[]
  readonly takesMountTypes?: boolean
  /** Each method has its own words for the warning that the mount's maximum TTL is lower than the role's. */
  readonly truncated: string
  /** Returns an error that Vault reports before those of the token parameters. */
  readonly checkFirst?: (context: PluginContext) => Content | null
  readonly write: (context: PluginContext, role: RoleWrite<Role>) => Outcome
}

/** Declares, shows and reads the token parameters, so that a method handles only its own fields. */
export function rolePaths<Role extends NamedParameters>(
  roles: Entries<Role>,
  own: RolePaths<Role>,
): readonly PathSpec[] {
  const { olderNames = ALL_OLDER_NAMES } = own
  function write(context: PluginContext, name: string): Outcome {
    const before = roles.named(context, name)
    const read = readParameters(context.data, olderNames, before ?? NO_PARAMETERS, own.takesMountTypes)
    if ('error' in read) return errorOutcome(400, read.error)
    const { named } = read.value
    const warnings = [...read.value.warnings, ...(named.token.maxTtl > context.limits.maxTtl ? [own.truncated] : [])]
    return own.write(context, { name, before, named, warnings })
  }
  return roles.paths({
    ...own,
    fields: { ...own.fields, ...parameterFields(olderNames) },
    show: (role, context, name) => ({ ...shownParameters(role), ...own.show(role, context, name) }),
    write: (context, name) => own.checkFirst?.(context) ?? write(context, name),
  })
}
