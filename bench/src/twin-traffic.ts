/**
 * Jobs for a real cluster that count their own mistakes, for the rows of `bench:twin` that go through `import`.
 * Invariant: nothing here comes from the simulation, and a job judges only by the responses that it gets.
 */

import { ask, until, type RealCluster } from '@fourtwelve/benchmark/servers/real-cluster'
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'

/** Each request goes to a random node, as behind a load balancer. Returns null for a 404. */
type Send = (token: string, path: string, body?: object) => Promise<Answer | null>

interface Answer {
  readonly auth: { readonly client_token: string }
  /** The response to a write has `version`, and that to a read has it in `metadata`. */
  readonly data: { readonly version?: number; readonly metadata?: { readonly version: number } }
}

interface JobContext {
  readonly send: Send
  readonly logIn: (role: string) => Promise<string>
  /** A token of the role from before the log began. */
  readonly oldToken: (role: string) => string
  /** Waits for a random time, from a distribution that is new in each run. */
  readonly pause: () => Promise<void>
  /** It grows with each job. */
  readonly count: number
}

export interface Traffic {
  readonly title: string
  /** The role whose jobs can go wrong comes first. */
  readonly roles: readonly [string, ...string[]]
  /** Returns whether the job was right. */
  readonly runJob: (context: JobContext) => Promise<boolean>
}

/** So many secrets are changed in turn that two jobs hardly ever meet on one. */
const SECRETS = 16
const SECRET_FOLDERS = ['db', 'state']
/** Some programs log in this many milliseconds before they are needed. */
const EARLY_LOGIN = { min: 300, spread: 700 }
/** In milliseconds. Pauses are lognormal, and each run draws their median. */
const PAUSE = { medianMin: 4, medianMax: 25, sigma: 1 }

const pathOf = (folder: string, count: number): string => `apps/data/${folder}/service-${count % SECRETS}`

async function writeAndRead(context: JobContext, path: string, writer: string, reader: string): Promise<boolean> {
  const { send, pause, count } = context
  const written = (await send(writer, path, { data: { count } }))?.data.version ?? Infinity
  await pause()
  return ((await send(reader, path))?.data.metadata?.version ?? 0) >= written
}

/** The jobs of one list run at the same time. */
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

/** Returns an old token for each role. */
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
  /** Jobs in a second, which arrive at random times. */
  readonly rate: number
  readonly seconds: number
}

const drawNormal = (): number => Math.sqrt(-2 * Math.log(1 - Math.random())) * Math.cos(2 * Math.PI * Math.random())

export async function playTraffic({ runJob }: Traffic, { addresses, tokens, rate, seconds }: Load): Promise<Counted> {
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
