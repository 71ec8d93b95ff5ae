/**
 * What a run has put on a real cluster, and its removal.
 * Invariant: a thing is noted before the request that may create it is sent, and stays noted until its removal is
 * confirmed. So `listRemains` is true at every moment.
 */

import { describeReply, encodePath } from '@fourtwelve/probe'
import { shellQuote } from '@fourtwelve/comparison'
import { setTimeout as sleep } from 'node:timers/promises'
import { isAuthMount, systemPathOf, type Mount } from '../sandbox/layout.ts'
import type { Login, SandboxedRequest } from '../sandbox/state.ts'
import { allowMs, isDoubtful, isSuccess, readField, type Answer, type Operator, type Order } from './operator.ts'

/** Without any success for so long, the removal gives up. It is enough for the election after a crash. */
const REMOVAL_MS_MAX = 30_000
/** A request without a response may still be on its way when the removal begins. */
const LATE_WRITE_MS = 2_000

/** A token may have expired, a request may be a repeat, a mount may have failed, and old servers have no lockout. */
const IS_GONE = /invalid accessor|No auth engine at|^404 .*unsupported path/

export interface Remains {
  readonly what: string
  /** For the `vault` or `bao` command line. Null if it can only expire. */
  readonly command: string | null
}

interface Alias {
  readonly mount: Mount
  readonly name: string
  /** Logins that may have created an entity which no response has named. */
  doubts: number
  hasEntity: boolean
  /** Vault counts failed logins in its own storage, outside the mount. */
  mayBeLocked: boolean
}

type Ask = (order: Omit<Order, 'isRepeatable'>) => Promise<Answer | null>

export class Inventory {
  readonly #mounts = new Set<Mount>()
  readonly #policies = new Set<string>()
  readonly #entities = new Set<string>()
  readonly #aliases = new Map<string, Alias>()
  /** Of the run's first token, below which all others are that come from no login. */
  #token: { readonly accessor: string | null } | null = null
  #doubtedAt: number | null = null
  /** Why the last removal has failed. */
  error: string | null = null

  /** Call it before the request is sent. Call what it returns with the answer. */
  note({ creates, login }: Pick<SandboxedRequest, 'creates' | 'login'>): (answer: Answer) => void {
    if (creates !== undefined && 'mount' in creates) this.#mounts.add(creates.mount)
    if (creates !== undefined && 'policy' in creates) this.#policies.add(creates.policy)
    const aliases = login === undefined ? [] : this.#findAliases(login)
    for (const alias of aliases) alias.doubts += 1
    return (answer) => {
      if (isDoubtful(answer)) this.#doubtedAt = performance.now()
      const entity = readField(answer, 'auth', 'entity_id')
      const hasEntity = login !== undefined && typeof entity === 'string' && entity !== ''
      if (hasEntity) this.#entities.add(entity)
      const mayHaveFailed = isDoubtful(answer) || ('status' in answer && [400, 403].includes(answer.status))
      for (const alias of aliases) {
        // A login can be refused after its entity was created.
        if (hasEntity) alias.doubts -= 1
        alias.hasEntity ||= hasEntity && aliases.length === 1
        alias.mayBeLocked ||= mayHaveFailed && ['userpass', 'approle'].includes(alias.mount.type)
      }
    }
  }

  listMounts(): readonly Mount[] {
    return [...this.#mounts]
  }

  noteToken(): (answer: Answer) => void {
    this.#token = { accessor: null }
    return (answer) => {
      const accessor = readField(answer, 'auth', 'accessor')
      if (typeof accessor === 'string') this.#token = { accessor }
      else if (!isDoubtful(answer)) this.#token = null
    }
  }

  #findAliases({ mount, names }: Login): readonly Alias[] {
    return names.map((name) => {
      const alias = this.#aliases.get(`${mount.path} ${name}`) ?? {
        mount,
        name,
        doubts: 0,
        hasEntity: false,
        mayBeLocked: false,
      }
      this.#aliases.set(`${mount.path} ${name}`, alias)
      return alias
    })
  }

  #listDoubted(): readonly Alias[] {
    return [...this.#aliases.values()].filter(
      ({ mount, doubts, hasEntity }) => doubts > 0 && !hasEntity && this.#mounts.has(mount),
    )
  }

  #listLocked(): readonly Alias[] {
    return [...this.#aliases.values()].filter(({ mount, mayBeLocked }) => mayBeLocked && this.#mounts.has(mount))
  }

  /** In the order in which the commands must run. */
  listRemains(program: string): readonly Remains[] {
    const run = (...words: readonly string[]): string => [program, ...words.map(shellQuote)].join(' ')
    const readAccessor = (mount: Mount): string => `"$(${run('read', '-field=accessor', systemPathOf(mount))})"`
    const findEntity = ({ mount, name }: Alias): string =>
      `${run('write', '-field=id', 'identity/lookup/entity', `alias_name=${name}`)} alias_mount_accessor=${readAccessor(mount)}`
    const accessor = this.#token?.accessor
    return [
      ...(accessor === null
        ? [{ what: 'perhaps a token whose response was lost, until it expires', command: null }]
        : []),
      ...(typeof accessor === 'string'
        ? [{ what: "the run's token and its children", command: run('token', 'revoke', '-accessor', accessor) }]
        : []),
      ...this.#listLocked().map(({ mount, name }) => ({
        what: `perhaps a lockout at ${mount.path}/`,
        command: `${program} write -f sys/locked-users/${readAccessor(mount)}/unlock/${shellQuote(name)}`,
      })),
      ...this.#listDoubted().map((alias) => ({
        what: `perhaps an entity of a login at ${alias.mount.path}/`,
        command: `id=$(${findEntity(alias)}) && ${program} delete "identity/entity/id/$id"`,
      })),
      ...Array.from(this.#entities, (id) => ({
        what: `the entity ${id}`,
        command: run('delete', `identity/entity/id/${id}`),
      })),
      ...Array.from(this.#mounts, (mount) =>
        isAuthMount(mount)
          ? {
              what: `the auth method ${mount.path}/ and its tokens`,
              command: run('auth', 'disable', mount.path.slice('auth/'.length)),
            }
          : { what: `the mount ${mount.path}/`, command: run('secrets', 'disable', mount.path) },
      ),
      ...Array.from(this.#policies, (name) => ({ what: `the policy ${name}`, command: run('policy', 'delete', name) })),
    ]
  }

  /** Never rejects. No request of the run may be open any more. */
  async remove(operator: Operator): Promise<void> {
    if (this.#doubtedAt !== null) await sleep(Math.max(0, this.#doubtedAt + LATE_WRITE_MS - performance.now()))
    let mayGoOn = allowMs(REMOVAL_MS_MAX)
    const ask: Ask = async (order) => {
      if (!mayGoOn()) return null
      const answer = await operator.send({ ...order, path: encodePath(order.path), isRepeatable: true }, mayGoOn)
      if (isSuccess(answer) || IS_GONE.test(describeReply(answer))) {
        mayGoOn = allowMs(REMOVAL_MS_MAX)
        return answer
      }
      this.error = `${order.method} ${order.path}: ${describeReply(answer)}`
      return null
    }
    const drop = async <Thing>(things: Set<Thing>, pathOf: (thing: Thing) => string | null): Promise<void> => {
      for (const thing of things) {
        const path = pathOf(thing)
        if (path !== null && (await ask({ method: 'DELETE', path })) !== null) things.delete(thing)
      }
    }
    const accessor = this.#token?.accessor
    if (
      typeof accessor === 'string' &&
      (await ask({ method: 'POST', path: 'auth/token/revoke-accessor', body: { accessor } }))
    )
      this.#token = null
    for (const mount of this.#mounts) await this.#settleLogins(mount, ask)
    await drop(this.#entities, (id) => `identity/entity/id/${id}`)
    // Only through its mount can the entity or the lockout of an alias be found.
    const needed = new Set([...this.#listDoubted(), ...this.#listLocked()].map(({ mount }) => mount))
    await drop(this.#mounts, (mount) => (needed.has(mount) ? null : systemPathOf(mount)))
    await drop(this.#policies, (name) => `sys/policies/acl/${name}`)
  }

  /** Finds the entities that no response has named, and ends lockouts. */
  async #settleLogins(mount: Mount, ask: Ask): Promise<void> {
    const doubted = new Set(this.#listDoubted())
    const aliases = [...this.#aliases.values()].filter(
      (one) => one.mount === mount && (doubted.has(one) || one.mayBeLocked),
    )
    const read = aliases.length === 0 ? null : await ask({ method: 'GET', path: systemPathOf(mount) })
    const accessor = read === null ? null : readField(read, 'data', 'accessor')
    if (read !== null && !isSuccess(read)) for (const alias of aliases) [alias.doubts, alias.mayBeLocked] = [0, false]
    if (typeof accessor !== 'string') return
    for (const alias of aliases) {
      const unlock = `sys/locked-users/${accessor}/unlock/${alias.name}`
      alias.mayBeLocked &&= (await ask({ method: 'POST', path: unlock })) === null
      if (!doubted.has(alias)) continue
      const body = { alias_name: alias.name, alias_mount_accessor: accessor }
      const found = await ask({ method: 'POST', path: 'identity/lookup/entity', body })
      if (found === null) continue
      const id = readField(found, 'data', 'id')
      if (typeof id === 'string') this.#entities.add(id)
      alias.doubts = 0
    }
  }
}
