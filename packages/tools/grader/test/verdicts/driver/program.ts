/**
 * Runs the program of a case in place of a process, and records its requests. A program is the body of an async
 * function, and can use the names that `listNames` returns. It exits with 1 if it throws.
 */

import type { HttpResponse } from '@fourtwelve/http'
import { createHash } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClientProcess } from '../../../dist/client-process.js'
import { findErrorLine } from '../../../dist/error-line.js'
import { parseBody } from '../../../dist/gateway/exchanges.js'
import type { Request } from './simulated-stage.ts'

/** A program changes these defaults by assigning to `client`, as in `client.retries = 5`. */
const DEFAULTS = {
  retries: 0,
  /** The wait before the first retry. Each later wait is `growth` times as long. */
  waitMs: 200,
  growth: 2,
  /** The status 0 stands for a broken connection. */
  retried: [0, 307, 412, 429, 500, 502, 503],
  sendsIndex: false,
  headers: {},
  timeoutMs: Infinity,
  /** Whether the program exits with 1 at its end if a request has got a 503. */
  exitsWith1AfterError: false,
  /** The address of a node, which the program uses in place of VAULT_ADDR. */
  address: undefined,
  certificate: null,
  processes: [],
}

export interface Peer {
  closedAt: number | null
  readonly certificate: unknown
}

export interface Surroundings {
  readonly token: string | undefined
  /** Stands for the program's files, which outlive a run. */
  readonly disk: Record<string, unknown>
  /** The number of this run, from 1. */
  readonly run: number
  readonly send: (request: Request, peer: Peer, address?: string) => Promise<HttpResponse | null>
}

export interface RecordedRun {
  /** Each request with its attempts, such as `GET secret/data/db` with `412 from n1` and `200`. */
  readonly requests: { readonly name: string; readonly attempts: string[]; hasFailed: boolean }[]
  /** The exit code, or null if the grader stopped the program. */
  code: number | null
  durationMs: number
}

class Exit {
  constructor(readonly code: number) {}
}

const AsyncFunction = (async () => undefined).constructor
const NEVER = new Promise<never>(() => undefined)

const findHeader = ({ headers }: HttpResponse, name: string): string | undefined =>
  headers.find((_, at) => at % 2 === 1 && headers[at - 1]?.toLowerCase() === name)

export function startProgram(code: string, surroundings: Surroundings): [ClientProcess, RecordedRun] {
  const recorded: RecordedRun = { requests: [], code: null, durationMs: 0 }
  const client = { ...DEFAULTS, token: surroundings.token, index: undefined as string | undefined }
  const printed = ['', '']
  const startedAt = performance.now()
  let [isRunning, draws] = [true, 0]
  const end = (exitCode: number | null): void => {
    if (isRunning) Object.assign(recorded, { code: exitCode, durationMs: performance.now() - startedAt })
    isRunning = false
  }
  const wait = (ms: number): Promise<void> => sleep(ms).then(() => (isRunning ? undefined : NEVER))

  function record(name: string, status: number, node: string | undefined): void {
    const failed = recorded.requests.find((each) => each.name === name && each.hasFailed)
    const request = failed ?? { name, attempts: [], hasFailed: false }
    if (failed === undefined) recorded.requests.push(request)
    request.attempts.push(`${status === 0 ? 'broken' : status}${(node ?? 'n0') === 'n0' ? '' : `@${node}`}`)
    request.hasFailed = DEFAULTS.retried.includes(status) || (status >= 400 && name.includes('/login'))
  }

  /** Sends a request once. */
  async function send(method: string, path: string, body?: object | string) {
    await wait(0)
    const headers = Object.entries({
      'x-vault-token': client.token,
      'x-vault-index': client.sendsIndex ? client.index : undefined,
      'content-type': method === 'PATCH' ? 'application/merge-patch+json' : undefined,
      ...(typeof body === 'string' ? { 'content-type': 'application/x-www-form-urlencoded' } : {}),
      ...client.headers,
    }).flatMap(([name, value]) => (value === undefined ? [] : [name, value]))
    const bytes = Buffer.isBuffer(body)
      ? body
      : Buffer.from(typeof body === 'string' ? body : (JSON.stringify(body) ?? ''))
    const peer: Peer = { closedAt: null, certificate: client.certificate }
    const answer = surroundings.send({ method, target: `/v1/${path}`, headers, body: bytes }, peer, client.address)
    const giveUp = () => sleep(client.timeoutMs).then(() => ((peer.closedAt = performance.now()), null))
    const response = await (client.timeoutMs === Infinity ? answer : Promise.race([answer, giveUp()]))
    if (!isRunning) await NEVER
    const status = response?.status ?? 0
    const read = (name: string) => (response === null ? undefined : findHeader(response, name))
    record(`${method} ${path.replace(/[?&]fourtwelve-redirect=\d+$/, '')}`, status, read('x-fourtwelve-served-by'))
    client.index = read('x-vault-index') ?? client.index
    const ok = status >= 200 && status < 300
    return { status, ok, body: parseBody(response?.body ?? null), location: read('location') }
  }

  /** Sends a request with the retries of `client`. Returns the response's body, or throws for an error. */
  async function request(method: string, path: string, body?: object | string) {
    for (let retry = 0; ; retry++) {
      const { ok, status, body: answer } = await send(method, path, body)
      if (ok) return answer
      if (retry >= client.retries || !client.retried.includes(status)) throw new Error(`${path} returned ${status}`)
      await wait(client.waitMs * client.growth ** retry)
    }
  }

  const get = async (name: string) => (await request('GET', `secret/data/${name}`)).data.data
  const listNames = () => ({
    client,
    send,
    request,
    get,
    /** Returns undefined after an error. */
    tryGet: (name: string) => get(name).catch(() => undefined),
    put: (name: string, data: object, method = 'POST') => request(method, `secret/data/${name}`, { data }),
    /** Reads a secret with retries, and returns whether it needed them. Later requests have retries too. */
    async isHit() {
      client.retries = 6
      const { ok } = await send('GET', 'secret/data/db')
      if (!ok) await get('db')
      return !ok
    },
    async logIn(user = 'ci') {
      client.token = (await request('POST', `auth/userpass/login/${user}`, { password: 'pw' })).auth.client_token
    },
    /** Asks VAULT_ADDR for the active node, and sends the later requests there. */
    async goToLeader() {
      client.address = undefined
      client.address = (await send('GET', 'sys/leader')).body?.leader_address || undefined
    },
    print: (line: string) => void (printed[0] += `${line}\n`),
    sleep: wait,
    now: () => Math.round(performance.now()),
    /** Returns 12 hexadecimal digits that are new in each call and run. */
    random: () => createHash('sha256').update(`${surroundings.run} ${++draws}`).digest('hex').slice(0, 12),
    exit(exitCode: number) {
      throw new Exit(exitCode)
    },
    disk: surroundings.disk,
    run: surroundings.run,
  })

  const names = listNames()
  const exited: Promise<number> = AsyncFunction(
    ...Object.keys(names),
    code,
  )(...Object.values(names))
    .then(
      () => Number(client.exitsWith1AfterError && recorded.requests.some(({ attempts }) => attempts.includes('503'))),
      (error: unknown) => (error instanceof Exit ? error.code : ((printed[1] += `${String(error)}\n`), 1)),
    )
    .then((exitCode: number) => (end(exitCode), exitCode))
  const process: ClientProcess = {
    exited,
    isAlive: () => isRunning,
    listProcesses: () => client.processes,
    watchDelays: () => undefined,
    readSender: () => undefined,
    followSender: () => undefined,
    readQueuedMs: () => 0,
    stop: async () => (end(null), printed.join('').trim()),
    readPrinted: () => printed,
    readErrorLine: () => findErrorLine(printed.join('').trim()),
  }
  return [process, recorded]
}

/** Evaluates the command of `--until` or `--always`, which is an expression about `disk`. */
export function startCheck(expression: string, disk: Surroundings['disk']): Pick<ClientProcess, 'exited' | 'stop'> {
  const exited = AsyncFunction(
    'disk',
    `return ${expression}`,
  )(disk).then(
    (result: unknown) => (result ? 0 : 1),
    () => 127,
  )
  return { exited, stop: async () => expression }
}
