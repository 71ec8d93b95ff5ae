/** Lists the known errors of `explain` that concern tokens and leases which have ended or cannot be renewed. */

import { NOT_EXECUTED, type KnownError } from './known-error.ts'

const describe = (
  error: Pick<KnownError, 'name' | 'title' | 'meaning' | 'retry'> & Partial<KnownError>,
): KnownError => ({
  status: 400,
  lag: ['no', 'A standby that lags does not cause this.'],
  scenario: null,
  page: 'docs/vault/tokens.md#token-renewal',
  ...error,
})

const GET_ANOTHER: KnownError['retry'] = ['useless', 'Log in again, or request new credentials.']

/**
 * The known errors about renewals and expiry. The first match wins, so an error must come before any error whose
 * message is a substring of its own.
 */
export const LEASE_ERRORS: readonly KnownError[] = [
  describe({
    name: 'no-lease-to-renew',
    title: 'invalid lease ID, or lease not found or not renewable',
    pattern: /lease not found or lease is not renewable|invalid lease ID/,
    meaning: 'Vault has no lease that it could renew or look up.',
    causes: [
      'The token never expires, like a root token, and needs no renewal. Then `vault token lookup` shows a ttl of 0.',
      'The lease has expired or was revoked, or its ID is wrong or from another cluster.',
    ],
    retry: ['useless', 'Skip the renewal of a token that never expires, and replace one that has expired.'],
  }),
  describe({
    name: 'renewal-ended',
    title: 'maybe the lease expired, or is not renewable',
    status: null,
    pattern: /renewer (?:done|returned) \(maybe the lease expired|lease expired or is not renewable/,
    meaning:
      "This is the client's own guess, not an answer of Vault. Consul Template and Agent log it whenever they stop " +
      'renewing, for any reason. Look the token or lease up to find the cause:',
    causes: [
      'If it has ended or is about to end, it has reached its maximum TTL, was revoked, or a renewal has failed.',
      'If it is not renewable, the client can only replace it.',
      'If it is valid and its TTL is still extended, nothing has expired, and the fault is in the client.',
    ],
    retry: ['none', "It is a line of a client's log, not a response."],
  }),
  describe({
    name: 'not-renewable',
    title: 'lease is not renewable',
    pattern: /(?:[Ll]ease|[Ss]ecret|[Tt]oken) is not renewable/,
    isGeneric: true,
    meaning: 'The token or secret was issued as not renewable, as batch tokens and KV secrets always are.',
    retry: ['useless', 'Check "renewable" in the response, and get a new one before the TTL ends.'],
  }),
  describe({
    name: 'lease-expired',
    title: 'lease expired',
    pattern: /\blease expired|lease is expired and has failed previous revocation|client token expired/,
    isGeneric: true,
    meaning: 'The TTL of the token or lease ran out before this renewal or use.',
    causes: [
      'If it always happens at the same age, that is the maximum TTL, which no renewal extends.',
      'Otherwise the client renewed too late, or could not reach Vault in time.',
    ],
    lag: ['possibly', 'Lag matters only if a standby lacks the last renewal, and sees the earlier end of the TTL.'],
    retry: GET_ANOTHER,
  }),
  describe({
    name: 'past-max-ttl',
    title: 'past the max TTL, cannot renew',
    pattern: /past the max TTL, cannot renew|lease can only be renewed up to/,
    meaning: 'The token or lease has reached the maximum TTL of its role, its mount or the server.',
    lag: ['possibly', 'Lag matters only if that maximum was just raised, and a standby lacks the change.'],
    retry: GET_ANOTHER,
  }),
  describe({
    name: 'ttl-capped',
    title: 'TTL value is capped',
    status: null,
    pattern: /exceeded the effective max_ttl|TTL of \S{1,40} is greater than (?:the )?(?:explicit|system\/mount) max/,
    meaning: 'This is a warning. The request succeeded, but the maximum TTL leaves less time than it asked for.',
    retry: ['useless', 'Use the TTL in the response, and replace the token or lease before it ends.'],
  }),
  describe({
    name: 'renewal-ended',
    title: 'lease renewal duration was truncated',
    status: null,
    pattern: /[Ll]ease renewal duration was truncated/,
    meaning:
      'This is not an error: a renewal gave less time than the Secrets Operator asked for, as it does near the maximum ' +
      'TTL. The operator requests new credentials, which the application has to load before the old ones end.',
    retry: ['none', "It is a line of a client's log, not a response."],
  }),
  describe({
    name: 'renewal-ended',
    title: 'lifetime watcher done channel triggered',
    status: null,
    pattern: /(?:lifetime watcher|renewer) done channel triggered/,
    meaning: 'Agent has stopped renewing a token or lease, and gets a new one. Leases of an old token end with it.',
    causes: [
      'If no error comes with it, the maximum TTL is usually near. A failed renewal can also end this way without an error.',
      'Otherwise the renewal has failed for the reason in that error.',
    ],
    retry: ['none', "It is a line of a client's log, not a response."],
  }),
  describe({
    name: 'no-lease-duration',
    title: 'lease duration is 0',
    status: null,
    pattern: /lease duration is 0/,
    isGeneric: true,
    meaning:
      'The client got a token or secret without a TTL, and chose an interval of its own. A root token has no TTL, and needs no renewal.',
    retry: ['none', "It is a line of a client's log, not a response."],
  }),
  describe({
    name: 'role-gone',
    title: 'the role is gone, not renewing',
    status: 500,
    pattern: /could not be found, not renewing|does not exist during renewal|error during renew: could not find role/,
    meaning: 'The role that issued the token or lease was deleted, and a renewal needs it.',
    lag: ['possibly', 'Lag matters only if the role was just restored, and a standby lacks it.'],
    retry: ['useless', 'Restore the role, or use another one.'],
  }),
  describe({
    name: 'wrong-renewal-path',
    title: 'tokens cannot be renewed through this endpoint',
    pattern: /tokens cannot be renewed through this endpoint|cannot renew a (?:lease|token) across namespaces/,
    meaning: 'A token is renewed at auth/token/renew, and a lease at sys/leases/renew, each in its own namespace.',
    retry: ['useless', 'Correct the path or the namespace.'],
  }),
  describe({
    name: 'token-not-found',
    title: 'token not found, or invalid accessor',
    // "token not found" matches only inside a Vault response, because clients print the same words when they have no
    // token to send.
    pattern:
      /(?<=^|\* |\[["']|InvalidRequest: |Status 400[\w ]{0,12}: )token not found(?! [a-z])|token not found or fully used|parent token (?:not found|lookup failed)|invalid accessor|cannot renew lease, no valid associated token/,
    isGeneric: true,
    meaning: 'The token that the request names has expired, was revoked or used up, or is from another cluster.',
    lag: ['possibly', 'Lag matters only when a standby looks up, renews or revokes a token that was just created.'],
    retry: ['useless', 'Unless the token is new, replace it.'],
    page: 'docs/vault/tokens.md#token-lookup',
  }),
  describe({
    name: 'nothing-revoked',
    title: 'No token found with this accessor',
    pattern: /No token found with this accessor/,
    status: null,
    meaning: 'Vault reported a success with this warning, but revoked nothing, because the node knows no such token.',
    lag: ['possibly', 'If the token is new and a standby answered, the token is still valid.'],
    retry: ['safe', 'Repeat the revocation on the active node.'],
    page: 'docs/vault/requests.md#tried-first',
  }),
  describe({
    name: 'last-use',
    title: 'token had one use left',
    pattern: /token had one use left, so leased credentials were immediately revoked/,
    meaning: 'This request spent the last use of the token, and a lease ends with its token.',
    lag: ['no', 'The active node counts the uses.'],
    retry: ['useless', 'Use a token with more uses, or without a limit.'],
    page: 'docs/vault/tokens.md#use-limit',
  }),
  describe({
    name: 'token-check-failed',
    title: 'Invalid Vault Token Specified',
    status: 403,
    pattern: /Invalid (?:Hashicorp )?Vault Token Specified/i,
    isWrapper: true,
    meaning:
      'Ansible could not look up its own token. It is missing or expired, or may not use auth/token/lookup-self.',
    lag: ['possibly', 'Lag matters only for a new token without an index.'],
    retry: ['safe', `${NOT_EXECUTED}. A retry helps only if the token is new; otherwise try \`vault token lookup\`.`],
    page: 'docs/vault/tokens.md#token-lookup',
  }),
]
