/** Counts the HTTP statuses in an access log of any size, in total and by node, path and minute. */

import { getOrCreate, sum, sumBy } from '@fourtwelve/protocol'
import { readAccessLine, type AccessFormat, type AccessLine } from './access-line.ts'
import { isAboutVault } from './find-source.ts'
import { hideSecrets } from './hide-secrets.ts'

/**
 * How often one HTTP status occurred in a group of requests, such as those of one node, path or minute. `requests` is
 * the size of the group, and `count` is the number that got the status.
 */
export interface GroupCount {
  readonly name: string
  readonly count: number
  readonly requests: number
}

export interface StatusCount {
  /** The HTTP status, or 0 for requests that got no response. */
  readonly status: number
  readonly count: number
  readonly share: number
  readonly first: string
  readonly last: string
  /** The number of distinct minutes in which the status occurs. */
  readonly minutes: number
  /**
   * The count for each node, including nodes that never returned this status. The list is empty for a log in the Common
   * Log Format that names no nodes.
   */
  readonly nodes: readonly GroupCount[]
  readonly top_paths: readonly GroupCount[]
  readonly top_minutes: readonly GroupCount[]
}

export interface AccessLog {
  readonly formats: readonly AccessFormat[]
  /**
   * The number of requests to paths below /v1/, not counting health checks. Each `share` is relative to this number.
   */
  readonly requests: number
  /** Whether any request below /v1/ has a path, host or backend name that is typical of Vault. */
  readonly is_vault: boolean
  readonly minutes: number
  readonly statuses: readonly StatusCount[]
  /** The number of requests to sys/health for each HTTP status. */
  readonly health_checks: Readonly<Record<string, number>>
  readonly other_requests: number
  /**
   * The number of lines about TCP connections. A load balancer that passes TCP through logs such lines, which have no
   * HTTP status.
   */
  readonly connections: number
}

/**
 * The maximum numbers of distinct nodes, paths and minutes that are counted separately. Any further ones are counted
 * together as `(others)`.
 */
const NODES_MAX = 1_000
const PATHS_MAX = 10_000
const MINUTES_MAX = 100_000
const NAME_LENGTH_MAX = 200
const TOP_MAX = 10

export const OTHERS: string = '(others)'
export const NO_NODE: string = '(no node)'

/**
 * Matches a path of Vault's API. It allows a prefix such as `/vault`, because a load balancer may serve Vault below
 * one.
 */
const VAULT_PATH = /^(?:\/[\w-]{0,40}(?:vault|bao)[\w-]{0,40})?\/+v1\//

/** Copies a string. A substring would otherwise keep the whole chunk of the file that it was cut from in memory. */
const copy = (text: string): string => text.split('').join('')

/** Counts how often each HTTP status occurs for each name, where a name is a node, a path or a minute. */
class Tally {
  readonly #counts = new Map<string, Map<number, number>>()
  readonly #namesMax: number

  constructor(namesMax: number) {
    this.#namesMax = namesMax
  }

  get size(): number {
    return this.#counts.size
  }

  add(whole: string, status: number): void {
    const wanted = whole.slice(0, NAME_LENGTH_MAX)
    const name = this.#counts.size < this.#namesMax || this.#counts.has(wanted) ? wanted : OTHERS
    const counts = this.#counts.get(name) ?? new Map<number, number>()
    if (counts.size === 0) this.#counts.set(copy(name), counts)
    counts.set(status, (counts.get(status) ?? 0) + 1)
  }

  /** Returns each name with its count of the given status, the highest count first. */
  list(status: number): readonly GroupCount[] {
    return Array.from(this.#counts, ([name, counts]) => ({
      name,
      count: counts.get(status) ?? 0,
      requests: sum([...counts.values()]),
    })).toSorted((a, b) => b.count - a.count || (a.name < b.name ? -1 : 1))
  }
}

export class AccessLogCounter {
  readonly #formats = new Set<AccessFormat>()
  readonly #statuses = new Map<number, { count: number; first: string; last: string }>()
  readonly #nodes = new Tally(NODES_MAX)
  readonly #paths = new Tally(PATHS_MAX)
  readonly #minutes = new Tally(MINUTES_MAX)
  readonly #healthChecks: Record<string, number> = {}
  #isVault = false
  #otherRequests = 0
  #connections = 0

  /** Counts one line. Returns false if the line is not in a known access log format. */
  add(text: string): boolean {
    const line = readAccessLine(text)
    if (line === null) return false
    const { format, path, status, isConnection } = line
    this.#formats.add(format)
    if (isConnection) this.#connections += 1
    else if (path === null || !VAULT_PATH.test(path)) this.#otherRequests += 1
    else {
      this.#isVault ||= isAboutVault(text)
      if (path.endsWith('/sys/health')) this.#healthChecks[status] = (this.#healthChecks[status] ?? 0) + 1
      else this.#addRequest(line, path)
    }
    return true
  }

  #addRequest({ time, status, node }: AccessLine, path: string): void {
    const seen = getOrCreate(this.#statuses, status, () => ({ count: 0, first: time, last: time }))
    seen.count += 1
    if (time < seen.first) seen.first = time
    if (time > seen.last) seen.last = time
    this.#nodes.add(node ?? NO_NODE, status)
    this.#paths.add(path, status)
    this.#minutes.add(time.slice(0, -':00'.length), status)
  }

  /** Returns the statistics of all added lines, or null if none of them was in an access log format. */
  summarize(): AccessLog | null {
    if (this.#formats.size === 0) return null
    const requests = sumBy([...this.#statuses.values()], ({ count }) => count)
    const statuses = Array.from(this.#statuses, ([status, seen]): StatusCount => {
      const listHit = (tally: Tally): readonly GroupCount[] => tally.list(status).filter(({ count }) => count > 0)
      const [nodes, minutes] = [this.#nodes.list(status), listHit(this.#minutes)]
      return {
        status,
        ...seen,
        share: seen.count / requests,
        minutes: minutes.length,
        nodes: nodes.every(({ name }) => name === NO_NODE) && this.#formats.has('common') ? [] : nodes,
        top_paths: listHit(this.#paths)
          .slice(0, TOP_MAX)
          .map((part) => ({ ...part, name: hideSecrets(part.name) })),
        top_minutes: minutes.slice(0, TOP_MAX),
      }
    })
    return {
      formats: [...this.#formats],
      requests,
      is_vault: this.#isVault,
      minutes: this.#minutes.size,
      statuses: statuses.toSorted((a, b) => a.status - b.status),
      health_checks: this.#healthChecks,
      other_requests: this.#otherRequests,
      connections: this.#connections,
    }
  }
}

/** The maximum number of HTTP statuses that are explained for one access log. */
const NOTABLE_MAX = 3

/**
 * Returns at most `NOTABLE_MAX` statuses of an access log that are worth explaining: 412 first, and then the most
 * frequent of 307, 429 and 5xx. Ordinary errors such as 403 and 404 are returned only if the log has none of those.
 */
export function listNotable({ statuses }: AccessLog): readonly StatusCount[] {
  const errors = statuses
    .filter(({ status }) => status >= 400 || status === 307)
    .toSorted((a, b) => Number(b.status === 412) - Number(a.status === 412) || b.count - a.count)
  const grave = errors.filter(({ status }) => [307, 412, 429].includes(status) || status >= 500)
  return (grave.length > 0 ? grave : errors).slice(0, NOTABLE_MAX)
}
