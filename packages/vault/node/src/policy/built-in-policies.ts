/**
 * The policies that every Vault has, and the rules for policy names (Vault 1.14.8, vault/policy_store.go). An ACL
 * knows `root` by its name.
 */

import { DEFAULT_POLICY_NAME, ROOT_POLICY_NAME } from '@fourtwelve/vault-sdk'

export const RESPONSE_WRAPPING_POLICY_NAME = 'response-wrapping'
const CONTROL_GROUP_POLICY_NAME = 'control-group'

/** These policies cannot be written or deleted. By contrast, `default` can be written. */
export const IMMUTABLE_POLICIES: ReadonlySet<string> = new Set([
  ROOT_POLICY_NAME,
  RESPONSE_WRAPPING_POLICY_NAME,
  CONTROL_GROUP_POLICY_NAME,
])

/** Clients cannot assign these policies to a token, and lists of policies omit them. */
export const NON_ASSIGNABLE_POLICIES: ReadonlySet<string> = new Set([
  RESPONSE_WRAPPING_POLICY_NAME,
  CONTROL_GROUP_POLICY_NAME,
])

const DEFAULT_POLICY_TEXT = `
# A token may look at itself, renew itself and revoke itself
path "auth/token/lookup-self" {
    capabilities = ["read"]
}
path "auth/token/renew-self" {
    capabilities = ["update"]
}
path "auth/token/revoke-self" {
    capabilities = ["update"]
}

# A token may ask what it may do
path "sys/capabilities-self" {
    capabilities = ["update"]
}
path "sys/internal/ui/resultant-acl" {
    capabilities = ["read"]
}

# A token may read the entity that it belongs to
path "identity/entity/id/{{identity.entity.id}}" {
    capabilities = ["read"]
}
path "identity/entity/name/{{identity.entity.name}}" {
    capabilities = ["read"]
}

# Who knows the id of a lease may renew it and look it up; the first path is for old clients
path "sys/renew" {
    capabilities = ["update"]
}
path "sys/leases/renew" {
    capabilities = ["update"]
}
path "sys/leases/lookup" {
    capabilities = ["update"]
}

# Each token has a cubbyhole of its own
path "cubbyhole/*" {
    capabilities = ["create", "read", "update", "delete", "list"]
}

# Wrapping of any value, and what to do with a wrapping token
path "sys/wrapping/wrap" {
    capabilities = ["update"]
}
path "sys/wrapping/lookup" {
    capabilities = ["update"]
}
path "sys/wrapping/unwrap" {
    capabilities = ["update"]
}

# Tools without side effects
path "sys/tools/hash" {
    capabilities = ["update"]
}
path "sys/tools/hash/*" {
    capabilities = ["update"]
}

# The state of a control group request, for who has its accessor
path "sys/control-group/request" {
    capabilities = ["update"]
}

# Logins to applications through an OIDC provider
path "identity/oidc/provider/+/authorize" {
    capabilities = ["read", "update"]
}
`

const RESPONSE_WRAPPING_POLICY_TEXT = `
path "cubbyhole/response" {
    capabilities = ["create", "read"]
}

path "sys/wrapping/unwrap" {
    capabilities = ["update"]
}
`

const CONTROL_GROUP_POLICY_TEXT = `
path "cubbyhole/control-group" {
    capabilities = ["update", "create", "read"]
}

path "sys/wrapping/unwrap" {
    capabilities = ["update"]
}
`

/** The policies that a new cluster starts with. */
export const BUILT_IN_POLICIES: readonly { readonly name: string; readonly text: string }[] = [
  { name: ROOT_POLICY_NAME, text: '' },
  { name: DEFAULT_POLICY_NAME, text: DEFAULT_POLICY_TEXT },
  { name: RESPONSE_WRAPPING_POLICY_NAME, text: RESPONSE_WRAPPING_POLICY_TEXT },
  { name: CONTROL_GROUP_POLICY_NAME, text: CONTROL_GROUP_POLICY_TEXT },
]
