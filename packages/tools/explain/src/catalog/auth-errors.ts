/** Lists the known errors of `explain` that concern logins, tokens and leases. */

import { nearOrWithoutUrl, NOT_EXECUTED, type KnownError } from './known-error.ts'

/**
 * Matches Vault's "permission denied" only at the start of an error message. The operating system uses the same words
 * for files and sockets, but in the middle of a sentence.
 */
const DENIED =
  /(?<=^ ?|\* |Errors: (?:[-•] )?|["']|(?:Forbidden|Error|403|token check|\]): )permission denied(?! while|:)/

const MISSING_TOKEN: KnownError = {
  name: 'missing-token',
  title: 'missing client token',
  status: 400,
  pattern: /missing client token/,
  meaning: 'The request has no token, or it is a login to a path where no auth method is mounted.',
  lag: ['possibly', 'Lag matters only for a login, a moment after its auth method was enabled.'],
  retry: ['useless', 'Send a token. For a login, check the path and the namespace.'],
  scenario: null,
  page: 'docs/vault/auth.md#logins',
}

const BATCH_TOKEN_LIMIT: KnownError = {
  name: 'batch-token-limit',
  title: 'batch tokens cannot ...',
  status: 400,
  pattern:
    /batch tokens cannot (?:be|create|have)|'token_type' cannot be 'batch'|cannot register a lease for a batch token|only supported by "service" type tokens/,
  meaning: 'A batch token is not stored, so it lacks several features of a service token.',
  causes: [
    'The role or user limits the uses, or has a period: set token_num_uses=0 and token_period=0.',
    'The new token would have the root policy, which it inherits from a root token: name other policies.',
    'The new token has num_uses, period or explicit_max_ttl: remove that field.',
    'The request renews or revokes a batch token, or uses its cubbyhole: leave it out.',
    'A batch token creates a child token. Terraform does that, unless skip_child_token = true.',
  ],
  lag: ['no', 'Every node refuses this for a batch token.'],
  retry: ['useless', 'Remove the cause, or use a service token.'],
  scenario: '39-limits-of-batch-tokens',
  page: 'docs/mitigations.md#batch-tokens',
}

const CAUSES_OF_DENIAL: readonly string[] = [
  'No policy of the token allows it. Check with `vault token capabilities PATH`; KV version 2 has data/ in its paths.',
  'The token is missing, expired, revoked, or for another address or namespace. Check with `vault token lookup`.',
]

const PERMISSION_DENIED: KnownError = {
  name: 'permission-denied',
  title: 'permission denied',
  status: 403,
  pattern: new RegExp(`${DENIED.source}|preflight capability check returned 403|Permission Denied to (?:path|secret)`),
  isGeneric: true,
  meaning: 'Vault refused the request. It has the same text for all of these causes:',
  causes: [
    ...CAUSES_OF_DENIAL,
    'If the request is a login, the mount is wrong, the TokenReview of Kubernetes failed, or the user is locked out.',
  ],
  lag: ['possibly', 'If only standbys refuse it, they probably lack a new policy or token. Try the active node.'],
  retry: ['safe', 'A retry helps only right after a change. If the token has limited uses, each attempt spends one.'],
  scenario: '20-policy-change-on-standby',
  page: 'docs/vault/replication.md#stale-reads',
}

/**
 * The known errors about logins, tokens and leases. The first match wins, so an error must come before any error whose
 * message is a substring of its own.
 */
export const AUTH_ERRORS: readonly KnownError[] = [
  {
    name: 'invalid-secret-id',
    title: 'invalid role or secret ID',
    status: 400,
    pattern: /invalid (?:role or secret|secret|role) ID/i,
    meaning: 'The node does not know the role ID or the secret ID of this AppRole login, in this mount and namespace.',
    lag: ['possibly', 'A standby lacks a secret ID that was just created. An older one is wrong, expired or used up.'],
    retry: ['unsafe', 'By default, five failures lock the role for all clients for 15 minutes. Use the active node.'],
    scenario: '33-approle-on-lagging-standby',
    page: 'docs/vault/auth.md#new-secret-id',
  },
  {
    name: 'invalid-password',
    title: 'invalid username or password',
    status: 400,
    pattern: /invalid username or password/,
    isGeneric: true,
    meaning: 'The node does not know this user, or has another password for it.',
    lag: ['possibly', 'A standby lacks a user or a password that was just written.'],
    retry: ['unsafe', 'By default, five failures lock the user for 15 minutes.'],
    scenario: '05-login-on-standby',
    page: 'docs/vault/auth.md#new-user',
  },
  {
    name: 'unknown-role',
    title: 'role could not be found',
    status: 400,
    pattern: /role "[^"]{1,200}" could not be found|invalid role name "/,
    meaning: 'The node does not know the role of this login, in this mount and namespace.',
    lag: ['possibly', 'A standby lacks a role that was just created. Otherwise, check the name and the namespace.'],
    retry: ['safe', `${NOT_EXECUTED}.`],
    scenario: null,
    page: 'docs/vault/auth.md#jwt',
  },
  {
    ...BATCH_TOKEN_LIMIT,
    pattern: /batch tokens cannot (?:be(?= root)|have)|'token_type' cannot be 'batch'/,
    near: nearOrWithoutUrl(/auth\/token\/create\/|\/(?:roles?|users)\//),
    lag: ['possibly', 'Lag matters only if the role or user was just changed, and a standby lacks the change.'],
  },
  BATCH_TOKEN_LIMIT,
  {
    name: 'policies-changed',
    title: 'policies have changed, not renewing',
    status: 500,
    pattern: /policies (?:on role \S{1,200} )?have changed, (?:not renewing|cannot renew)/,
    meaning: 'The user or role now has other policies than the token.',
    lag: ['possibly', 'Lag matters only if the policies were just changed back, and a standby lacks that change.'],
    retry: ['useless', 'Log in again.'],
    scenario: '38-policy-added-to-user',
    page: 'docs/vault/tokens.md#token-renewal',
  },
  {
    name: 'invalid-token',
    title: 'permission denied, invalid token',
    status: 403,
    pattern:
      /permission denied.{0,80}?\* invalid token|(?:^|\* |"|Forbidden: )bad token|Errors: \* invalid token(?! [a-z])/,
    meaning: 'The node does not know the token. Usually it has expired, was revoked, or is from another cluster.',
    lag: [
      'possibly',
      'A standby that lags returns this for a new token without an index, for a batch token with a new parent, and ' +
        'for a token whose renewal it lacks.',
    ],
    retry: [
      'safe',
      `${NOT_EXECUTED}. A retry helps only if the token is new or was just renewed; otherwise log in again.`,
    ],
    scenario: '09-root-token-without-index',
    page: 'docs/412.md#tokens-without-412',
  },
  {
    ...MISSING_TOKEN,
    near: /\/v1\/(?!auth\/(?!token\/)|\S{0,200}(?:login|\/auth\/(?!token\/)))/,
    meaning: 'The request arrived without a token. The client had none, or a proxy has dropped the header.',
    lag: ['no', 'Every node refuses it.'],
    retry: ['useless', 'Log in, or set VAULT_TOKEN. Each user of a machine has a ~/.vault-token of their own.'],
  },
  MISSING_TOKEN,
  {
    name: 'token-of-unknown-namespace',
    title: 'failed to look up namespace from the token',
    status: 500,
    pattern: /failed to look up namespace from the token/,
    meaning: 'The token names a namespace that this node does not have.',
    causes: [
      'The token is from another cluster, or its namespace was deleted. Then the active node refuses it, too.',
      'The token has extra characters after a dot. Check it with `fourtwelve token decode`.',
    ],
    lag: ['possibly', 'Lag matters only for a moment after the namespace was created.'],
    retry: ['useless', 'Unless the namespace is new, log in again.'],
    scenario: null,
    page: 'docs/vault/system.md#namespaces',
  },
  {
    name: 'lease-not-found',
    title: 'lease not found',
    status: 400,
    pattern: /(?<!requested )lease not found|\binvalid lease(?! [a-zI]|\w)/,
    isGeneric: true,
    meaning: 'The node has no lease with this ID.',
    causes: [
      'The token that requested it has expired or was revoked, which ends all its leases. Look that token up.',
      'The lease itself has expired or was revoked. Compare its age with its TTL.',
      'The lease is from another cluster or namespace.',
    ],
    lag: ['possibly', 'Lag matters only when a standby looks up or renews a lease that was just created.'],
    retry: ['useless', 'Request new credentials, and renew their token for as long as you use them.'],
    scenario: '42-credentials-after-the-token',
    page: 'docs/vault/secrets.md#lease-owners',
  },
  {
    name: 'lease-quota',
    title: 'lease count quota exceeded',
    status: 429,
    pattern: /lease count quota exceeded/,
    meaning:
      'There are as many leases as a quota allows, and service tokens count as leases. This is not a rate limit.',
    lag: ['no', 'However, clients that log in again after each 412 use up the quota.'],
    retry: ['useless', 'It fails until leases end. Revoke some, shorten their TTL, or raise the quota.'],
    scenario: null,
    page: 'docs/vault/secrets.md#leases',
  },
  {
    name: 'login-denied',
    title: 'permission denied, at a login',
    status: 403,
    pattern: DENIED,
    explainsStatus: true,
    isGeneric: true,
    near: /\/v1\/\S{0,200}auth\/\S{1,200}\/login\b|\[auth\/\S{1,200}\/login|Cannot log ?in using/,
    meaning: 'Vault refused the login. It has the same text for all of these causes:',
    causes: [
      'No auth method is mounted at this path, in this namespace. Check with `vault auth list`.',
      "With Kubernetes, the TokenReview failed, or the service account's token is invalid. The server logs " +
        '"login unauthorized", with the reason, at log level debug.',
      'The user or role is locked after failed logins. Check with `vault read sys/locked-users`.',
      "The client's address is outside the token_bound_cidrs of the user or role.",
    ],
    lag: [
      'possibly',
      'If only one OpenBao standby refuses it, that standby has counted five new secret IDs or passwords as wrong. ' +
        'sys/locked-users does not show its lock. Otherwise, lag matters only just after the auth method was set up.',
    ],
    retry: ['useless', 'Find the cause first. A lockout ends by itself, after 15 minutes by default.'],
    scenario: null,
    page: 'docs/vault/auth.md#logins',
  },
  {
    name: 'permission-denied',
    title: 'permission denied, for the token itself',
    status: 403,
    pattern: DENIED,
    explainsStatus: true,
    isGeneric: true,
    near: /auth\/token\/(?:renew|lookup|revoke)-self/,
    meaning: 'The default policy allows this request, so the token itself is the likely cause:',
    causes: [
      'It has expired, was revoked or is used up. Compare its age with its TTL and its maximum TTL.',
      'It is missing, from another cluster or namespace, or bound to other addresses.',
      'It lacks the default policy. Then other requests with it still succeed.',
    ],
    lag: ['possibly', 'Lag matters only for a new token without an index. Try the active node.'],
    retry: ['safe', 'A retry helps only if the token is new; otherwise log in again.'],
    scenario: null,
    page: 'docs/vault/tokens.md#token-renewal',
  },
  { ...PERMISSION_DENIED, explainsStatus: true },
  {
    ...PERMISSION_DENIED,
    title: 'Access denied to Vault Secrets at',
    // Jenkins's Vault plugin has used the second wording since November 2023.
    pattern: /Access denied to Vault (?:Secrets at\b|path ')/,
    meaning:
      "Jenkins's Vault plugin prints this if a read gets a 403, and drops the response's body. A 403 has these causes:",
    causes: [
      ...CAUSES_OF_DENIAL,
      'A proxy in front of Vault has refused the request. Repeat the request with curl to see the body.',
    ],
    scenario: null,
  },
]
