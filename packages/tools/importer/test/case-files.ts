/**
 * Turns the sections of a case into audit logs and a probe's file. A line of the log has the time, the node, the token,
 * the operation, the mount, the path and any `Details`:
 *
 *     0 n0 admin update secret data/db v: 2
 *     9 jobs every ~3s from 1s with agent: curl/8
 *       0  any>n0 ci#$n login  auth/approle login
 *       20 any>n0 ci#$n create secret       data/build-$n v: 1
 *       40 any    ci#$n read   secret       data/build-$n v: 1 | data: null
 *
 * - A time without a unit is in milliseconds. With `~`, the jobs start at random times, which are the same in each run.
 * - `$n` is the number of the job. `any` sends the jobs to the three nodes in turn, and `n1>n0` is a forwarded request.
 * - The name of a token begins with its role, which ends at `#` or `.`. The token `-` is none.
 * - The details after `|` apply only on `n1`, which is the standby that lags.
 * - A value that begins with `+` is hashed, so `+ci#1` in a body names that token.
 */

import { parseDuration } from '@fourtwelve/protocol'
import { parse } from 'yaml'
import { hash, makeRandom } from './made-up-log.ts'

const START = Date.parse('2026-03-01T00:00:00Z')
const NODES = 3
/** The types of the mounts that are not named after their type. */
const MOUNT_TYPES = { secret: 'kv', sys: 'system' }

/** The details of a request, which follow its path. */
interface Details {
  readonly type?: string
  readonly ns?: string
  readonly agent?: string
  readonly from?: string
  readonly port?: number
  readonly took?: number
  readonly body?: object
  readonly v?: number
  readonly data?: object | null
  readonly error?: string
  readonly issues?: string
  readonly wraps?: string
  readonly batch?: boolean
  readonly lease?: boolean
  readonly unknown?: boolean
  readonly unanswered?: boolean
  /** These fields replace those of the token in the entry. */
  readonly auth?: object
}

interface Request extends Details {
  readonly at: number
  readonly node: string
  readonly token: string
  readonly operation: string
  readonly mount: string
  readonly key: string
}

const toMs = (text: string): number => {
  const [, sign, duration = ''] = /^(-?)(.*)$/.exec(text) ?? []
  return (sign === '-' ? -1 : 1) * (/^\d+$/.test(duration) ? Number(duration) : Number(parseDuration(duration)) / 1_000)
}

/** Replaces `$n`, `$n+1` and `$n%3` with numbers, and `$name` with letters that differ from job to job. */
const fillIn = (line: string, nth: number): string =>
  line
    .replaceAll('$name', `${'klmnopqrstuvwxyz'[nth % 16]}${'aeiou'[(nth >> 4) % 5]}`)
    .replaceAll(/\$n(?:([+%])(\d+))?/g, (_, sign, by = 0) => String(sign === '%' ? nth % by : nth + Number(by)))

function readRequest(line: string, start: number, nth: number, shared: string): Request {
  const [, at = '', to = '', token = '', operation = '', mount = '', key = '', rest = ''] =
    /^\s*(\S+) +(\S+) +(\S+) +(\S+) +(\S+) +(\S+) *(.*)$/.exec(fillIn(line, nth)) ?? []
  if (at === '') throw new Error(`not a request: ${line}`)
  const node = to.replace('any', `n${nth % NODES}`)
  const [usual = '', lagging = ''] = rest.split('|')
  const details = [shared, usual, node === 'n1' ? lagging : ''].map((text): Details => parse(`{${text}}`))
  return Object.assign({ at: start + toMs(at), node, token, operation, mount, key }, ...details)
}

function readRequests(text: string): readonly Request[] {
  const random = makeRandom(1)
  return text.split(/\n(?=\S)/).flatMap((block) => {
    const [head = '', ...lines] = block.split('\n').filter((line) => !/^\s*(?:#|$)/.test(line))
    const [, jobs, tilde, every = '', from = '0', shared = ''] =
      /^(\d+) jobs? every (~?)(\S+)(?: from (\S+))?(?: with (.*))?$/.exec(head) ?? []
    if (jobs === undefined) return head === '' ? [] : [readRequest(head, 0, 0, '')]
    let next = toMs(from)
    return Array.from({ length: Number(jobs) }, (_, at) => {
      const start = next
      next += Math.round(toMs(every) * (tilde === '' ? 1 : 0.1 - 0.9 * Math.log(1 - random())))
      return lines.map((line) => readRequest(line, start, at + 1, shared))
    }).flat()
  })
}

/** Returns the entries of each node. */
export function writeLogs(text: string): readonly (readonly object[])[] {
  const requests = readRequests(text).toSorted((a, b) => a.at - b.at)
  const findIssued = ({ operation, token, issues }: Request) => (operation === 'login' ? token : issues)
  const births = new Map(requests.map((request) => [findIssued(request), request]))
  const describeToken = (name: string, { auth }: Request) => {
    const { at = -3_600_000, batch = false } = births.get(name) ?? {}
    const role = name.replace(/[#.].*/, '')
    return {
      client_token: `+${name}`,
      accessor: `+accessor-${name}`,
      display_name: 'approle',
      metadata: { role_name: role },
      policies: ['default', role],
      token_issue_time: new Date(START + at - (at % 1_000)).toISOString(),
      token_ttl: 3_600,
      token_type: batch ? 'batch' : 'service',
      ...auth,
    }
  }
  const logs = Array.from({ length: NODES }, (): object[] => [])
  for (const [id, request] of requests.entries()) {
    const { at, token, operation, mount, key, ns = '', took = 2, v, error } = request
    const isLogin = operation === 'login'
    const type = request.type ?? MOUNT_TYPES[mount] ?? mount.replace('auth/', '')
    const mounted = type === '' ? {} : { mount_point: `${ns}${mount}/`, mount_type: type }
    const hasToken = !isLogin && token !== '-'
    const auth = !hasToken
      ? {}
      : request.unknown === true
        ? { client_token: `+${token}` }
        : describeToken(token, request)
    const logged = {
      ...mounted,
      ...(hasToken ? { client_token: `+${token}` } : {}),
      namespace: ns === '' ? { id: 'root' } : { id: 'a1b2c', path: ns },
      operation: isLogin ? 'update' : operation,
      path: `${mount}/${key === '/' ? '' : key}`,
      data: request.body,
      headers: { 'user-agent': [request.agent ?? 'Go-http-client/1.1'] },
      remote_address: request.from ?? '10.0.0.1',
      remote_port: request.port,
    }
    const isRead = ['read', 'list', 'scan'].includes(operation)
    const usual = isRead ? { data: { a: '+a' }, ...(v && { metadata: { version: v } }) } : v && { version: v }
    const issued = findIssued(request)
    const content = {
      data: request.data === undefined ? usual : (request.data ?? undefined),
      ...(issued === undefined ? {} : { auth: describeToken(issued, request) }),
      ...(request.lease === true ? { secret: { lease_id: `${mount}/${key}/x` } } : {}),
    }
    const wrapped = request.wraps === undefined ? content : { wrap_info: { token: `+${request.wraps}` } }
    const write = (node: string, from: number, until: number, failure: string | undefined): void => {
      const common = { auth, request: { id: `${id}-${node}`, ...logged } }
      const response = { ...mounted, ...(failure === undefined ? wrapped : {}) }
      const log = logs[Number(node.slice(1))]
      log.push({ time: new Date(START + from).toISOString(), type: 'request', ...common })
      if (request.unanswered !== true)
        log.push({ time: new Date(START + until).toISOString(), type: 'response', ...common, response, error: failure })
    }
    const [first = '', active = first] = request.node.split('>')
    if (active !== first) write(first, at, at + 1, 'please forward to the active node')
    if (active !== '') write(active, at + Number(active !== first), at + took, error)
  }
  return logs
}

export const toJsonLine = (entry: object): string =>
  JSON.stringify(entry, (_, value) => (typeof value === 'string' && value.startsWith('+') ? hash(value) : value))

/** Returns a probe's file. A standby is given by its median and its longest lag in milliseconds, or by its fields. */
export function writeProbe(text: string): string {
  const { standbys, ...rest } = parse(text)
  const describe = (standby, at: number) => {
    const { lag = null, ...fields } = Array.isArray(standby) ? { lag: standby } : standby
    const [p50, max] = lag ?? []
    const lag_ms = lag && { p50, p90: Math.round((p50 + max) / 2), p99: max, max }
    return { address: `https://vault-${at + 1}`, samples: lag === null ? 0 : 99, lag_ms, margin_ms: 10, ...fields }
  }
  const rows = standbys.map(describe)
  const lag = rows[0].lag_ms && `${rows[0].lag_ms.p50}ms`
  const usual = { kind: 'fourtwelve-probe', format: 2, product: 'openbao', version: '2.7.2', lag }
  return JSON.stringify({ ...usual, standbys: rows, ...rest })
}
