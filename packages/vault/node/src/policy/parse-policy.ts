/**
 * Parses the text of an ACL policy, HCL or JSON (Vault 1.14.8, vault/policy.go), with Vault's error texts
 * (observed on Vault).
 */

import { clampMicros, fromBase64, fromUtf8, type JsonValue, type Micros } from '@fourtwelve/protocol'
import {
  errorList,
  goQuote,
  goTypeOf,
  HclDecoder,
  parseHcl,
  parseHclJson,
  parseMicros,
  withoutFirstKey,
  type HclDocument,
  type HclItem,
} from '@fourtwelve/vault-sdk/formats'
import { isBalancedTemplate } from './identity-template.ts'
import { withoutLeadingSlash } from './path-pattern.ts'
import { CAPABILITIES, type Capability, type PathRule, type Policy } from './policy.ts'

/** This is Vault's size limit for a storage entry, counted here in UTF-16 units. */
export const MAX_POLICY_LENGTH = 1_048_576

export interface PolicyError {
  /** The whole text of a 400: `failed to parse policy: ...`. */
  readonly error: string
}

export const isPolicyError = (parsed: Policy | PolicyError): parsed is PolicyError => 'error' in parsed

/** A name inside the text is checked and ignored, as in Vault. */
export function parsePolicy(name: string, text: string): Policy | PolicyError {
  const rules = parseRules(text)
  return typeof rules === 'string' ? { error: `failed to parse policy: ${rules}` } : { name, text, rules }
}

/** Returns the text of a policy, which Vault accepts either as it is or in base64 (observed). */
export function decodePolicyText(given: string): string {
  const bytes = decodeBase64(given)
  return (bytes === null ? null : fromUtf8(bytes)) ?? given
}

const decodeBase64 = (given: string): Uint8Array | null => fromBase64(given.replaceAll(/[\r\n]/g, ''))

/**
 * Returns Vault's error for a policy that is valid base64 but does not decode to UTF-8, such as the word `path`, or
 * else null.
 */
export function findEncodingError(given: string): string | null {
  const bytes = decodeBase64(given)
  if (bytes === null || fromUtf8(bytes) !== null) return null
  const parsed = parsePolicy('', Array.from(bytes, (byte) => String.fromCharCode(byte < 0x80 ? byte : 0xfffd)).join(''))
  return 'error' in parsed ? parsed.error : 'failed to parse policy: illegal UTF-8 encoding'
}

const TOP_LEVEL_KEYS: ReadonlySet<string> = new Set(['name', 'path'])
const PATH_KEYS: ReadonlySet<string> = new Set([
  'comment',
  'policy',
  'capabilities',
  'allowed_parameters',
  'denied_parameters',
  'required_parameters',
  'min_wrapping_ttl',
  'max_wrapping_ttl',
  'mfa_methods',
  'control_group',
  'subscribe_event_types',
])

/** Older policies have `policy = "write"` instead of capabilities. */
const OLD_POLICIES: ReadonlyMap<string, readonly string[]> = new Map([
  ['read', ['read', 'list']],
  ['write', ['create', 'read', 'update', 'delete', 'list']],
  ['sudo', ['create', 'read', 'update', 'delete', 'list', 'sudo']],
])

/** Returns the rules, or an error text. */
function parseRules(text: string): readonly PathRule[] | string {
  if (text.length > MAX_POLICY_LENGTH) return `longer than ${MAX_POLICY_LENGTH} characters`
  const document = parseDocument(text)
  if (document.kind === 'error') return document.error
  const unknown = unknownKeys(document.items, TOP_LEVEL_KEYS)
  if (unknown.length > 0) return errorList(...unknown)
  const decoder = new HclDecoder()
  decoder.text(document.items, 'name', 'root.name')
  if (decoder.error !== null) return decoder.error

  const rules: PathRule[] = []
  for (const stanza of withoutFirstKey(document.items, 'path')) {
    const rule = parseStanza(stanza)
    if (typeof rule === 'string') return rule
    rules.push(rule)
  }
  return rules
}

const parseDocument = (text: string): HclDocument =>
  /^[\t\n\v\f\r \x85\xa0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000]*\{/.test(text)
    ? parseHclJson(text)
    : parseHcl(text)

function parseStanza({ keys, value }: HclItem): PathRule | string {
  const path = keys[0]?.name ?? 'path'
  if (!isBalancedTemplate(path)) return 'failed to validate policy templating: unbalanced templating characters'
  const prefix = `path ${goQuote(path)}:`
  if (value.kind !== 'object') return `${prefix} cannot check HCL keys of type ${goTypeOf(value)}`
  const unknown = unknownKeys(value.items, PATH_KEYS)
  if (unknown.length > 0) return errorList(...unknown.map((problem) => `${prefix} ${problem}`))
  return decodeStanza(path, prefix, value.items)
}

/** The fields are in Vault's order, so that the same error is reported first. */
function decodeStanza(path: string, prefix: string, items: readonly HclItem[]): PathRule | string {
  const decoder = new HclDecoder()
  const oldPolicy = decoder.text(items, 'policy', 'root.Policy')
  const listed = decoder.texts(items, 'capabilities', 'root.Capabilities') ?? []
  const wrappingTtls = {
    min_wrapping_ttl: decoder.value(items, 'min_wrapping_ttl', 'root.min_wrapping_ttl'),
    max_wrapping_ttl: decoder.value(items, 'max_wrapping_ttl', 'root.max_wrapping_ttl'),
  }
  const allowedParameters = decoder.parameters(items, 'allowed_parameters', 'root.allowed_parameters')
  const deniedParameters = decoder.parameters(items, 'denied_parameters', 'root.denied_parameters')
  const requiredParameters = decoder.texts(items, 'required_parameters', 'root.required_parameters') ?? []
  decoder.texts(items, 'mfa_methods', 'root.mfa_methods')
  const subscribeEventTypes = decoder.texts(items, 'subscribe_event_types', 'root.subscribe_event_types') ?? []
  if (decoder.error !== null) return `${prefix} ${decoder.error}`

  const stripped = withoutLeadingSlash(path)
  if (stripped.includes('+*')) return `path ${goQuote(stripped)}: invalid use of wildcards ('+*' is forbidden)`
  const names = oldPolicy === null || oldPolicy === '' ? listed : withOldPolicy(listed, oldPolicy)
  if (names === null) return `${prefix} invalid policy ${goQuote(oldPolicy ?? '')}`
  const capabilities = capabilitiesOf(names)
  if (typeof capabilities === 'string') return `${prefix} invalid capability ${goQuote(capabilities)}`
  if (capabilities.has('deny')) return denial(path)

  const limits = wrappingLimits(wrappingTtls)
  if (typeof limits === 'string') return limits
  return { path, capabilities, allowedParameters, deniedParameters, requiredParameters, subscribeEventTypes, ...limits }
}

const denial = (path: string): PathRule => ({
  path,
  capabilities: new Set(['deny']),
  allowedParameters: null,
  deniedParameters: null,
  requiredParameters: [],
  subscribeEventTypes: [],
  minWrappingTtl: null,
  maxWrappingTtl: null,
})

/** Adds the capabilities that a value such as `policy = "write"` stands for. Returns null if the value is unknown. */
function withOldPolicy(listed: readonly string[], oldPolicy: string): readonly string[] | null {
  if (oldPolicy === 'deny') return ['deny']
  const granted = OLD_POLICIES.get(oldPolicy)
  return granted === undefined ? null : [...listed, ...granted]
}

/**
 * Returns the capabilities, or the first invalid name. `deny` replaces all others, and names after it are not checked.
 */
function capabilitiesOf(names: readonly string[]): ReadonlySet<Capability> | string {
  const capabilities = new Set<Capability>()
  for (const name of names) {
    const capability = CAPABILITIES.find((known) => known === name)
    if (capability === undefined) return name
    if (capability === 'deny') return new Set<Capability>(['deny'])
    capabilities.add(capability)
  }
  return capabilities
}

interface WrappingLimits {
  readonly minWrappingTtl: Micros | null
  readonly maxWrappingTtl: Micros | null
}

function wrappingLimits(
  given: Readonly<Record<'min_wrapping_ttl' | 'max_wrapping_ttl', JsonValue | undefined>>,
): WrappingLimits | string {
  const shortest = wrappingTtl(given.min_wrapping_ttl)
  if (typeof shortest === 'string') return `error parsing min_wrapping_ttl: ${shortest}`
  const longest = wrappingTtl(given.max_wrapping_ttl)
  if (typeof longest === 'string') return `error parsing max_wrapping_ttl: ${longest}`
  if (shortest > 0 && longest > 0 && longest < shortest) return 'max_wrapping_ttl cannot be less than min_wrapping_ttl'
  return { minWrappingTtl: shortest > 0 ? shortest : null, maxWrappingTtl: longest > 0 ? longest : null }
}

/** Returns the TTL, which is 0 for no limit, or an error text. */
function wrappingTtl(given: JsonValue | undefined): Micros | string {
  const duration = parseMicros(typeof given === 'number' ? Math.trunc(given) : (given ?? null))
  if ('error' in duration) return duration.error
  return clampMicros(duration.value)
}

const unknownKeys = (items: readonly HclItem[], known: ReadonlySet<string>): readonly string[] =>
  items
    .filter((item) => !known.has(item.keys[0]?.name ?? ''))
    .map((item) => `invalid key ${goQuote(item.keys[0]?.name ?? '')} on line ${item.assignLine}`)
