/** Writes audit logs with the keys of a real Vault, for jobs that a test describes. */

import { importFiles } from '@fourtwelve/importer'
import { createHash } from 'node:crypto'

const START = Date.parse('2026-03-01T00:00:00Z')
export const hash = (text: string) => `hmac-sha256:${createHash('sha256').update(text).digest('hex')}`
let serial = 0

interface Token {
  readonly name: string
  readonly auth: Record<string, unknown>
  readonly namespace: string
  readonly agent: string
  readonly address?: string
}

interface Request {
  /** Milliseconds since the start of the log. */
  readonly at: number
  readonly operation?: string
  /** The mount, a space, and the path below it. */
  readonly path: string
  readonly engine?: string
  readonly data?: Record<string, unknown>
  readonly response?: Record<string, unknown>
  readonly error?: string
}

export function makeToken(role: string, { at = -3_600_000, namespace = '', agent = 'Go-http-client/1.1' } = {}): Token {
  const name = `token ${++serial}`
  const auth = {
    accessor: hash(`accessor ${name}`),
    client_token: hash(name),
    display_name: 'approle',
    metadata: { role_name: role },
    policies: ['app', 'default'],
    token_policies: ['app', 'default'],
    token_issue_time: new Date(START + Math.floor(at / 1000) * 1000).toISOString(),
    token_ttl: 3600,
    token_type: 'service',
  }
  return { name, auth, namespace, agent }
}

/** Returns the two lines of a request. */
export function send(
  token: Token,
  { at, operation = 'read', path, engine = 'kv', data, response, error }: Request,
  auth = token.auth,
) {
  const { namespace, agent, name, address = '10.0.0.1' } = token
  const mount = { mount_point: `${namespace}${path.split(' ')[0]}/`, mount_type: engine }
  const request = {
    id: `request-${++serial}`,
    client_token: hash(`inner ${name}`),
    headers: { 'user-agent': [agent] },
    ...mount,
    namespace: namespace === '' ? { id: 'root' } : { id: 'a1b2c', path: namespace },
    data,
    operation,
    path: path.replace(' ', '/'),
    remote_address: address,
  }
  const time = (after: number) => new Date(START + at + after).toISOString()
  return [
    JSON.stringify({ auth, request, time: time(0), type: 'request' }),
    JSON.stringify({ auth, error, request, response: { ...mount, ...response }, time: time(2), type: 'response' }),
  ]
}

export const logIn = (token: Token, at: number, engine = 'approle', mount = engine) =>
  send(
    token,
    { at, operation: 'update', path: `auth/${mount} login`, engine, response: { auth: token.auth } },
    { token_type: 'default' },
  )

export const callSelf = (token: Token, at: number, verb: string) =>
  send(token, { at, operation: 'update', path: `auth/token ${verb}-self`, engine: 'token' })

export const repeat = (times: number, write: (nth: number) => readonly string[]) =>
  Array.from({ length: times }, (_, nth) => write(nth)).flat()

/** Writes a job that logs in, and reads a secret after a pause. */
export function writeJob(role: string, at: number, { pause = 10, engine = 'approle', namespace = '' } = {}) {
  const token = makeToken(role, { at, namespace })
  return [...logIn(token, at, engine), ...send(token, { at: at + 2 + pause, path: `secret data/${role}` })]
}

export const importTexts = (...texts: readonly (string | Uint8Array)[]) =>
  importFiles(texts.map((text, at) => ({ name: `file${at}`, chunks: [Buffer.from(text)] })))

/** Every scenario is played once without lag, and a job that fails there gives a warning. */
export async function importLines(lines: readonly string[]) {
  const imported = await importTexts(lines.join('\n'))
  const problem = imported.warnings.find((warning) => warning.startsWith('Edit the scenario'))
  if (problem !== undefined) throw new Error(`${problem}\n${imported.text}`)
  return imported
}

export const countJobs = ({ clients }: Awaited<ReturnType<typeof importTexts>>) =>
  Object.fromEntries(clients.map(({ name, kind }) => [name, kind.starts.length]))

/** A write of KV 2 data, which is answered 2 ms after `at`. */
export const writeSecret = (token: Token, at: number, key: string, version: number) =>
  send(token, {
    at,
    operation: version === 1 ? 'create' : 'update',
    path: `secret data/${key}`,
    response: { data: { version } },
  })

/** Without a version, it finds nothing. */
export const readSecret = (token: Token, at: number, key: string, version?: number, data?: Request['data']) =>
  send(token, {
    at,
    path: `secret data/${key}`,
    ...(data && { data }),
    response: version === undefined ? {} : { data: { data: { a: hash('a') }, metadata: { version } } },
  })

/** Returns numbers from 0 to 1, the same for each seed. */
export function makeRandom(seed: number) {
  let drawn = 0
  return () => createHash('sha256').update(`${seed} ${++drawn}`).digest().readUInt32BE() / 2 ** 32
}

/** Returns random times, with this mean gap. */
export function drawTimes(random: () => number, length: number, gap: number) {
  let at = 0
  return Array.from({ length }, () => (at += Math.round(-gap * Math.log(1 - random())) + 1))
}
