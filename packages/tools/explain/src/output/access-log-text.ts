/** Formats the statistics of an access log as paragraphs of text. The first line of each paragraph is its title. */

import { sumBy } from '@fourtwelve/protocol'
import { count, formatNumber, formatShare, joinWords } from '@fourtwelve/text'
import type { AccessFormat } from '../readers/access-line.ts'
import {
  listNotable,
  NO_NODE,
  OTHERS,
  type AccessLog,
  type GroupCount,
  type StatusCount,
} from '../readers/access-log.ts'

type Paragraph = readonly string[]

const NODES_SHOWN_MAX = 7
const PATHS_SHOWN_MAX = 3

const FORMAT_NAMES: Readonly<Record<AccessFormat, string>> = {
  haproxy: 'HAProxy',
  'haproxy-tcp': 'HAProxy',
  common: "nginx's format",
  envoy: 'Envoy',
  alb: 'AWS',
}

/** The share of a status among the requests is shown with this many significant digits. */
const SHARE_DIGITS = 2

/** Returns a sentence without its final period, such as `3 of 100 requests (3%) got a 412`. */
export function describeShare({ requests, statuses }: AccessLog, status: number): string {
  const found = statuses.find((one) => one.status === status)?.count ?? 0
  return found === 0
    ? `None of ${count(requests, 'request')} got a ${status}`
    : `${formatNumber(found)} of ${count(requests, 'request')} (${formatShare(found / requests, SHARE_DIGITS)}) got a ${status}`
}

export const NO_STATUS_IN_TCP: string =
  'Lines about TCP connections have no status, so they cannot show a 412. The load balancer must proxy HTTP for that, ' +
  'as HAProxy does with mode http and option httplog. With TLS passthrough, look in the logs of your clients.'

export function describeAccessLog(log: AccessLog): readonly Paragraph[] {
  const { requests, statuses, health_checks, other_requests, connections } = log
  const formats = joinWords([...new Set(log.formats.map((format) => FORMAT_NAMES[format]))])
  const checks = Object.entries(health_checks).map(([status, times]) => `${formatNumber(times)} with ${status}`)
  const leftOut = [
    ...(checks.length === 0 ? [] : [`health checks (${checks.join(', ')})`]),
    ...(other_requests === 0 ? [] : [`${count(other_requests, 'request')} outside /v1/, which is Vault's API`]),
  ]
  const answer =
    requests > 0
      ? describeShare(log, 412)
      : connections > 0
        ? 'It has no statuses'
        : 'It has no request of a Vault client'
  return [
    [
      `Access log (${formats}): ${answer.charAt(0).toLowerCase()}${answer.slice(1)}`,
      ...listParts(
        statuses.map(({ status, count: times }) => ({
          name: status === 0 ? 'no response' : `status ${status}`,
          count: times,
          requests,
        })),
      ),
      ...(leftOut.length === 0 ? [] : [`  Not counted: ${joinWords(leftOut)}.`]),
      ...(connections === 0 ? [] : [`  ${NO_STATUS_IN_TCP}`]),
      ...(statuses[0]?.nodes.length === 0
        ? ['  The log names no nodes. To see them, add $upstream_addr to the end of its log_format.']
        : []),
    ],
    ...listNotable(log).map((status) => describeStatus(status, log)),
  ]
}

function describeStatus(found: StatusCount, log: AccessLog): Paragraph {
  const { status, first, last, minutes, nodes, top_paths, top_minutes } = found
  const worst = top_minutes.find(({ name }) => name !== OTHERS)
  const shown = nodes.filter(({ name, count: times }) => times > 0 || name !== NO_NODE).slice(0, NODES_SHOWN_MAX)
  const paths = top_paths.slice(0, PATHS_SHOWN_MAX)
  const elsewhere = found.count - sumBy(paths, (path) => path.count)
  return [
    `Where and when the log has ${status}`,
    ...listParts([
      ...shown.map((node) =>
        node.name === NO_NODE ? { ...node, name: 'reached no node' } : { ...node, name: `node ${node.name}` },
      ),
      ...paths,
    ]),
    ...(elsewhere > 0 ? [`  Other paths have ${formatNumber(elsewhere)} more.`] : []),
    `  ${first === last ? `At ${first}` : `From ${first} to ${last}`}, by the log's clock.` +
      (log.minutes > 1 && worst !== undefined
        ? ` It occurs in ${formatNumber(minutes)} of ${count(log.minutes, 'minute')} with requests, most often at ${worst.name}: ${formatNumber(worst.count)} of ${count(worst.requests, 'request')}.`
        : ''),
  ]
}

/**
 * Formats aligned rows such as `3 of 100 3% node n1`. The name comes last, because it can be a path that is longer than
 * the line.
 */
function listParts(parts: readonly GroupCount[]): Paragraph {
  const rows = parts.map(({ name, count: times, requests }) => ({
    name,
    cells: [formatNumber(times), formatNumber(requests), formatShare(times / requests, SHARE_DIGITS)],
  }))
  const widths = [0, 1, 2].map((at) => Math.max(...rows.map(({ cells }) => cells[at]?.length ?? 0)))
  return rows.map(({ name, cells }) => {
    const [times, requests, share] = cells.map((cell, at) => cell.padStart(widths[at] ?? 0))
    return `  ${times} of ${requests}  ${share}  ${name}`
  })
}
