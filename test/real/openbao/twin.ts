/** What the rules of OpenBao are played on: an active node and a standby that can be held, real or simulated. */

import { expect } from 'vitest'
import { eventually } from '../../kit/waiting.ts'

export interface Request {
  readonly method: string
  /** With its query. */
  readonly path: string
  /** Default: the root token. */
  readonly token?: string | null
  readonly body?: object
  /** The lines of each header. */
  readonly index?: readonly string[]
  readonly inconsistent?: readonly string[]
  readonly forward?: string
  readonly noForwarding?: true
  readonly wrapTtl?: string
  /** A login to send in the headers of inline authentication. */
  readonly login?: { readonly path: string; readonly body: object }
  /** The hold ends while this request waits. */
  readonly releases?: true
}

export interface Reply {
  readonly status: number
  readonly body: ReturnType<typeof JSON.parse>
  readonly index: string | null
  readonly retryAfter: string | null
  /** The node that made the response. */
  readonly by: 'active' | 'standby'
}

export interface Twin {
  send(to: 'active' | 'standby', request: Request): Promise<Reply>
  /** Resolves when the standby has applied all earlier writes. Then it applies no more. */
  hold(): Promise<void>
  release(): Promise<void>
  /** Kills all nodes but the standby, and resolves when that has noticed it. */
  killOthers(): Promise<void>
}

/** How long a request with `releases` waits, at least. */
export const RELEASE_MS = 150

/** The configurations that the rules need, with the keys of a scenario's `server`. They are OpenBao's, too. */
export const VARIANTS = {
  default: {},
  forwarding: {
    listener: { consistency_fallback_behavior: 'forward-active-node', consistency_missing_header_forward: true },
  },
  patient: { listener: { consistency_max_index_wait: '30s' }, disable_ssct_tokens: false },
  'no-reads': { disable_standby_reads: true, disable_ssct_tokens: false },
} as const
export type Variant = keyof typeof VARIANTS

export interface Rule {
  readonly name: string
  readonly variant: Variant
  /** Returns the reply that the rule is about. */
  readonly perform: (stage: Stage) => Promise<Reply>
  /** Compared with `summarize` of that reply. */
  readonly expected: Partial<Summary>
}

/** What two servers must agree on. */
export interface Summary {
  readonly status: number
  readonly by: Reply['by']
  readonly errors: readonly string[] | undefined
  readonly hasIndex: boolean
  readonly retryAfter: string | null
  /** Of a secret. */
  readonly value: string | undefined
  readonly keys: readonly string[] | undefined
  /** The number of locked users. */
  readonly total: number | undefined
  /** Of a new token. */
  readonly prefix: string | undefined
  readonly fields: readonly string[]
}

/** A transit key maps each version to the time of its creation, which differs between two servers. */
const listKeys = (keys: readonly string[] | object | undefined): readonly string[] | undefined =>
  keys === undefined || Array.isArray(keys) ? keys : Object.keys(keys)

const summarize = ({ status, by, body, index, retryAfter }: Reply): Summary => ({
  status,
  by,
  errors: body?.errors,
  hasIndex: index !== null,
  retryAfter,
  value: body?.data?.data?.value,
  keys: listKeys(body?.data?.keys),
  total: body?.data?.total,
  prefix: body?.auth?.client_token.split('.')[0],
  fields: Object.keys(body ?? {}).toSorted(),
})

type More = Omit<Request, 'method' | 'path'>

/** A twin, with a name for what one rule creates. */
export class Stage {
  readonly twin: Twin
  readonly name: string

  constructor(twin: Twin, name: string) {
    this.twin = twin
    this.name = name
  }

  get secret(): string {
    return `kv/data/${this.name}`
  }

  /** `line` is a method and a path. */
  standby(line: string, more: More = {}): Promise<Reply> {
    return this.twin.send('standby', toRequest(line, more))
  }

  active(line: string, more: More = {}): Promise<Reply> {
    return this.twin.send('active', toRequest(line, more))
  }

  /** Sends a request to the active node, where it must succeed. */
  async arrange(line: string, body: object = {}, more: More = {}): Promise<Reply> {
    const reply = await this.active(line, { body, ...more })
    expect(reply.status, `${line}: ${JSON.stringify(reply.body)}`).toBeLessThan(300)
    return reply
  }

  write(value: string, path: string = this.secret): Promise<Reply> {
    return this.arrange(`POST ${path}`, { data: { value } })
  }

  async createToken(fields: object = {}, token?: string): Promise<string> {
    const body = { policies: ['app'], ttl: '1h', ...fields }
    return (await this.arrange('POST auth/token/create', body, token === undefined ? {} : { token })).body.auth
      .client_token
  }

  /** The standby has the secret with the value `old`, and lacks `new`. Returns the index of that write. */
  async fallBehind(): Promise<string> {
    await this.write('old')
    await this.twin.hold()
    return (await this.write('new')).index
  }
}

function toRequest(line: string, more: More): Request {
  const [method, path] = line.split(' ')
  return { method, path, ...more }
}

export const APP_POLICY = `
path "kv/*" { capabilities = ["create", "read", "update", "patch", "delete", "list"] }
path "auth/token/create" { capabilities = ["update"] }`

/** Creates what all rules use. */
export async function prepare(twin: Twin): Promise<void> {
  const stage = new Stage(twin, 'shared')
  await stage.arrange('POST sys/mounts/kv', { type: 'kv', options: { version: '2' } })
  await stage.arrange('POST sys/mounts/transit', { type: 'transit' })
  await stage.arrange('POST sys/auth/pass', { type: 'userpass' })
  await stage.arrange('POST sys/auth/role', { type: 'approle' })
  await stage.arrange('PUT sys/policies/acl/app', { policy: APP_POLICY })
  // A real server upgrades a new mount in the background.
  await eventually(() => stage.write('shared'))
}

/** A standby refuses a new mount of KV version 2 for a second. */
export async function waitForMount(twin: Twin): Promise<void> {
  const request = { method: 'GET', path: 'kv/data/shared', inconsistent: ['fail'] }
  await eventually(async () => expect((await twin.send('standby', request)).status).toBe(200))
}

export async function runRule(twin: Twin, rule: Rule, number: number): Promise<Summary> {
  try {
    return summarize(await rule.perform(new Stage(twin, `rule${number}`)))
  } finally {
    await twin.release()
  }
}
