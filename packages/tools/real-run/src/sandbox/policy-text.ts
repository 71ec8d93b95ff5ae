/**
 * Writes the policies of a run. A scenario's policy is parsed and rewritten, so no part of its text passes unread.
 *
 * Invariant: a rule is below the prefix, is for the token's own cubbyhole, or has one of a few exact paths at which a
 * token reaches only tokens that the caller knows. No rule outside the prefix grants `sudo`, so a child token never has
 * more than its parent.
 */

import type { JsonValue } from '@fourtwelve/protocol'
import {
  byPriority,
  decodePolicyText,
  matchesPath,
  parsePolicy,
  pathPattern,
  type PathRule,
} from '@fourtwelve/vault-node'
import type { Layout } from './layout.ts'
import { Refusal } from './refusal.ts'

const TOKEN_PATHS = ['create', 'create-orphan', 'lookup', 'renew', 'revoke'].map((name) => `auth/token/${name}`)
const DEFAULT_RULES: ReadonlyMap<string, readonly string[]> = new Map([
  ['auth/token/lookup-self', ['read']],
  ['auth/token/renew-self', ['update']],
  ['auth/token/revoke-self', ['update']],
  ['sys/wrapping/wrap', ['update']],
  ['sys/wrapping/lookup', ['update']],
  ['sys/wrapping/unwrap', ['update']],
  ['cubbyhole/*', ['create', 'read', 'update', 'delete', 'list']],
])
const BUILT_IN = /^(?:sys|identity|cubbyhole|auth\/token)\//
const EVERYTHING = ['create', 'read', 'update', 'patch', 'delete', 'list']

/** Quotes a plain value for HCL. Refuses text with `$` or escapes, which HCL reads differently from JSON. */
function quote(value: JsonValue): string {
  if ((typeof value === 'object' && value !== null) || (typeof value === 'string' && /["\\$\p{C}]/u.test(value)))
    throw new Refusal(`a policy may not have ${JSON.stringify(value)}: use plain text without quotes, "\\" and "$"`)
  return JSON.stringify(value)
}

const writeList = (values: Iterable<JsonValue>): string => `[${Array.from(values, quote).join(', ')}]`

export const writeRule = (path: string, capabilities: Iterable<string>, more: readonly string[] = []): string =>
  [
    `path ${quote(path)} {`,
    `  capabilities = ${writeList(capabilities)}`,
    ...more.map((line) => `  ${line}`),
    '}',
  ].join('\n')

export const DEFAULT_POLICY: string = Array.from(DEFAULT_RULES, (rule) => writeRule(...rule)).join('\n')

/** Returns the policy of the token that stands in for the scenario's root token. */
export const writeRootPolicy = ({ prefix }: Layout): string =>
  [
    ...[`${prefix}/*`, `auth/${prefix}/*`].map((path) => writeRule(path, EVERYTHING)),
    ...TOKEN_PATHS.map((path) => writeRule(path, ['update'])),
    DEFAULT_POLICY,
  ].join('\n')

export function movePolicy(text: string, namespace: string, layout: Layout): string {
  const policy = parsePolicy('', decodePolicyText(text))
  if ('error' in policy) throw new Refusal(policy.error)
  const rules = policy.rules.map((rule) => ({ ...rule, path: rule.path.replace(/^\//, '') }))
  const moved = rules.flatMap((rule) =>
    movePattern(rule, namespace, layout).map((path) => writeRule(path, rule.capabilities, writeParameters(rule))),
  )
  const ofTokens = TOKEN_PATHS.flatMap((path) => narrowWildcards(rules, path))
  // The first line is always there, because Vault refuses an empty policy.
  return ['# Written by fourtwelve for one run.', ...moved, ...ofTokens].join('\n')
}

function movePattern(rule: PathRule, within: string, layout: Layout): readonly string[] {
  const { namespace, path } = layout.split(rule.path, within)
  if (BUILT_IN.test(path)) return keepBuiltIn(path, rule)
  const [first = '', ...rest] = path.split('/')
  const coversAuth = rest.length === 0 ? first.endsWith('*') && 'auth'.startsWith(first.slice(0, -1)) : first === '+'
  const inAuth = coversAuth ? [`auth/${rest.length === 0 ? '*' : rest.join('/')}`] : []
  return [path, ...inAuth].map((one) => layout.move({ namespace, path: one }))
}

function keepBuiltIn(path: string, rule: PathRule): readonly string[] {
  const isOwn = DEFAULT_RULES.has(path) || path.startsWith('cubbyhole/')
  const isOfTokens = TOKEN_PATHS.includes(path)
  if (rule.capabilities.has('deny') && isOfTokens && path.includes('create'))
    throw new Refusal(`a policy may not deny ${path}, because the token that creates the others holds every policy`)
  if (rule.capabilities.has('deny')) return isOwn || isOfTokens ? [path] : []
  if (rule.capabilities.has('sudo')) throw new Refusal(`a policy may not grant sudo on ${path}`)
  if (isOwn || (isOfTokens && writeParameters(rule).length === 0)) return [path]
  if (isOfTokens) throw new Refusal(`a policy may not restrict the parameters of ${path}, because the run adds some`)
  if (path.startsWith('auth/token/') && pathPattern(path).kind === 'wildcard') return []
  throw new Refusal(`a policy may not grant ${path}, which is outside the run's own mounts: remove that rule`)
}

/** Returns an exact rule for `path` if the policy grants `update` on it only through a wildcard. */
function narrowWildcards(rules: readonly PathRule[], path: string): readonly string[] {
  if (rules.some((rule) => rule.path === path)) return []
  const [best] = rules
    .flatMap((rule) => {
      const pattern = pathPattern(rule.path)
      return pattern.kind === 'wildcard' && matchesPath(pattern, path) ? [{ rule, pattern }] : []
    })
    .toSorted((a, b) => byPriority(a.pattern, b.pattern))
  return best?.rule.capabilities.has('update') === true ? [writeRule(path, ['update'])] : []
}

function writeParameters(rule: PathRule): readonly string[] {
  if (rule.minWrappingTtl !== null || rule.maxWrappingTtl !== null)
    throw new Refusal('a policy may not require wrapping')
  const writeMap = (key: string, map: PathRule['allowedParameters']): readonly string[] =>
    map === null
      ? []
      : [`${key} = {`, ...Array.from(map, ([name, values]) => `  ${quote(name)} = ${writeList(values)}`), '}']
  return [
    ...writeMap('allowed_parameters', rule.allowedParameters),
    ...writeMap('denied_parameters', rule.deniedParameters),
    ...(rule.requiredParameters.length === 0 ? [] : [`required_parameters = ${writeList(rule.requiredParameters)}`]),
  ]
}
