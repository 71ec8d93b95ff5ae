/** Auth methods and tokens. */

import { added, type ListedDifference } from '../row.ts'

export const AUTH_ROWS: readonly ListedDifference[] = [
  added(/^GET auth\//, 'token_strictly_bind_ip', 'https://github.com/openbao/openbao/pull/202'),
  added(
    /^GET auth\/.*-jwt\//,
    'callback_mode|oauth2_metadata|oidc_disable_confirmation|override_allowed_server_names|status|token_policies_template_claims',
    'https://github.com/hashicorp/vault-plugin-auth-jwt/tree/v0.22.0',
  ),
  {
    name: 'metadata from annotations of service accounts',
    request: /^GET auth\/.*-kubernetes\/config$/,
    at: 'data.use_annotations_as_alias_metadata',
    real: undefined,
    ours: false,
    reason: 'https://github.com/hashicorp/vault-plugin-auth-kubernetes/blob/v0.20.0/CHANGELOG.md',
  },
  {
    name: 'OpenBao has more kinds of keys for pods',
    request: /^POST auth\/.*-kubernetes\/config$/,
    at: 'answer',
    real: '400 data does not contain any valid public keys',
    ours: '400 data does not contain any valid RSA or ECDSA public keys',
    reason: 'https://github.com/hashicorp/vault-plugin-auth-kubernetes/blob/v0.20.0/path_config.go',
  },
  {
    name: 'several JWKS URLs',
    request: /^GET auth\/.*-jwt\/config$/,
    at: 'data.jwks_pairs',
    real: undefined,
    ours: [],
    reason: 'https://github.com/hashicorp/vault-plugin-auth-jwt/pull/277',
  },
  {
    name: 'a provider of keys that only OpenBao has',
    request: /^POST auth\/.*-jwt\/config$/,
    at: 'answer',
    real: /^400 exactly one of .*'provider_config' must be set$/,
    ours: (text) =>
      text.replace("'jwks_pairs', 'oidc_discovery_url', or 'provider_config'", "'jwks_pairs' or 'oidc_discovery_url'"),
    reason: 'https://github.com/hashicorp/vault-plugin-auth-jwt/blob/v0.22.0/path_config.go',
  },
  {
    name: 'a wrapping token has no display name',
    request: /^(?:GET|POST) auth\/token\/lookup/,
    at: 'data.display_name',
    real: 'token',
    ours: '',
    reason: 'https://github.com/hashicorp/vault/blob/v1.14.8/vault/wrapping.go',
  },
  {
    name: 'a new user has no password',
    request: /^(?:POST|PUT) auth\/.*\/users\//,
    at: 'answer',
    real: '400 must provide either password or password_hash',
    ours: '400 "password" or "password_hash" must be supplied',
    reason: 'https://github.com/hashicorp/vault/pull/25862',
  },
  {
    name: 'a token that is used up is revoked in the background',
    request: /^POST auth\/token\/(?:lookup|renew|revoke)/,
    at: 'answer',
    real: '200',
    ours: /^(?:403 bad token|400 1 error occurred:\\n\\t\* invalid accessor)$/,
    reason: 'https://github.com/hashicorp/vault/blob/v1.14.8/vault/request_handling.go',
  },
  added(/^POST sys\/leases\/lookup$/, 'path', 'https://developer.hashicorp.com/vault/api-docs/system/leases'),
]
