/** Where fourtwelve differs from Vault 1.19.0. docs/compatibility.md#api-differences has each row, by its name. */

import type { ListedDifference } from './row.ts'

/** Matches a policy that has exactly the rules of this one, in any order. */
function matchRules(policy: string): RegExp {
  const rules = (policy.match(/path "[^"]*" \{[^}]*\}/g) ?? []).map((rule) =>
    rule.replaceAll(/[^\w\s]/g, '\\$&').replaceAll(/\s+/g, '\\s*'),
  )
  return new RegExp(`^${rules.map((rule) => `(?=[^]*${rule})`).join('')}(?:\\s|#.*\\n|${rules.join('|')})*$`)
}

export const VAULT_ROWS: readonly ListedDifference[] = [
  {
    name: 'the catalog of plugins',
    request: /^(?:GET|LIST) sys\/plugins\/catalog/,
    at: /^data\.(?:auth|secret|detailed|keys)$/,
    real: /"(?:alicloud)"/,
    ours: /"(?:approle|kv)"/,
    reason: 'fourtwelve lists only the plugins that it can mount.',
  },
  {
    name: 'the catalog of plugins',
    request: /^GET sys\/plugins\/catalog$/,
    at: 'data.database',
    real: /postgresql/,
    ours: undefined,
    reason: 'fourtwelve accepts any name for a database plugin, and runs none.',
  },
  {
    name: 'the catalog of plugins',
    request: /^LIST sys\/plugins\/catalog\/database$/,
    at: 'answer',
    real: '200',
    ours: '404',
    reason: 'fourtwelve accepts any name for a database plugin, and runs none.',
  },
  {
    name: 'the sanitized configuration',
    request: /^GET sys\/config\/state\/sanitized$/,
    at: /^data\./,
    real: /^/,
    ours: undefined,
    reason: 'A node has no configuration file, so it has no listeners, log settings or directories.',
  },
  {
    name: 'the sanitized configuration',
    request: /^GET sys\/config\/state\/sanitized$/,
    at: /^data\.(?:cluster_name|\w+_lease_ttl|default_max_request_duration)$/,
    real: /^0?$/,
    ours: /./,
    reason: 'fourtwelve shows the value in effect, where Vault shows that its file has none.',
  },
  {
    name: 'the sanitized configuration',
    request: /^GET sys\/config\/state\/sanitized$/,
    at: /^data\.(?:replication|enable_unauthenticated_access)$/,
    real: undefined,
    ours: /^/,
    reason: 'fourtwelve also shows its settings of Enterprise and of Vault 2.0.',
  },
  {
    name: 'the comments of the default policy',
    request: /^GET sys\/polic\S*\/default$/,
    at: /(?:policy|rules)$/,
    real: /^\n# /,
    ours: matchRules,
    reason: 'fourtwelve has the same rules, with comments of its own.',
  },
  {
    name: 'a database role without creation statements',
    request: /^GET \S*-db\/creds\//,
    at: 'answer',
    real: String.raw`500 1 error occurred:\n\t* empty creation statements`,
    ours: '200',
    reason: 'The error is that of the plugin for PostgreSQL, and fourtwelve runs no database plugin.',
  },
  {
    name: 'a verification that has not begun',
    request: /^(?:GET|DELETE) sys\/rekey\/(?:verify|init)$/,
    at: /nonce$/,
    real: '<uuid>',
    ours: /^$/,
    reason: 'Vault makes a nonce when the verification of a rekey is restarted before it has begun.',
  },
  {
    name: 'Kubernetes without a CA certificate',
    request: /^POST auth\/.*-kubernetes\/config /,
    at: 'answer',
    real: '400 open /var/run/secrets/kubernetes.io/serviceaccount/ca.crt: no such file or directory',
    ours: /^/,
    reason: 'fourtwelve plays a Vault in a pod, which has that file. The real server runs outside one.',
  },
  {
    name: 'a patch of null',
    request: /^PATCH secret\/data\/.* \{"data":null/,
    at: 'answer',
    real: String.raw`500 1 error occurred:\n\t* Invalid JSON Patch`,
    ours: '200',
    reason: 'Only Vault 1.19.0 fails. Vault 2.0.1 and OpenBao answer as fourtwelve does.',
  },
  {
    name: 'a second tidy',
    request: /^POST \S*tidy/,
    at: 'answer',
    real: '200',
    ours: '202',
    reason: 'Vault tidies in the background, and may still be busy. fourtwelve is done at once.',
  },
  {
    name: 'several invalid fields',
    request: /^(?:POST|PUT|PATCH) /,
    at: 'answer',
    real: /^400 (?:Field validation failed: )?error converting input .* for field "\w+": /,
    // The error of the same field must be the same.
    ours: (text) =>
      new RegExp(`^${/^400 \D*?error converting input/.exec(text)?.[0]}(?!.*${/ for field "\w+"/.exec(text)?.[0]})`),
    reason: 'Vault names any one of them, in the random order of a Go map.',
  },
]
