/** Snippets that give jobs batch tokens. Those for logins set a short TTL, because nobody can revoke such a token. */

import { formatDuration, type JsonValue } from '@fourtwelve/protocol'
import type { FlowRequest } from '@fourtwelve/scenario'
import { shellQuote } from '@fourtwelve/text'
import type { Snippet } from '@fourtwelve/client'

const TESTED = 'with Vault 1.19'

export interface LoginRole {
  readonly type: 'userpass' | 'approle' | 'jwt' | 'oidc' | 'kubernetes'
  /** The path of the auth method below auth/, such as `ci-jwt`. */
  readonly mount: string
  /** The name of the role, or of the user for userpass. */
  readonly role: string
  /** The root namespace is the empty string. */
  readonly namespace: string
}

/**
 * The snippet reads the role first, because a write to a mistyped name would create a role. The JWT and OIDC methods
 * reset some settings that a write leaves out, so their snippet writes back all that it read.
 */
export function writeBatchRoleSnippet({ type, mount, role, namespace }: LoginRole, ttl: string): Snippet {
  const path = `auth/${mount}/${type === 'userpass' ? 'users' : 'role'}/${role}`
  const target = namespace === '' ? '"$role"' : '-ns="$ns" "$role"'
  const update =
    type === 'jwt' || type === 'oidc'
      ? [
          `vault read -format=json ${target} |`,
          `  jq ${shellQuote(`.data + {token_type: "batch", token_ttl: ${JSON.stringify(ttl)}}`)} |`,
          `  vault write ${target} -`,
        ]
      : [`vault read ${target} >/dev/null &&`, `  vault write ${target} token_type=batch token_ttl=${shellQuote(ttl)}`]
  return {
    where: `a shell, once, with a token that may change the ${type === 'userpass' ? 'user' : 'role'}`,
    text: [...(namespace === '' ? [] : [`ns=${shellQuote(namespace)}`]), `role=${shellQuote(path)}`, ...update].join(
      '\n',
    ),
    tested: namespace === '' ? TESTED : `${TESTED}; the namespace on fourtwelve serve only`,
  }
}

export const CHILD_BATCH_POLICY: Snippet = {
  where: 'a policy of the role that your jobs log in with',
  text: 'path "auth/token/create" { capabilities = ["create", "update"] }',
  tested: TESTED,
}

/** The `export` has its own line, because `export X=$(...)` hides a failure even under `set -e`. */
export const writeChildBatchSnippet = (ttl: string): Snippet => ({
  where: 'your script, after the login',
  text: `batch=$(vault token create -type=batch -ttl=${shellQuote(ttl)} -field=token) || exit
export VAULT_TOKEN="$batch"`,
  tested: TESTED,
})

const LINE_WIDTH = 74

/** The snippet repeats every field of the job's request, so that the token keeps its policies and its TTL. */
export function writeBatchCreationSnippet({
  path,
  body,
  wrapTtl,
}: Pick<FlowRequest, 'path' | 'body' | 'wrapTtl'>): Snippet {
  const { type: _, ...kept } = body ?? {}
  const words = [
    ...(wrapTtl === undefined ? [] : [`-wrap-ttl=${formatDuration(wrapTtl)}`]),
    path,
    'type=batch',
    // The CLI reads a value that begins with an unescaped @ from a file.
    ...Object.entries(kept).flatMap(([key, value]) =>
      listValues(value).map((one) => `${key}=${one.replace(/^@/, '\\@')}`),
    ),
  ]
  const lines = ['vault write']
  for (const word of words.map((one) => shellQuote(one))) {
    const longer = `${lines.at(-1)} ${word}`
    if (longer.length > LINE_WIDTH) lines.push(`  ${word}`)
    else lines[lines.length - 1] = longer
  }
  const text = lines.join(' \\\n')
  return {
    where: `your script, where it creates the token${text.includes('${') ? ', with your own value for each ${...}' : ''}`,
    text,
    tested: path.startsWith('auth/') ? TESTED : `${TESTED}; not run with a namespace`,
  }
}

/** The CLI takes a list or a map as a key that is repeated for each entry. */
function listValues(value: JsonValue | undefined): readonly string[] {
  if (value === null || value === undefined) return []
  if (typeof value !== 'object') return [String(value)]
  return Object.entries(value).flatMap(([key, entry]) =>
    listValues(entry).map((one) => (Array.isArray(value) ? one : `${key}=${one}`)),
  )
}
