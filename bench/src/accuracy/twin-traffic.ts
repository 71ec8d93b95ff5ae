/**
 * Defines jobs that run on a real cluster and detect their own stale reads. `bench:twin` compares their counts with the
 * prediction from `import`. Invariant: nothing here comes from the simulation, and a job judges only by the responses
 * that it gets.
 */

import { ask, until, type RealCluster } from '@fourtwelve/benchmark/servers/raft-cluster'
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'

/** Sends a request to a random node, as a load balancer would. Returns null if a read gets a 404. */
type Send = (token: string, path: string, body?: object) => Promise<Answer | null>

interface Answer {
  readonly auth: { readonly client_token: string }
  /** The data of a KV response. A write returns its version in `version`, and a read in `metadata.version`. */
  readonly data: { readonly version?: number; readonly metadata?: { readonly version: number } }
}

interface JobContext {
  readonly send: Send
  readonly logIn: (role: string) => Promise<string>
  /** Returns a token of the role that was issued before the recorded part of the audit log. */
  readonly oldToken: (role: string) => string
  /** Waits for a random time. The median of these times is chosen at random once for each type of job. */
  readonly pause: () => Promise<void>
  /** The sequence number of the job, starting at 0. */
  readonly count: number
}

export interface Traffic {
  readonly title: string
  /** The roles that the jobs use. The first is the role that reads, and can therefore get a stale value. */
  readonly roles: readonly [string, ...string[]]
  /** Runs one job, and returns false if its read missed the write. */
  readonly runJob: (context: JobContext) => Promise<boolean>
}

/**
 * The number of secrets that the jobs update in rotation. It is large enough that two jobs hardly ever use the same
 * secret at the same time.
 */
const SECRETS = 16
const SECRET_FOLDERS = ['db', 'state']
/**
 * How long before the writer a reader logs in, in milliseconds: `min` plus a random time of up to `spread`. This
 * imitates programs that log in before they are needed.
 */
const EARLY_LOGIN = { min: 300, spread: 700 }
/**
 * The parameters of the pauses between requests, which are lognormal. Each type of job gets a random median between
 * `medianMin` and `medianMax` milliseconds.
 */
const PAUSE = { medianMin: 4, medianMax: 25, sigma: 1 }

const pathOf = (folder: string, count: number): string => `apps/data/${folder}/service-${count % SECRETS}`

async function writeAndRead(context: JobContext, path: string, writer: string, reader: string): Promise<boolean> {
  const { send, pause, count } = context
  const written = (await send(writer, path, { data: { count } }))?.data.version ?? Infinity
  await pause()
  return ((await send(reader, path))?.data.metadata?.version ?? 0) >= written
}

/**
 * The types of jobs that the benchmark runs. The types in one inner list run at the same time, and share an audit log.
 */
export const TRAFFIC: readonly (readonly Traffic[])[] = [
  [
    {
      title: 'hand-over, after two logins',
      roles: ['deployer', 'rotator'],
      async runJob(context) {
        const reader = await context.logIn('deployer')
        await sleep(EARLY_LOGIN.min + Math.random() * EARLY_LOGIN.spread)
        const writer = await context.logIn('rotator')
        await context.pause()
        return writeAndRead(context, pathOf('db', context.count), writer, reader)
      },
    },
    {
      title: 'hand-over of a new key',
      roles: ['tester', 'builder'],
      runJob: (context) =>
        writeAndRead(
          context,
          `apps/data/builds/${randomUUID()}`,
          context.oldToken('builder'),
          context.oldToken('tester'),
        ),
    },
  ],
  [
    {
      title: 'read-back after a login',
      roles: ['release'],
      async runJob(context) {
        const token = await context.logIn('release')
        await context.pause()
        return writeAndRead(context, `apps/data/releases/${randomUUID()}`, token, token)
      },
    },
    {
      title: 'read-back with an old token',
      roles: ['worker'],
      runJob: (context) =>
        writeAndRead(context, pathOf('state', context.count), context.oldToken('worker'), context.oldToken('worker')),
    },
  ],
]

const PASSWORD = 'example'

/**
 * Creates the mounts, roles and secrets that the jobs need. Returns a token for each role, for the jobs that do not log
 * in.
 */
export async function prepareRoles({ active, nodes }: RealCluster): Promise<ReadonlyMap<string, string>> {
  await ask(active, 'POST', 'sys/mounts/apps', { type: 'kv', options: { version: '2' } })
  await ask(active, 'POST', 'sys/auth/approle', { type: 'approle' })
  await ask(active, 'PUT', 'sys/policies/acl/apps', {
    policy: 'path "apps/*" { capabilities = ["create", "read", "update"] }',
  })
  const tokens = new Map<string, string>()
  for (const role of TRAFFIC.flat().flatMap(({ roles }) => roles)) {
    await ask(active, 'POST', `auth/approle/role/${role}`, { role_id: role, token_policies: ['apps'] })
    await ask(active, 'POST', `auth/approle/role/${role}/custom-secret-id`, { secret_id: PASSWORD })
    const { auth } = await ask(active, 'POST', 'auth/approle/login', { role_id: role, secret_id: PASSWORD })
    tokens.set(role, (auth as Answer['auth']).client_token)
  }
  const paths = SECRET_FOLDERS.flatMap((folder) => Array.from({ length: SECRETS }, (_, at) => pathOf(folder, at)))
  for (const path of paths) await until(() => ask(active, 'POST', path, { data: { count: -1 } }))
  for (const node of nodes) await until(() => ask(node, 'GET', paths.at(-1) ?? ''))
  return tokens
}

export interface Counted {
  readonly jobs: number
  readonly wrong: number
}

interface Load {
  readonly addresses: readonly string[]
  readonly tokens: ReadonlyMap<string, string>
  /** The average number of jobs per second. The jobs start at random times. */
  readonly rate: number
  readonly seconds: number
}

const drawNormal = (): number => Math.sqrt(-2 * Math.log(1 - Math.random())) * Math.cos(2 * Math.PI * Math.random())

export async function sendTraffic({ runJob }: Traffic, { addresses, tokens, rate, seconds }: Load): Promise<Counted> {
  const send: Send = async (token, path, body) => {
    const response = await fetch(`${addresses[Math.floor(Math.random() * addresses.length)]}/v1/${path}`, {
      headers: token === '' ? {} : { 'X-Vault-Token': token },
      ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
    })
    const text = await response.text()
    if (response.status === 404 && body === undefined) return null
    if (!response.ok) throw new Error(`${path} returned ${response.status}: ${text}`)
    return JSON.parse(text) as Answer
  }
  const median = PAUSE.medianMin * (PAUSE.medianMax / PAUSE.medianMin) ** Math.random()
  const context: Omit<JobContext, 'count'> = {
    send,
    logIn: async (role) =>
      (await send('', 'auth/approle/login', { role_id: role, secret_id: PASSWORD }))?.auth.client_token ?? '',
    oldToken: (role) => tokens.get(role) ?? '',
    pause: () => sleep(median * Math.exp(PAUSE.sigma * drawNormal())),
  }
  const starts: number[] = []
  for (let at = 0; at < seconds; at -= Math.log(1 - Math.random()) / rate) starts.push(1_000 * at)
  const results = await Promise.all(starts.map((at, count) => sleep(at).then(() => runJob({ ...context, count }))))
  return { jobs: results.length, wrong: results.filter((isRight) => !isRight).length }
}
