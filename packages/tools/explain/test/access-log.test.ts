/** The lines of Envoy, Istio and AWS follow their documents. test/real/snippets has real HAProxy and nginx. */

import { expect, it } from 'vitest'
import { explain, Explainer, formatExplanation, isEmpty } from '../dist/index.js'

const words = (text: string): string => formatExplanation(explain(text), (title) => title)

const haproxy = (
  status: number,
  node: string = 'n1',
  path: string = '/v1/secret/data/a',
  clock: string = '10:00:00',
): string =>
  `Jan  5 10:00:00 lb haproxy[7]: 10.0.0.1:4000 [05/Jan/2026:${clock}.787] fe~ be/${node} 0/0/0/19/19 ${status} 394 - - ---- 2/2/0/0/0 0/0 "GET ${path} HTTP/1.1"`
const COMMON =
  '10.0.0.1 - - [05/Jan/2026:10:00:00 +0100] "GET /v1/secret/data/a?version=2 HTTP/1.1" 412 48 "http://10.9.9.9:80/" "Go-http-client/1.1"'
const ENVOY = '[2026-01-05T10:00:00.310Z] "GET /v1/secret/data/a HTTP/2" 412 -'
const ELB =
  '2026-01-05T10:00:00.186641Z app/v/1 10.0.0.1:4000 10.0.1.1:8200 0.001 0.002 0.000 412 412 200 300 "GET https://v.example.com:443/v1/secret/data/a HTTP/1.1" "curl/8" - -'

it.each([
  ['haproxy', 'n1', haproxy(412)],
  ['haproxy', 'n1', haproxy(412, 'n1', 'https://v.example.com/v1/secret/data/a').replace('0/0 "', '0/0 {a|b} "')],
  ['common', null, COMMON],
  ['common', '10.0.1.1:8200', `${COMMON} 10.0.1.1:8200`],
  [
    'common',
    '10.0.1.1:8200',
    `${COMMON} 310 0.004 [vault-8200] [] 10.0.1.2:8200, 10.0.1.1:8200 0, 48 0.001, 0.003 502, 412 5f1c`,
  ],
  ['envoy', '10.0.1.1:8200', `${ENVOY} 0 48 3 2 "10.0.0.1" "curl/8" "cc21" "v:8200" "tcp://10.0.1.1:8200"`],
  [
    'envoy',
    '10.0.1.1:8200',
    `${ENVOY} via_upstream - "-" 0 48 3 2 "-" "curl/8" "cc21" "v:8200" "10.0.1.1:8200" outbound|8200||v 10.0.0.1:5 10.0.2.2:8200 10.0.0.1:6 - default`,
  ],
  [
    'alb',
    '10.0.1.1:8200',
    `h2 ${ELB} arn:aws:elasticloadbalancing:a "Root=1-5" "-" "-" 0 2026-01-05T09:59:59.364000Z "forward"`,
  ],
  ['alb', '10.0.1.1:8200', ELB],
])('reads a line in the format %s, from the node %s', (format, node, line) => {
  const wrapped = [
    line,
    `${line}\r`,
    JSON.stringify({ log: `${line}\n`, stream: 'stdout' }),
    `7,"${line.replaceAll('"', '""')}","lb"`,
  ]
  for (const text of wrapped) {
    expect(explain(text), text).toMatchObject({
      errors: [{ name: 'index-not-present', count: 1, from_vault: true }],
      access_log: {
        formats: [format],
        requests: 1,
        statuses: [
          {
            status: 412,
            first: '2026-01-05 10:00:00',
            nodes: node === null ? [] : [{ name: node }],
            top_paths: [{ name: '/v1/secret/data/a' }],
          },
        ],
      },
    })
  }
})

it.each([
  // Envoy 1.40 wrote this line for its tcp_proxy.
  '[2026-12-27T04:54:34.461Z] "- - -" 0 - 180 616 16 - "-" "-" "-" "-" "127.0.0.1:41399"',
  '[2026-01-05T10:00:00.310Z] "- - -" 0 - - - "-" 180 616 16 - "-" "-" "-" "-" "10.0.1.1:8200" outbound|8200||v 10.0.0.1:5 10.0.2.2:8200 10.0.0.1:6 - -',
  '2026-01-05T10:00:00.186641Z v 10.0.0.1:4000 10.0.1.1:8200 0.001 0.000 0.000 - - 82 305 "- - - " "-" - -',
])('takes %s for a TCP connection, which hides the statuses', (line) => {
  expect(explain(line).access_log).toMatchObject({ connections: 1, other_requests: 0, requests: 0 })
  expect(words(line)).toMatch(/TLS\s+passthrough/)
})

it('does not take a malformed HTTP request for a TCP connection', () => {
  const line = '[2026-01-05T10:00:00.310Z] "- - HTTP/1.1" 400 DPE 0 11 0 - "-" "-" "-" "-" "-"'
  expect(explain(line).access_log).toMatchObject({ connections: 0, other_requests: 1 })
})

it('says how many, which share, where and when, without health checks and other paths', () => {
  const log = [
    haproxy(412, 'n2', '/v1/auth/token/lookup-self', '10:07:30'),
    haproxy(412, 'n2', '/v1/secret/data/a', '10:07:10'),
    haproxy(412, 'n1', '/v1/secret/data/a', '10:01:00'),
    ...['n0', 'n0', 'n1', 'n1'].map((node) => haproxy(200, node)),
    haproxy(503, '<NOSRV>'),
    haproxy(473, 'n1', '/v1/sys/health?standbyok=true'),
    haproxy(412, 'shop', '/api/v1/orders'),
  ]
  expect(words(log.join('\n')).split('\n\n').slice(0, 2).join('\n')).toBe(
    `Access log (HAProxy): 3 of 8 requests (38%) got a 412
  4 of 8  50%  status 200
  3 of 8  38%  status 412
  1 of 8  13%  status 503
  Not counted: health checks (1 with 473) and 1 request outside /v1/, which is Vault's API.
Where and when the log has 412
  2 of 2  100%  node n2
  1 of 3   33%  node n1
  0 of 2    0%  node n0
  2 of 7   29%  /v1/secret/data/a
  1 of 1  100%  /v1/auth/token/lookup-self
  From 2026-01-05 10:01:00 to 2026-01-05 10:07:30, by the log's clock. It occurs in 2 of 3 minutes with requests, most often at 2026-01-05 10:07: 2 of 2 requests.`,
  )
})

it("does not take another service's 412 for lag", () => {
  expect(isEmpty(explain(haproxy(412, 'shop', '/orders/7')))).toBe(true)
  expect(explain(haproxy(412, 'shop', '/v1/orders/7')).errors).toMatchObject([{ from_vault: false, retry: 'unknown' }])
})

it('keeps no line, stays within its limits, and still counts every request', () => {
  const explainer = new Explainer()
  for (let at = 0; at < 10_100; at++) explainer.add(haproxy(412, `n${at}`, `/v1/secret/${at}`))
  expect(explainer.keptLength).toBe(0)
  const [counted] = explainer.explain().access_log?.statuses ?? []
  expect(counted?.count).toBe(10_100)
  expect(counted?.nodes).toHaveLength(1_001)
  expect(counted?.top_paths[0]).toEqual({ name: '(others)', count: 100, requests: 100 })
})

it('shows no token that is in a path', () => {
  const explanation = explain(haproxy(412, 'n1', '/v1/auth/token/lookup/hvs.ABCDEFGHIJKLMNOPQRSTUVWX'))
  expect(explanation.tokens).toHaveLength(1)
  expect(JSON.stringify(explanation)).not.toContain('CDEFGH')
})
