/**
 * Lists the errors that a handler returns because of what is stored: an object is missing, an object is in the way, or
 * a setting forbids the request. A standby runs handlers on its own data, so lag can cause each of these errors.
 * `test/simulated/lag-errors/` collects them from a standby that is held behind, and fails for a text that is missing
 * here.
 */

import { nearOrWithoutUrl, type KnownError } from './known-error.ts'

const matchAny = (...patterns: readonly (RegExp | string)[]): RegExp =>
  new RegExp(patterns.map((one) => (typeof one === 'string' ? one : one.source)).join('|'))

/** Most engines and auth methods report a missing object with these nouns, also those that are not simulated. */
const OBJECT = '(?:(?:static )?[Rr]ole|entity|group|(?:entity |group )?alias|username)'
const NAME = String.raw`(?:"[^"]{1,200}"|[\w.@-]{1,200})`

const RETRY = 'Vault refused the request, but a retry helps only right after such a change.'
const SHARED = { status: null, isGeneric: true, beginsMessage: true, scenario: null } as const

const OBJECT_MISSING: KnownError = {
  ...SHARED,
  name: 'object-missing',
  title: 'an object that the request needs is missing',
  meaning: 'The node lacks a role, entity, mount or other object that the request needs. Check its name and namespace.',
  lag: ['possibly', 'A standby lacks an object that was just created, and then refuses even a write itself.'],
  retry: ['safe', RETRY],
  page: 'docs/412.md#refused-requests',
}

const OBJECT_IN_USE: KnownError = {
  ...OBJECT_MISSING,
  name: 'object-in-use',
  title: 'a name or an object is still in use',
  meaning: 'On this node, another object has the name that the request needs, or depends on the object that it names.',
  lag: ['possibly', 'A standby still has an object that was just deleted or changed, and then refuses a write itself.'],
  pattern: matchAny(
    /(?:path|role_id|(?:entity|group|combination of mount and group alias) name) (?:is )?already in use/,
    /(?:[Aa]lias(?: with combination of mount accessor and name)?|key "[^"]{1,200}") already exists/,
    /Alias cannot be updated as the given entity already has|failed to store secret_id: SecretID is already registered/,
    /Role and Static Role names must be unique|quota rule with similar properties exists/,
    /cannot create a token with a duplicate ID/,
    /unable to (?:delete|update) key \S{1,200} because it is currently referenced|cyclic relationship detected/,
    /cannot delete namespace \S{1,200} it contains child namespaces|new namespace conflicts with existing mount/,
  ),
}

const SETTING_FORBIDS: KnownError = {
  ...OBJECT_MISSING,
  name: 'setting-forbids',
  title: 'a stored setting does not allow this',
  meaning: "The request does not fit the node's copy of a role, a key or a configuration. Read it on the active node.",
  lag: ['possibly', 'Lag matters only if that setting was just changed, and a standby lacks the change.'],
  retry: ['safe', `${RETRY} If a token or secret ID has limited uses, each attempt can spend one.`],
  pattern: matchAny(
    // These errors come from logins.
    /(?:error validating token: )?invalid (?:audience \(aud\)|issuer \(iss\)|subject \(sub\)) claim/,
    /error validating claims: |error validating token: error verifying token signature|audience claim found in JWT but no/,
    /error validating token: invalid algorithm \(alg\)/,
    /claim \S{1,200} not found in token|failed to fetch groups: |role with oidc role_type is not allowed/,
    /(?:namespace|service account name) not authorized|source address \S{1,60} unauthorized (?:by|through) CIDR restrictions/,
    /failed to verify subset relationship between CIDR blocks|bind_secret_id is not set on the role/,
    // These errors come from the creation of tokens and credentials.
    /token policies \([^)]{1,600}\) must be subset of the role's|token policy \S{1,200} is disallowed by this role/,
    /child policies must be subset of parent/,
    /invalid 'entity_alias' value|root or sudo privileges required|the key \S{1,200} does not list the client ID/,
    /"[^"]{1,200}" is not an allowed role|check-and-set parameter required for this call/,
    // These errors come from an update that is checked together with the stored fields.
    /'?token_ttl'? (?:should not|cannot) be greater than '?token_max_ttl|backend max lease TTL of \S{1,30} would be less/,
    /a role's token ttl cannot be longer than the verification_ttl|local_secret_ids can only be modified during/,
    /at least one constraint should be enabled on the role|group type cannot be changed/,
    /member groups can't be set for external groups/,
    // These errors come from a transit key that was deleted, and created again.
    /key type \S{1,40} does not support signing|message (?:en|de)cryption not supported for key type/,
    /missing 'context' for key derivation/,
  ),
}

/** The first match wins, so these general patterns come after the errors that have a name of their own. */
export const STALE_DATA_ERRORS: readonly KnownError[] = [
  {
    ...OBJECT_MISSING,
    pattern: matchAny(
      `(?:unknown|no such|(?:cannot|could not|failed to|unable to) find) ${OBJECT}(?! type|_)\\b(?::? ${NAME})?`,
      `${OBJECT}(?: ${NAME})? (?:not found|does not exist)(?! in )`,
      /invalid (?:(?:member |group |entity )?(?:alias|group|entity)|canonical) ID/,
      /invalid mount accessor|No (?:auth engine|secret engine mount) at|no matching mount at|cannot fetch sysview for path/,
      /tune of path \S{1,200} failed: no mount entry found|unknown audit backend|could not load (?:backend )?configuration/,
      /failed to find (?:accessor )?entry for (?:connection with name|secret_id_accessor)/,
      /cannot find key "|no named key found at|could not find version data|token to revoke not found/,
      /invalid mount path "|Could not find header in config|given 'canonical_id' is not associated with an entity/,
    ),
  },
  {
    ...OBJECT_MISSING,
    title: 'a field that a new object needs is missing',
    pattern: matchAny(
      /"password" or "password_hash" must be supplied|"bound_service_account_\w{1,20}" can not be empty/,
      /a user claim must be defined on the role|'allowed_redirect_uris' must be set|the key parameter is required/,
      /database name is (?:a )?required|empty plugin name|one of rotation_schedule or rotation_period must be provided/,
      /invalid key size for HMAC key|must have at least one bound constraint|must provide either password or password_hash/,
    ),
    meaning: 'The request lacks a field that is needed to create this object. Usually you have to add that field.',
    lag: [
      'possibly',
      'Lag matters only for an update of a new object, which a standby that lacks it takes for a creation.',
    ],
  },
  // The errors below have other causes on other paths.
  ...(
    [
      [/unsupported path/, /\/role\/[^\s/]{1,200}\/[\w-]/, 'AppRole returns this for a role that the node lacks.'],
      [
        /invalid request/,
        /auth\/token\/(?:lookup|renew)-accessor/,
        'The node does not know the token of this accessor.',
      ],
      [/invalid token/, /sys\/capabilities/, 'The node does not know the token in the body of the request.'],
      [
        /cipher: message authentication failed/,
        /\/(?:decrypt|rewrap)\//,
        'The ciphertext is from another key of this name, has another context, or is damaged.',
      ],
      [/missing role/, /\/login\b/, 'The login names no role, and the node has no default_role for this mount.'],
    ] as const
  ).map(([words, path, meaning]) => ({
    ...OBJECT_MISSING,
    title: words.source,
    pattern: new RegExp(String.raw`${words.source}(?![ _]?[a-z]|:)`),
    near: nearOrWithoutUrl(path),
    meaning,
  })),
  OBJECT_IN_USE,
  SETTING_FORBIDS,
  {
    ...SETTING_FORBIDS,
    title: 'the JWT has expired, or is not valid yet',
    pattern: /error validating token: invalid (?:expiration time \(exp\)|not before \(nbf\)) claim/,
    meaning: "The JWT is not valid at the server's time. Get a new JWT, and compare the clocks.",
    lag: ['possibly', "Lag matters only if the role's leeway was just raised, and a standby lacks the change."],
  },
]
