/**
 * Parses one line of a load balancer's access log, in the default formats of HAProxy, nginx, Envoy and AWS. A prefix on
 * the line, such as a syslog header, is ignored.
 */

export type AccessFormat = 'haproxy' | 'haproxy-tcp' | 'common' | 'envoy' | 'alb'

export interface AccessLine {
  readonly format: AccessFormat
  /**
   * The time of the request in the form `2026-01-05 10:00:00`, in the time zone of the log. For HAProxy's
   * `Connect from` lines, only the time of day is valid, because no date is read from them.
   */
  readonly time: string
  /** The HTTP status, or 0 if the client got no response or the log format has no status. */
  readonly status: number
  /** The backend node that handled the request, or null if the log format names no node or the request reached none. */
  readonly node: string | null
  /** The path of the request without the host and the query, or null if the line has no HTTP request. */
  readonly path: string | null
  /**
   * Whether the line describes a TCP connection instead of an HTTP request. The load balancer cannot see the requests
   * inside such a connection.
   */
  readonly isConnection: boolean
}

/**
 * The maximum number of characters that are parsed of each line. Ordinary lines are far shorter, and the limit bounds
 * the time that the patterns take on a very long line.
 */
const READ_LENGTH_MAX = 16_384

const MONTHS = 'JanFebMarAprMayJunJulAugSepOctNovDec'
const LOCAL_TIME = String.raw`\[(?<day>\d\d)/(?<month>[A-Z][a-z]{2})/(?<year>\d{4}):(?<clock>\d\d:\d\d:\d\d)(?:\.\d{1,6})?(?: [+-]\d{4})?\]`
const ISO_TIME = String.raw`(?<date>\d{4}-\d\d-\d\d)T(?<clock>\d\d:\d\d:\d\d)[\d.]{0,10}(?:Z|[+-]\d\d:?\d\d)`
const REQUEST = String.raw`"(?:[A-Z]{3,10} (?<target>[^\s"]+))?[^"]*"`
const HAPROXY = String.raw`${LOCAL_TIME} \S+ [^\s/]+/(?<node>\S+) `

const FORMATS: readonly (readonly [AccessFormat, RegExp])[] = [
  // HAProxy truncates long lines, so this pattern does not require the quote that closes the request.
  [
    'haproxy',
    new RegExp(
      String.raw`${HAPROXY}(?:[+-]?\d+/){4}\+?\d+ (?<status>-1|\d{1,3}) (?:[^]*?"[A-Z]{3,10} (?<target>[^\s"]+))?`,
    ),
  ],
  ['haproxy-tcp', new RegExp(String.raw`${HAPROXY}(?:-?\d+/){2}\+?\d+ \+?\d+ \S\S `)],
  // HAProxy writes this line for each request or connection if no log format is configured.
  ['haproxy-tcp', /(?<clock>\d\d:\d\d:\d\d).{0,100} haproxy\[\d+\]: Connect from \S+ to /],
  ['common', new RegExp(String.raw`${LOCAL_TIME} ${REQUEST} (?<status>\d{3}) (?:\d+|-)(?<rest>[^]*)`)],
  ['envoy', new RegExp(String.raw`\[${ISO_TIME}\] ${REQUEST} (?<status>\d{1,3}) (?<rest>[^]*)`)],
  [
    'alb',
    new RegExp(
      String.raw`${ISO_TIME} \S+ \S+:\d+ (?<node>\S+) (?:-?[\d.]+ ){3}(?<status>\d{3}|-) (?:\d{3}|-) \d+ \d+ ${REQUEST}`,
    ),
  ],
]

/**
 * Captures the server name that HAProxy appends to the fields of the Common Log Format. ingress-nginx and Traefik
 * append the server's address instead, which `ADDRESS` matches.
 */
const HAPROXY_SERVER = /^ "[^"]*" "[^"]*" \d+ \d+ "[^"]*" "[^"]*" "([^"]+)"/
const ADDRESS = /(?:\d{1,3}(?:\.\d{1,3}){3}|\[[\da-f:]{2,45}\]):\d{1,5}/g
/**
 * Captures the upstream host in a log line of Envoy or Istio. It is the last quoted field, after the request ID and the
 * authority.
 */
const ENVOY_HOST = /"[^"]*" "[^"]*" "([^"]*)"[^"]*$/
/**
 * Matches the dashes that Envoy, Istio and an AWS Classic Load Balancer log in place of the request for a TCP
 * connection.
 */
const NO_REQUEST = / "- - - ?" /

export function readAccessLine(whole: string): AccessLine | null {
  if (!/\d:\d\d:\d\d/.test(whole)) return null
  const line = unwrap(whole.slice(0, READ_LENGTH_MAX))
  for (const [format, pattern] of FORMATS) {
    const fields = pattern.exec(line)?.groups
    if (fields === undefined) continue
    const { day, month = '', year, clock, status, target, rest = '' } = fields
    const date = fields['date'] ?? `${year}-${String(MONTHS.indexOf(month) / 3 + 1).padStart(2, '0')}-${day}`
    const node = fields['node'] ?? findNode(format, rest) ?? '-'
    return {
      format: format === 'common' && HAPROXY_SERVER.test(rest) ? 'haproxy' : format,
      time: `${date} ${clock}`,
      status: Math.max(0, Number(status) || 0),
      node: node === '-' || node === '' || node === '<NOSRV>' ? null : node,
      isConnection: format === 'haproxy-tcp' || (target === undefined && NO_REQUEST.test(line)),
      path: target?.replace(/^\w{2,5}:\/\/[^/]*/, '').replace(/\?[^]*/, '') ?? null,
    }
  }
  return null
}

/**
 * Returns the original access log line if a log collector has wrapped it in a JSON string or a CSV cell. It also
 * normalizes whitespace, which an editor may have changed.
 */
function unwrap(line: string): string {
  const spaced = line.replaceAll(/\s{2,}|[^\S ]/g, ' ')
  const cell = /""[A-Z]{3,10} /.test(spaced)
    ? /"((?:[^"]|"")*""[A-Z]{3,10} (?:[^"]|"")*)"/.exec(spaced)?.[1]
    : undefined
  if (cell !== undefined) return cell.replaceAll('""', '"')
  const quote = spaced.search(/\\"[A-Z]{3,10} /)
  if (quote < 0) return spaced
  const length = spaced.slice(quote).search(/(?<!\\)"/)
  return spaced
    .slice(0, length < 0 ? undefined : quote + length)
    .replaceAll(/\\(["/])/g, '$1')
    .replaceAll('\\u003c', '<')
    .replaceAll('\\u003e', '>')
}

function findNode(format: AccessFormat, rest: string): string | undefined {
  if (format === 'envoy') return ENVOY_HOST.exec(rest)?.[1]?.replace('tcp://', '')
  // Skip the referrer and the user agent, because the referrer may also contain an address. If the load balancer tried
  // several nodes, the last address is the node that responded.
  return (
    HAPROXY_SERVER.exec(rest)?.[1] ??
    rest
      .replace(/^ "[^"]*" "[^"]*"/, '')
      .match(ADDRESS)
      ?.at(-1)
  )
}
