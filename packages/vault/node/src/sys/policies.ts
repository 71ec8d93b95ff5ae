/**
 * ACL policies: `sys/policies/acl`, and `sys/policy` for older clients (observed on Vault).
 * Invariant: only texts that parse are stored, under names in lower case.
 */

import type { JsonValue } from '@fourtwelve/protocol'
import {
  DEFAULT_POLICY_NAME,
  errorOutcome,
  fieldsOf,
  readString,
  ROOT_POLICY_NAME,
  withoutEffectIn,
} from '@fourtwelve/vault-sdk'
import { put, type RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'
import type { StoredPolicy } from '../policy/acl-cache.ts'
import { IMMUTABLE_POLICIES, NON_ASSIGNABLE_POLICIES } from '../policy/built-in-policies.ts'
import { decodePolicyText, findEncodingError, parsePolicy } from '../policy/parse-policy.ts'
import { policyKey, policyPrefix } from '../storage/keys.ts'

/** Finds a key of a path's stanza, in HCL or JSON. */
const findKey = (text: JsonValue, key: string): boolean =>
  typeof text === 'string' && new RegExp(`^[^#\\n]*\\b${key}"?\\s*[=:{]`, 'm').test(decodePolicyText(text))

const readPolicyText = withoutEffectIn(readString, {
  control_group: { instead: 'access needs no approval', find: findKey },
  mfa_methods: { instead: 'access needs no second factor', find: findKey },
})

const POLICY_FIELDS = { name: readString, policy: readPolicyText, rules: readPolicyText } as const

export const POLICY_PATHS: readonly PathSpec[] = [
  {
    path: 'policies/acl',
    operations: { list: { on: 'any', handle: (context) => ({ kind: 'keys', keys: policyNames(context) }) } },
  },
  {
    path: 'policies/acl/:name*',
    fields: { name: readString, policy: readPolicyText },
    operations: {
      read: { on: 'any', handle: (context) => readPolicy(context, 'policy') },
      write: { on: 'active', handle: (context) => writePolicy(context, null) },
      delete: { on: 'active', handle: deletePolicy },
    },
  },
  {
    path: 'policy',
    inject: true,
    operations: { read: { on: 'any', handle: listOlder }, list: { on: 'any', handle: listOlder } },
  },
  {
    path: 'policy/:name*',
    inject: true,
    fields: POLICY_FIELDS,
    operations: {
      read: { on: 'any', handle: (context) => readPolicy(context, 'rules') },
      write: { on: 'active', handle: (context) => writePolicy(context, 'rules') },
      delete: { on: 'active', handle: deletePolicy },
    },
  },
]

/** `sys/policy` has the names under two keys. */
function listOlder(context: RequestContext): Outcome {
  const keys = policyNames(context)
  return { kind: 'data', data: { keys, policies: keys } }
}

const nameOf = (context: RequestContext): string => (context.params['name'] ?? '').toLowerCase()

/** Lists the policies. `root` comes last, and is listed only in the root namespace. */
function policyNames(context: RequestContext): readonly string[] {
  const names = context.turn.node.store.list(policyPrefix(context.mount.namespace))
  const own = names.filter((name) => name !== ROOT_POLICY_NAME && !NON_ASSIGNABLE_POLICIES.has(name))
  return context.mount.namespace === '' ? [...own, ROOT_POLICY_NAME] : own
}

/** `field` is the response field for the policy's text, which is `rules` for older clients. */
function readPolicy(context: RequestContext, field: 'policy' | 'rules'): Outcome {
  const policy = context.turn.node.store.get<StoredPolicy>(policyKey(context.mount.namespace, nameOf(context)))
  if (policy === undefined) return { kind: 'missing' }
  return { kind: 'data', data: { name: policy.name, [field]: policy.text } }
}

/** `olderField` is read when the request has no `policy`. */
function writePolicy(context: RequestContext, olderField: 'rules' | null): Outcome {
  const name = nameOf(context)
  const warnings: string[] = []
  if (name !== context.params['name']) warnings.push(`policy name was converted to ${name}`)
  const given = fieldsOf(context.data, { policy: readString })
  let written = given.policy ?? ''
  if (written === '' && olderField !== null) {
    written = fieldsOf(context.data, POLICY_FIELDS)[olderField] ?? ''
    warnings.push("'rules' is deprecated, please use 'policy' instead")
  }
  if (written === '') return errorOutcome(400, "'policy' parameter not supplied or empty")
  const unreadable = findEncodingError(written)
  if (unreadable !== null) return errorOutcome(400, unreadable)
  const text = decodePolicyText(written)
  const parsed = parsePolicy(name, text)
  if ('error' in parsed) return errorOutcome(400, parsed.error)
  if (IMMUTABLE_POLICIES.has(name)) return errorOutcome(400, `cannot update "${name}" policy`)
  const policy: StoredPolicy = { name, text }
  put(context, policyKey(context.mount.namespace, name), policy)
  return { kind: 'done', warnings }
}

/** The response is the same whether the policy existed or not. */
function deletePolicy(context: RequestContext): Outcome {
  const name = nameOf(context)
  if (IMMUTABLE_POLICIES.has(name)) return errorOutcome(400, `cannot delete "${name}" policy`)
  if (name === DEFAULT_POLICY_NAME) return errorOutcome(400, 'cannot delete default policy')
  put(context, policyKey(context.mount.namespace, name), null)
  return { kind: 'done' }
}
