/**
 * Where the mounts and policies of a scenario are on a real cluster.
 * Invariant: every name begins with the prefix of the run, and none is added after the user has seen the plan,
 * except where the plan has a name with `${session}` in it.
 */

import { randomBytes } from 'node:crypto'
import { Refusal } from './refusal.ts'

export const PREFIX_START = 'fourtwelve-'
const PREFIX = /^fourtwelve-[\da-f]{10}(?=$|[-./])/
const MOUNTS_MAX = 50
const POLICIES_MAX = 100
/** A run creates at most this many mounts and policies, in total, whose names contain the session of a job. */
export const NAMED_FOR_JOBS_MAX = 1_000
/** The plan has this text in place of `${session}`. No real name has a tilde. */
export const ANY_SESSION = '~session'
const NAME = /^[a-z\d_][\w.@-]{0,99}$/i
/**
 * Matches what precedes the user name in a userpass path or pattern, where the run's prefix is inserted. A lone
 * wildcard is skipped, because it already matches the prefix.
 */
const BEFORE_USER = /^\/(?:users|login|\+)\/(?![*+]|$)/

export const AUTH_TYPES = ['userpass', 'approle', 'jwt', 'oidc', 'kubernetes'] as const
type MountType = 'kv1' | 'kv2' | 'transit' | (typeof AUTH_TYPES)[number]

export interface Mount {
  /** The path on the real cluster, with `auth/` for an auth method, and without a trailing slash. */
  readonly path: string
  readonly type: MountType
}

/** The prefix of the run that a name belongs to. */
export const findPrefix = (name: string): string | null => PREFIX.exec(name)?.[0] ?? null

/**
 * Returns the run prefix of a path that `sys/mounts` or `sys/auth` lists, or null. A run mounts only below its prefix,
 * never at it.
 */
export function findMountPrefix(path: string): string | null {
  const prefix = findPrefix(path)
  return prefix !== null && /^\/[^/]/.test(path.slice(prefix.length)) ? prefix : null
}

export const isAuthMount = ({ path }: Pick<Mount, 'path'>): boolean => path.startsWith('auth/')

/** Returns the path below `sys/` at which a mount is enabled and disabled. */
export const systemPathOf = (mount: Pick<Mount, 'path'>): string =>
  `sys/${isAuthMount(mount) ? '' : 'mounts/'}${mount.path}`

/** A path of the scenario. `namespace` is empty or ends with a slash. */
export interface ScopedPath {
  readonly namespace: string
  readonly path: string
}

function requireName(name: string, what: string): void {
  if (!NAME.test(name.replaceAll(ANY_SESSION, 'a')))
    throw new Refusal(
      `the name of ${what} must be written out, in letters, digits, "-", "_", "." and \${session}, for the plan`,
    )
}

export const isNamedForJob = (name: string): boolean => name.includes(ANY_SESSION)

/** Whether a name matches a planned name that contains ANY_SESSION, with any session in that place. */
function matchesPlanned(name: string, planned: Iterable<string>): boolean {
  const toPattern = (one: string): RegExp =>
    new RegExp(`^${one.replaceAll('.', '\\.').replaceAll(ANY_SESSION, '[\\w-]+')}$`)
  return [...planned].some((one) => isNamedForJob(one) && toPattern(one).test(name))
}

export class Layout {
  readonly prefix: string = PREFIX_START + randomBytes(5).toString('hex')
  /** The run's replacement for the policy `default`, which the real cluster may have extended. */
  readonly defaultPolicy: string = `${this.prefix}-default`
  readonly mounts: Mount[] = []
  /**
   * The policies that the run writes. The policy named like the prefix belongs to the token that stands in for root.
   */
  readonly policies: Set<string> = new Set([this.prefix, this.defaultPolicy])
  /** The policies that the scenario assigns to tokens and roles. Such a policy need not exist. */
  readonly named: Set<string> = new Set([this.defaultPolicy])
  /** The scenario's namespaces, which become folders below the prefix. */
  readonly namespaces: string[] = []
  /**
   * The mount `secret/`, which every simulated cluster starts with. A real run mounts it only if the scenario uses it.
   */
  readonly secret: Mount = { path: `${this.prefix}/secret`, type: 'kv2' }
  /** The longest TTL that a token of the run is given. */
  readonly tokenSeconds: number
  #isClosed = false
  /** The mounts that jobs have enabled during the run, which the plan has with ANY_SESSION in their paths. */
  readonly #jobMounts = new Map<string, Mount>()
  readonly #jobPolicies = new Set<string>()

  constructor(tokenSeconds: number) {
    this.tokenSeconds = tokenSeconds
  }

  close(): void {
    this.#isClosed = true
  }

  #requireOpen(what: string): void {
    if (this.#isClosed) throw new Refusal(`${what} is not in the plan`)
  }

  #requireRoom(): void {
    if (this.#jobMounts.size + this.#jobPolicies.size >= NAMED_FOR_JOBS_MAX)
      throw new Refusal(`the jobs may create at most ${NAMED_FOR_JOBS_MAX} mounts and policies: shorten \`duration\``)
  }

  /** Whether the name of a policy contains the session of a job. `name` is the policy's name on the real cluster. */
  isJobPolicy(name: string): boolean {
    return isNamedForJob(name) || (!this.named.has(name) && matchesPlanned(name, this.named))
  }

  split(path: string, within: string = ''): ScopedPath {
    const whole = within + path
    const namespace = this.namespaces.findLast((one) => whole.startsWith(one) && one.startsWith(within)) ?? within
    return { namespace, path: whole.slice(namespace.length) }
  }

  addNamespace(parent: string, name: string): void {
    requireName(name, 'a namespace')
    if (this.namespaces.includes(`${parent}${name}/`)) return
    this.#requireOpen(`the namespace ${name}`)
    this.namespaces.push(`${parent}${name}/`)
  }

  /** Moves a path, or a pattern of a policy, below the prefix. */
  move({ namespace, path }: ScopedPath): string {
    if (!path.startsWith('auth/')) return `${this.prefix}/${namespace}${path}`
    const moved = `auth/${this.prefix}/${namespace}${path.slice('auth/'.length)}`
    const mount = this.mounts.find((one) => one.type === 'userpass' && moved.startsWith(`${one.path}/`))
    if (mount === undefined) return moved
    return mount.path + moved.slice(mount.path.length).replace(BEFORE_USER, `$&${this.nameAlias('')}`)
  }

  /**
   * Prefixes the name of an entity alias. A login's entity outlives the mount, and this name shows which run made it.
   */
  nameAlias(name: string): string {
    return `${this.prefix}-${name}`
  }

  addMount(scoped: ScopedPath, type: MountType): Mount {
    for (const name of scoped.path.split('/')) requireName(name, 'a mount')
    const path = this.move(scoped)
    if (isNamedForJob(path) && type !== 'kv1' && type !== 'kv2')
      throw new Refusal('only a KV mount may have ${session} in its name')
    const other = [this.secret, ...this.mounts, ...this.#jobMounts.values()].find(
      (mount) => `${mount.path}/`.startsWith(`${path}/`) || path.startsWith(`${mount.path}/`),
    )
    if (other !== undefined && (other.path !== path || other.type !== type))
      throw new Refusal('another mount of the scenario is in its way: give it a path of its own')
    const planned = this.mounts.flatMap((mount) => (mount.type === type ? mount.path : []))
    if (other !== undefined || !this.#isClosed || !matchesPlanned(path, planned))
      return this.#use(other ?? { path, type })
    this.#requireRoom()
    const mount = { path, type }
    this.#jobMounts.set(path, mount)
    return mount
  }

  /** Returns the mount that contains this path of the real cluster, or null. Finding `secret` adds it to the plan. */
  findMount(path: string): Mount | null {
    const mount = [this.secret, ...this.mounts, ...this.#jobMounts.values()].find((one) =>
      `${path}/`.startsWith(`${one.path}/`),
    )
    return mount === undefined ? null : this.#use(mount)
  }

  #use(mount: Mount): Mount {
    if (this.mounts.includes(mount) || this.#jobMounts.has(mount.path)) return mount
    this.#requireOpen(`the mount ${mount.path}`)
    if (this.mounts.push(mount) > MOUNTS_MAX) throw new Refusal(`a scenario may have at most ${MOUNTS_MAX} mounts`)
    return mount
  }

  /** Adds a policy to `into`, which is `policies` or `named`, and returns its name on the real cluster. */
  addPolicy(namespace: string, written: string, into: Set<string>): string {
    const name = written.trim().toLowerCase()
    if (name === 'root') throw new Refusal('the policy root reaches all data: name a policy of `given`')
    requireName(name, 'a policy')
    const scope = namespace === '' || name === 'default' ? '' : `.${this.namespaces.indexOf(namespace) + 1}`
    const moved = `${this.prefix}${scope}-${name}`
    if (into.has(moved)) return moved
    if (this.#isClosed && matchesPlanned(moved, into)) {
      if (!this.#jobPolicies.has(moved)) this.#requireRoom()
      this.#jobPolicies.add(moved)
      return moved
    }
    this.#requireOpen(`the policy ${name}`)
    if (into.add(moved).size > POLICIES_MAX) throw new Refusal(`a scenario may have at most ${POLICIES_MAX} policies`)
    return moved
  }

  /** Removes the run's prefix from a text of the server, so that the text has the scenario's own names. */
  restore(text: string): string {
    if (text === this.prefix) return 'root'
    return text.includes(this.prefix) ? text.replaceAll(new RegExp(`${this.prefix}(?:\\.\\d+)?[-/]`, 'g'), '') : text
  }
}
