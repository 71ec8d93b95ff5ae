/**
 * Finds the objects that other runs have on a cluster, without changing anything.
 *
 * Invariant: an object is listed only if a complete run prefix is in its own name, or in that of its mount or its
 * aliases. A user may also have chosen such a name, so only `endsBy` proves that the prefix belongs to a run.
 */

import { asList, asObject, asText, type JsonObject } from '@fourtwelve/protocol'
import { describeReply, isQuotaRefusal, measureQuotaWait } from '@fourtwelve/real-cluster'
import { UserError } from '@fourtwelve/text'
import { setTimeout as sleep } from 'node:timers/promises'
import { findMountPrefix, findPrefix, PREFIX_START } from '../sandbox/layout.ts'
import { writeRule } from '../sandbox/policy-text.ts'
import { allowMs, bodyOf, isSuccess, readField, readNames, type Answer, type Operator } from './operator.ts'
import { readRunRecord, type RunRecord } from './run-record.ts'

const LISTING_MS_MAX = 15_000
/**
 * The largest response that is accepted for a listing, in bytes. The list of entities is the largest, with a few
 * hundred bytes for each entity.
 */
const LISTING_BYTES_MAX = 256 * 2 ** 20

const POLICIES = 'sys/policies/acl?list=true'
const LOOKUP = 'auth/token/lookup-accessor'
const MOUNTS = ['sys/mounts', 'sys/auth'] as const

const CLEANUP_POLICY = [
  ...['sys/policies/acl', 'identity/entity/id'].map((path) => writeRule(path, ['list'])),
  ...[...MOUNTS, 'sys/locked-users'].map((path) => writeRule(path, ['read'])),
  writeRule(`sys/policies/acl/${PREFIX_START}*`, ['read', 'delete']),
  writeRule(LOOKUP, ['update']),
].join('\n')

export interface Leftovers extends RunRecord {
  readonly prefix: string
  /**
   * The reason why the run's token will not be revoked, or null if there is no such reason. If it is set,
   * `accessor` is null.
   */
  readonly tokenDoubt: string | null
  /** The API paths that unlock the run's locked-out users. */
  readonly lockouts: readonly string[]
  readonly entities: readonly string[]
  /** The paths of the run's mounts, without a trailing slash. The path of an auth method begins with `auth/`. */
  readonly mounts: readonly string[]
  readonly policies: readonly string[]
}

interface Owned {
  readonly prefix: string | null
  readonly name: string
}

const readData = (answer: Answer): JsonObject => asObject(bodyOf(answer)['data'])
const listPrefixes = (prefixes: readonly (string | null)[]): readonly string[] =>
  [...new Set(prefixes.filter((prefix) => prefix !== null))].toSorted()

/**
 * Returns the prefixes of the other runs that have policies or mounts on the cluster. This is a quick check before a
 * run, so it skips the large list of entities, and anything that the token may not list.
 */
export async function listOtherRuns(operator: Operator): Promise<readonly string[]> {
  const policies = readNames(await operator.sendOnce({ method: 'GET', path: POLICIES })) ?? []
  const mounts: string[] = []
  for (const path of MOUNTS) mounts.push(...Object.keys(readData(await operator.sendOnce({ method: 'GET', path }))))
  return listPrefixes([...policies.map(findPrefix), ...mounts.map(findMountPrefix)])
}

/**
 * Returns what runs have left on the cluster, grouped by their prefix. Throws UserError if a listing cannot be read.
 * If a quota refuses a listing, this function waits for up to `quotaWaitMsMax` in all.
 */
export async function findLeftovers(
  operator: Operator,
  signal: AbortSignal,
  quotaWaitMsMax: number = 0,
): Promise<readonly Leftovers[]> {
  const end = performance.now() + quotaWaitMsMax
  const read = async (path: string): Promise<Answer> => {
    const order = { method: 'GET', path, isRepeatable: true, responseBytesMax: LISTING_BYTES_MAX } as const
    const answer = await operator.send(order, allowMs(LISTING_MS_MAX, signal))
    const waitMs = 'status' in answer && isQuotaRefusal(answer) ? measureQuotaWait(answer) : Infinity
    if (performance.now() + waitMs < end && !signal.aborted) return sleep(waitMs).then(() => read(path))
    // A 404 is not an error here. Vault returns it for an empty list, and for `sys/locked-users` if it does not support
    // lockouts.
    if (isSuccess(answer) || ('status' in answer && answer.status === 404)) return answer
    const isDenied = 'status' in answer && answer.status === 403
    const hint = `\nCheck the token and VAULT_NAMESPACE. Besides the policy of run --against, it needs this:\n\n${CLEANUP_POLICY}`
    throw new UserError(`cannot read ${path}: ${describeReply(answer)}${isDenied ? hint : ''}`)
  }
  const own = (name: string): Owned => ({ prefix: findPrefix(name), name })
  const ownMount = (name: string): Owned => ({ prefix: findMountPrefix(name), name })
  const policies = (readNames(await read(POLICIES)) ?? []).map(own)
  const engines = Object.keys(readData(await read('sys/mounts'))).map(ownMount)
  const methods = Object.entries(readData(await read('sys/auth')))
  const mounts = [...methods.map(([path]) => ({ ...ownMount(path), name: `auth/${path}` })), ...engines]
  const byAccessor = new Map(
    methods.map(([path, method]) => [asText(asObject(method)['accessor']), findMountPrefix(path)]),
  )
  const findOwner: FindOwner = (accessor, name) =>
    byAccessor.has(accessor) ? (byAccessor.get(accessor) ?? null) : findPrefix(name)
  const entities = listEntities(await read('identity/entity/id?list=true'), findOwner)
  const lockouts = listLockouts(await read('sys/locked-users'), operator.readNamespace(), findOwner)

  const found: Leftovers[] = []
  for (const prefix of listPrefixes([...policies, ...mounts, ...entities, ...lockouts].map((one) => one.prefix))) {
    const pick = (things: readonly Owned[]): readonly string[] =>
      things.flatMap((one) => (one.prefix === prefix ? one.name : []))
    const policy = readField(await read(`sys/policies/acl/${prefix}`), 'data', 'policy')
    const record = readRunRecord(asText(policy))
    found.push({
      prefix,
      endsBy: record.endsBy,
      ...(await findToken(operator, prefix, record, signal)),
      lockouts: pick(lockouts),
      entities: pick(entities),
      mounts: pick(mounts).map((path) => path.replace(/\/$/, '')),
      policies: pick(policies),
    })
  }
  return found
}

/**
 * Checks that the accessor in a run's record belongs to that run's token, and returns it only if so. Anyone who can
 * write the policy could put another accessor there, so the token's display name must match the run.
 */
async function findToken(
  operator: Operator,
  prefix: string,
  { accessor, endsBy }: RunRecord,
  signal: AbortSignal,
): Promise<Pick<Leftovers, 'accessor' | 'tokenDoubt'>> {
  // A run can end after it has created its token, and before it has recorded the accessor.
  const mayHaveToken = endsBy !== null && endsBy > new Date()
  if (accessor === null) return { accessor, tokenDoubt: mayHaveToken ? 'the record does not name it' : null }
  const order = { method: 'POST', path: LOOKUP, body: { accessor }, isRepeatable: true } as const
  const answer = await operator.send(order, allowMs(LISTING_MS_MAX, signal))
  if (readField(answer, 'data', 'display_name') === `token-${prefix}`) return { accessor, tokenDoubt: null }
  if (isSuccess(answer))
    return { accessor: null, tokenDoubt: "the recorded token's display name is not that of the run" }
  const reply = describeReply(answer)
  const isGone = /invalid accessor|bad token/.test(reply)
  return { accessor: null, tokenDoubt: isGone ? null : `${LOOKUP} answered ${reply}` }
}

/**
 * Returns the prefix of the run that an alias belongs to, or null. It goes by the alias's auth mount, or by the alias's
 * name if that mount no longer exists.
 */
type FindOwner = (mountAccessor: string, aliasName: string) => string | null

/**
 * Lists the entities, each with the prefix of the run that owns all its aliases. An entity that was merged with someone
 * else's gets no prefix, so it is not removed.
 */
const listEntities = (answer: Answer, findOwner: FindOwner): readonly Owned[] =>
  Object.entries(asObject(readData(answer)['key_info'])).map(([id, entity]) => {
    const [first = null, ...others] = asList(asObject(entity)['aliases'])
      .map(asObject)
      .map((alias) => findOwner(asText(alias['mount_accessor']), asText(alias['name'])))
    return { prefix: others.every((other) => other === first) ? first : null, name: id }
  })

const listLockouts = (answer: Answer, namespace: string, findOwner: FindOwner): readonly Owned[] =>
  asList(readData(answer)['by_namespace'])
    .map(asObject)
    .filter((scope) => asText(scope['namespace_path']) === namespace)
    .flatMap((scope) => asList(scope['mount_accessors']).map(asObject))
    .flatMap((mount) => {
      const accessor = asText(mount['mount_accessor'])
      return asList(mount['alias_identifiers'])
        .map(asText)
        .map((name) => ({ prefix: findOwner(accessor, name), name: writeUnlockPath(accessor, name) }))
    })

export const writeUnlockPath = (accessor: string, name: string): string => `sys/locked-users/${accessor}/unlock/${name}`
