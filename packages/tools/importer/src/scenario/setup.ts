/** Collects the `given` data and the `values` that imported jobs need. All credentials in it are made up. */

import { EXAMPLE_JWT, EXAMPLE_PUBLIC_KEY } from '@fourtwelve/comparison'
import { formatDuration, seconds, type JsonObject } from '@fourtwelve/protocol'
import type { Operation } from '../log/operation.ts'

const OLD_TOKEN = 'old'
const POLICY = 'jobs'
export const ALLOW_ALL = 'path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list"] }'
export const PASSWORD = 'example'

const encode = (value: JsonObject): string => Buffer.from(JSON.stringify(value)).toString('base64url')
/** This JWT needs no valid signature, because the Kubernetes method checks none unless keys are configured. */
const POD_JWT = [
  encode({ alg: 'RS256' }),
  encode({ 'kubernetes.io': { namespace: 'a', serviceaccount: { name: 'a', uid: 'a' } } }),
  'none',
].join('.')

const LOGIN_TYPES = ['approle', 'userpass', 'jwt', 'oidc', 'kubernetes'] as const
type LoginType = (typeof LOGIN_TYPES)[number]
type EngineType = 'kv1' | 'kv2' | 'database' | 'transit'

/** Other auth methods are simulated as AppRole, whose login also stores only a token. */
export const findLoginType = (engine: string): LoginType => LOGIN_TYPES.find((type) => type === engine) ?? 'approle'

export const inNamespace = (namespace: string, path: string): string =>
  namespace === '' ? path : `${namespace}/${path}`

export interface Role {
  readonly name: string
  readonly isBatch: boolean
  /** The TTL of the role's tokens in seconds, or 0 for the default. */
  readonly ttl: number
  /** The role's tokens can be used this many times, or without a limit if the number is 0. */
  readonly uses?: number
}

export class Setup {
  /** The bodies of the `given` requests by path, in the order in which they must be sent. */
  readonly requests: Map<string, JsonObject> = new Map()
  readonly values: Map<string, string> = new Map()
  /** The type of each mount or namespace, by its full path. Every cluster starts with `secret`. */
  readonly #mounts = new Map<string, EngineType | LoginType | 'namespace'>([['secret', 'kv2']])
  /** The first spelling of each role or user name, by its mount and its lowercase name. */
  readonly #roles = new Map<string, string>()
  readonly #denied = new Set<string>()
  readonly #policyNamespaces = new Set<string>()

  #put(path: string, body: JsonObject): void {
    if (!this.requests.has(path)) this.requests.set(path, body)
  }

  /** The namespaces come first, so that no mount takes the path of one. */
  constructor(namespaces: readonly string[]) {
    for (const namespace of namespaces) this.#addNamespace(namespace)
  }

  #addNamespace(namespace: string): void {
    let parent = ''
    for (const name of namespace === '' ? [] : namespace.split('/')) {
      this.#put(inNamespace(parent, `sys/namespaces/${name}`), {})
      parent = inNamespace(parent, name)
      this.#mounts.set(parent, 'namespace')
    }
  }

  #addPolicy(namespace: string): void {
    const start = inNamespace(namespace, '')
    const denials = [...this.#denied]
      .filter((path) => path.startsWith(start))
      .map((path) => `path "${path.slice(start.length)}" { capabilities = ["deny"] }`)
    this.#policyNamespaces.add(namespace)
    this.requests.set(inNamespace(namespace, `sys/policies/acl/${POLICY}`), {
      policy: [ALLOW_ALL, ...denials].join(' '),
    })
  }

  /** Denies a path in the policy that the jobs share. */
  deny(path: string): void {
    this.#denied.add(path)
    for (const namespace of this.#policyNamespaces) this.#addPolicy(namespace)
  }

  /** Returns the name of a token that every node has. */
  addOldToken(): string {
    this.#addPolicy('')
    this.#put('auth/token/create', { id: 'old-token', policies: [POLICY] })
    this.values.set(OLD_TOKEN, 'old-token')
    return OLD_TOKEN
  }

  /**
   * Adds a mount, and returns its full path. The name gets a number if the path is reserved or conflicts with another.
   */
  addMount(namespace: string, mount: string, type: EngineType | LoginType): string {
    const others = [...this.#mounts.keys()].filter((path) => path.startsWith(inNamespace(namespace, '')))
    const isAuth = LOGIN_TYPES.some((known) => known === type)
    const wanted = isAuth ? mount.replace(/^auth\//, '') : mount
    for (let nth = 1; ; nth += 1) {
      const name = nth === 1 ? wanted : `${wanted.replaceAll('/', '-')}-${nth}`
      const path = inNamespace(namespace, isAuth ? `auth/${name}` : name)
      if (this.#mounts.get(path) === type) return path
      const isReserved = (isAuth ? /^token(?:\/|$)/ : /^(?:sys|auth|identity|cubbyhole|audit|v1)(?:\/|$)/).test(name)
      const overlaps = (other: string): boolean => `${other}/`.startsWith(`${path}/`) || path.startsWith(`${other}/`)
      if (isReserved || others.some(overlaps)) continue
      this.#mounts.set(path, type)
      const body = type === 'kv1' ? { type: 'kv' } : { type: type === 'kv2' ? 'kv-v2' : type }
      this.#put(inNamespace(namespace, `sys/${isAuth ? 'auth' : 'mounts'}/${name}`), body)
      return path
    }
  }

  addSecret(path: string, isVersioned: boolean): void {
    this.#put(path, isVersioned ? { data: { value: 'old' } } : { value: 'old' })
  }

  addTransitKey(path: string, body: JsonObject): void {
    this.#put(path, body)
  }

  /** Returns the path that leases credentials. */
  addLeasedRole(namespace: string, mount: string, role: string): string {
    const path = this.addMount(namespace, mount, 'database')
    const config = { plugin_name: 'postgresql-database-plugin', connection_url: 'postgresql://db', allowed_roles: '*' }
    this.#put(`${path}/config/db`, config)
    this.#put(`${path}/roles/${role}`, { db_name: 'db', creation_statements: 'CREATE ROLE' })
    return `${path}/creds/${role}`
  }

  /** Returns the first spelling that was seen of a role's name, because Vault ignores its case. */
  #nameRole(mountPath: string, name: string): string {
    const key = `${mountPath} ${name.toLowerCase()}`
    if (!this.#roles.has(key)) this.#roles.set(key, name)
    return this.#roles.get(key) ?? name
  }

  /** Returns the request that logs in. */
  addRole({ namespace, mount, engine }: Operation, { name: logged, isBatch, ttl, uses = 0 }: Role): JsonObject {
    const type = findLoginType(engine)
    const path = this.addMount(namespace, mount, type)
    const name = this.#nameRole(path, logged)
    this.#addPolicy(namespace)
    const token = {
      token_policies: [POLICY],
      ...(ttl === 0 ? {} : { token_ttl: formatDuration(seconds(ttl)) }),
      ...(uses === 0 ? {} : { token_num_uses: uses }),
      ...(isBatch ? { token_type: 'batch' } : {}),
    }
    const [role, post] = [`${path}/role/${name}`, `${path}/login`]
    switch (type) {
      case 'approle':
        this.#put(role, { role_id: name, ...token })
        this.#put(`${role}/custom-secret-id`, { secret_id: PASSWORD })
        return { post, body: { role_id: name, secret_id: PASSWORD } }
      case 'userpass':
        this.#put(`${path}/users/${name}`, { password: PASSWORD, ...token })
        return { post: `${post}/${name}`, body: { password: PASSWORD } }
      case 'kubernetes':
        this.#put(`${path}/config`, { kubernetes_host: 'https://kubernetes' })
        this.#put(role, { bound_service_account_names: 'a', bound_service_account_namespaces: 'a', ...token })
        this.values.set('pod', POD_JWT)
        return { post, body: { role: name, jwt: '${pod}' } }
      case 'jwt':
      case 'oidc':
        this.#put(`${path}/config`, { jwt_validation_pubkeys: [EXAMPLE_PUBLIC_KEY] })
        this.#put(role, { role_type: 'jwt', user_claim: 'sub', bound_audiences: ['vault'], ...token })
        this.values.set('jwt', EXAMPLE_JWT)
        return { post, body: { role: name, jwt: '${jwt}' } }
    }
  }
}
