/**
 * Tracks what a run has created on a real cluster, and removes it.
 *
 * Invariant: a mount, a policy or a login is recorded before its request is sent, and an object stays recorded until
 * its removal is confirmed and no write can create it again. So a lost response hides nothing from `listRemains`.
 */

import { LATE_WRITE_ERROR, mayApplyLater } from '@fourtwelve/real-cluster'
import { shellQuote } from '@fourtwelve/text'
import { setTimeout as sleep } from 'node:timers/promises'
import { findPrefix, isAuthMount, systemPathOf, type Mount } from '../sandbox/layout.ts'
import type { Login, SandboxedRequest } from '../sandbox/state.ts'
import { Creations, type Created } from './creations.ts'
import { writeUnlockPath, type Leftovers } from './leftovers.ts'
import { isDoubtful, isSuccess, readField, type Answer, type Operator } from './operator.ts'
import { removeInRounds, type Ask } from './removal.ts'

/**
 * The milliseconds that the removal waits after a request with an unknown outcome, so that a request which the server
 * is still handling can end before its token and its mount are removed.
 */
const DOUBT_PAUSE_MS = 2_000

export interface Remains {
  readonly what: string
  /** The `vault` or `bao` command that removes the object, or null if it cannot be removed and must expire. */
  readonly command: string | null
}

interface Alias {
  readonly mount: Mount
  readonly name: string
  /** The number of logins with this alias that may have created an entity whose ID was not in the response. */
  doubts: number
  hasEntity: boolean
  /** Whether the server may still apply an unanswered login with this alias, which would create an entity. */
  mayLogInLater: boolean
  /**
   * Whether a login may have failed and counted toward a lockout. Vault stores lockouts outside the auth mount, so they
   * must be removed separately.
   */
  mayBeLocked: boolean
}

/** A mount that must be removed. For a mount that another run left behind, only the path is known. */
type NotedMount = Pick<Mount, 'path'> & Partial<Mount>

/**
 * The body of a request to `identity/lookup/entity`. That request finds an entity even after its auth mount was
 * removed.
 */
type Lookup = Readonly<Record<'alias_name' | 'alias_mount_accessor', string>>

/**
 * Whether a policy is the first policy of a run, which is named exactly like the run's prefix. It must be deleted last,
 * because it contains the record by which `cleanup` recognizes the run.
 */
const isFirstPolicy = (name: string): boolean => findPrefix(name) === name

/** Calls `remove` for each thing, and deletes the thing from the set if its removal succeeds. */
async function drop<Thing>(things: Set<Thing>, remove: (thing: Thing) => Promise<Answer | null> | null): Promise<void> {
  for (const thing of things) if ((await remove(thing)) !== null) things.delete(thing)
}

export class Inventory {
  readonly #creations = new Creations()
  readonly #mounts = new Set<NotedMount>()
  readonly #policies = new Set<string>()
  readonly #entities = new Set<string>()
  readonly #aliases = new Map<string, Alias>()
  /** The API paths that unlock the users who may have been locked out by failed logins. */
  readonly #lockouts = new Set<string>()
  readonly #lookups = new Set<Lookup>()
  /** These lookups are repeated once their auth mount is gone, because a late login can create an entity until then. */
  readonly #laterLookups = new Map<Lookup, NotedMount>()
  /**
   * The accessors of the run's first tokens. Revoking such a token also revokes its descendants, so those need no
   * record.
   */
  readonly #accessors = new Set<string>()
  /** Maps each wrapping token that has not been unwrapped yet to its accessor. */
  readonly #wrappings = new Map<string, string>()
  #mayHaveLostWrapping = false
  #mayHaveLostToken = false
  #doubtedAt: number | null = null
  /** The error that kept `remove` from removing everything, or null. */
  error: string | null = null

  /**
   * Records what a request may create. Call it before the request is sent, and call the returned function with the
   * response.
   */
  note({ creates, body, login, wrapTtl }: Partial<SandboxedRequest>): (answer: Answer) => void {
    if (creates !== undefined && 'mount' in creates) this.#mounts.add(creates.mount)
    if (creates !== undefined && 'policy' in creates) this.#policies.add(creates.policy)
    const settleCreation = creates === undefined ? null : this.#creations.note(creates, body)
    const aliases = login === undefined ? [] : this.#findAliases(login)
    for (const alias of aliases) alias.doubts += 1
    return (answer) => {
      settleCreation?.(answer)
      if (isDoubtful(answer)) this.#doubtedAt = performance.now()
      const [wrapping, accessor] = ['token', 'accessor'].map((key) => readField(answer, 'wrap_info', key))
      if (typeof wrapping === 'string' && typeof accessor === 'string') this.#wrappings.set(wrapping, accessor)
      this.#mayHaveLostWrapping ||= wrapTtl !== undefined && isDoubtful(answer)
      const entity = readField(answer, 'auth', 'entity_id')
      const hasEntity = login !== undefined && typeof entity === 'string' && entity !== ''
      if (hasEntity) this.#entities.add(entity)
      const mayHaveFailed = isDoubtful(answer) || ('status' in answer && [400, 403].includes(answer.status))
      for (const alias of aliases) {
        // Only a response with an entity ID removes the doubt, because a login can be refused after its entity was
        // created.
        if (hasEntity) alias.doubts -= 1
        alias.hasEntity ||= hasEntity && aliases.length === 1
        alias.mayLogInLater ||= mayApplyLater(answer)
        alias.mayBeLocked ||= mayHaveFailed && ['userpass', 'approle'].includes(alias.mount.type)
      }
    }
  }

  /** Stops tracking a wrapping token that was unwrapped, because the server has then revoked it. */
  forgetWrappingToken(token: string): void {
    this.#wrappings.delete(token)
  }

  /** Adds the leftovers of another run to this inventory, so that they can be listed and removed. */
  adopt({ accessor, lockouts, entities, mounts, policies }: Leftovers): this {
    if (accessor !== null) this.#accessors.add(accessor)
    for (const path of lockouts) this.#lockouts.add(path)
    for (const id of entities) this.#entities.add(id)
    for (const path of mounts) this.#mounts.add({ path })
    for (const name of policies) this.#policies.add(name)
    return this
  }

  listMounts(): readonly NotedMount[] {
    return [...this.#mounts]
  }

  listAccessors(): readonly string[] {
    return [...this.#accessors]
  }

  noteToken(): (answer: Answer) => void {
    this.#mayHaveLostToken = true
    return (answer) => {
      const accessor = readField(answer, 'auth', 'accessor')
      if (typeof accessor === 'string') this.#accessors.add(accessor)
      this.#mayHaveLostToken = typeof accessor !== 'string' && isDoubtful(answer)
    }
  }

  #findAliases({ mount, names }: Login): readonly Alias[] {
    return names.map((name) => {
      const alias = this.#aliases.get(`${mount.path} ${name}`) ?? {
        mount,
        name,
        doubts: 0,
        hasEntity: false,
        mayLogInLater: false,
        mayBeLocked: false,
      }
      this.#aliases.set(`${mount.path} ${name}`, alias)
      return alias
    })
  }

  #listDoubted(): readonly Alias[] {
    return [...this.#aliases.values()].filter(
      ({ mount, doubts, hasEntity, mayLogInLater }) =>
        (mayLogInLater || (doubts > 0 && !hasEntity)) && this.#mounts.has(mount),
    )
  }

  #listLocked(): readonly Alias[] {
    return [...this.#aliases.values()].filter(({ mount, mayBeLocked }) => mayBeLocked && this.#mounts.has(mount))
  }

  /**
   * Lists everything that has not been removed yet, each with the command that removes it. The commands must be run in
   * this order. `command` is null if no command can remove the item, as for a token whose response was lost.
   */
  listRemains(program: string): readonly Remains[] {
    const run = (...words: readonly string[]): string => [program, ...words.map(shellQuote)].join(' ')
    const readAccessor = (mount: Mount): string => `"$(${run('read', '-field=accessor', systemPathOf(mount))})"`
    const deleteEntity = (name: string, quotedAccessor: string): string =>
      `id=$(${run('write', '-field=id', 'identity/lookup/entity', `alias_name=${name}`)} alias_mount_accessor=${quotedAccessor}) && ${program} delete "identity/entity/id/$id"`
    const describeMount = (mount: NotedMount): Remains =>
      isAuthMount(mount)
        ? {
            what: `the auth method ${mount.path}/ and its tokens`,
            command: run('auth', 'disable', mount.path.slice('auth/'.length)),
          }
        : { what: `the mount ${mount.path}/`, command: run('secrets', 'disable', mount.path) }
    const describePolicy = (name: string): Remains => ({
      what: `the policy ${name}`,
      command: run('policy', 'delete', name),
    })
    const describeLate = (created: Created): readonly Remains[] => {
      if ('mount' in created ? this.#mounts.has(created.mount) : this.#policies.has(created.policy)) return []
      const { what, command } = 'mount' in created ? describeMount(created.mount) : describePolicy(created.policy)
      return [{ what: `perhaps ${what}`, command }]
    }
    return [
      ...(this.#mayHaveLostToken || this.#mayHaveLostWrapping
        ? [{ what: 'perhaps a token whose response was lost, until it expires', command: null }]
        : []),
      ...Array.from(this.#accessors, (accessor) => ({
        what: "the run's token and its children",
        command: run('token', 'revoke', '-accessor', accessor),
      })),
      ...Array.from(this.#wrappings.values(), (accessor) => ({
        what: 'a wrapping token, until it expires',
        command: run('token', 'revoke', '-accessor', accessor),
      })),
      ...this.#listLocked().map(({ mount, name }) => ({
        what: `perhaps a lockout at ${mount.path}/`,
        command: `${program} write -f sys/locked-users/${readAccessor(mount)}/unlock/${shellQuote(name)}`,
      })),
      ...Array.from(this.#lockouts, (path) => ({
        what: 'a possible lockout after failed logins',
        command: run('write', '-f', path),
      })),
      ...this.#listDoubted().map(({ mount, name }) => ({
        what: `perhaps an entity of a login at ${mount.path}/`,
        command: deleteEntity(name, readAccessor(mount)),
      })),
      ...Array.from(this.#lookups, ({ alias_name: name, alias_mount_accessor: accessor }) => ({
        what: 'perhaps an entity of a login',
        command: deleteEntity(name, shellQuote(accessor)),
      })),
      ...Array.from(this.#entities, (id) => ({
        what: `the entity ${id}`,
        command: run('delete', `identity/entity/id/${id}`),
      })),
      ...Array.from(this.#mounts, describeMount),
      ...this.#creations.listUnsettled().flatMap(describeLate),
      ...[...this.#policies]
        .toSorted((a, b) => Number(isFirstPolicy(a)) - Number(isFirstPolicy(b)))
        .map(describePolicy),
    ]
  }

  /** Whether the server may still apply a write that creates a mount or a policy. */
  hasLateWrites(): boolean {
    return this.#creations.listUnsettled().length > 0
  }

  /**
   * Tries to remove what the run has created, and sets `error` if a removal does not succeed. The promise never
   * rejects. Call it only after all requests of the run have ended.
   */
  async remove(operator: Operator): Promise<void> {
    if (this.#doubtedAt !== null) await sleep(Math.max(0, this.#doubtedAt + DOUBT_PAUSE_MS - performance.now()))
    await this.#creations.settle(operator)
    const error = await removeInRounds(operator, (ask) => this.removeOnce(ask))
    this.error = error ?? (this.hasLateWrites() ? LATE_WRITE_ERROR : null)
  }

  /**
   * Tries once to remove each remaining object that no other removal still needs. `removeInRounds` calls this method
   * repeatedly.
   */
  async removeOnce(ask: Ask): Promise<void> {
    await drop(this.#accessors, (accessor) =>
      ask({ method: 'POST', path: 'auth/token/revoke-accessor', body: { accessor } }),
    )
    for (const [token, accessor] of this.#wrappings)
      if ((await ask({ method: 'POST', path: 'auth/token/revoke-accessor', body: { accessor } })) !== null)
        this.#wrappings.delete(token)
    for (const mount of this.#listNeededMounts()) await this.#settleLogins(mount, ask)
    await drop(this.#lockouts, (path) => ask({ method: 'POST', path }))
    await this.#removeEntities(ask)
    const needed: ReadonlySet<NotedMount> = this.#listNeededMounts()
    await drop(this.#mounts, (mount) =>
      needed.has(mount) ? null : ask({ method: 'DELETE', path: systemPathOf(mount) }),
    )
    const due = [...this.#laterLookups].flatMap(([lookup, mount]) => (this.#mounts.has(mount) ? [] : [lookup]))
    for (const lookup of due) this.#laterLookups.delete(lookup)
    // A lookup that is still listed has just failed, and is retried in the next round.
    const repeated = due.filter((lookup) => !this.#lookups.has(lookup))
    for (const lookup of repeated) this.#lookups.add(lookup)
    if (repeated.length > 0) await this.#removeEntities(ask)
    const deletePolicy = (name: string): Promise<Answer | null> =>
      ask({ method: 'DELETE', path: `sys/policies/acl/${name}` })
    await drop(this.#policies, (name) => (isFirstPolicy(name) ? null : deletePolicy(name)))
    const others = [this.#accessors, this.#lockouts, this.#lookups, this.#entities, this.#mounts]
    // The first policy holds the run's record, which `cleanup` needs, so that policy stays while a late write may
    // create anything else.
    const needsRecord = this.#creations.listUnsettled().some((late) => 'mount' in late || !isFirstPolicy(late.policy))
    if (!needsRecord && others.every(({ size }) => size === 0) && [...this.#policies].every(isFirstPolicy))
      await drop(this.#policies, deletePolicy)
  }

  async #removeEntities(ask: Ask): Promise<void> {
    await drop(this.#lookups, async (body) => {
      const found = await ask({ method: 'POST', path: 'identity/lookup/entity', body })
      const id = found === null ? null : readField(found, 'data', 'id')
      if (typeof id === 'string') this.#entities.add(id)
      return found
    })
    await drop(this.#entities, (id) => ask({ method: 'DELETE', path: `identity/entity/id/${id}` }))
  }

  /**
   * Lists the auth mounts that cannot be removed yet, because their accessor is still needed to find an entity or a
   * lockout.
   */
  #listNeededMounts(): ReadonlySet<Mount> {
    return new Set([...this.#listDoubted(), ...this.#listLocked()].map(({ mount }) => mount))
  }

  /**
   * Reads the accessor of an auth mount, and records the entity lookups and unlocks that need it. The mount can then be
   * removed.
   */
  async #settleLogins(mount: Mount, ask: Ask): Promise<void> {
    const read = await ask({ method: 'GET', path: systemPathOf(mount) })
    const accessor = read === null ? null : readField(read, 'data', 'accessor')
    if (read === null || (isSuccess(read) && typeof accessor !== 'string')) return
    const doubted = new Set(this.#listDoubted())
    for (const alias of this.#aliases.values()) {
      if (alias.mount !== mount) continue
      if (typeof accessor === 'string' && alias.mayBeLocked) this.#lockouts.add(writeUnlockPath(accessor, alias.name))
      if (typeof accessor === 'string' && doubted.has(alias)) {
        const lookup = { alias_name: alias.name, alias_mount_accessor: accessor }
        this.#lookups.add(lookup)
        if (alias.mayLogInLater) this.#laterLookups.set(lookup, mount)
      }
      alias.doubts = 0
      alias.mayLogInLater = false
      alias.mayBeLocked = false
    }
  }
}
