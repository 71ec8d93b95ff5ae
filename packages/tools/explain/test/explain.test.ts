import fc from 'fast-check'
import { existsSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { anyCodePoint } from '../../../../test/kit/any-code-point.ts'
import {
  explain,
  findAndDecodeIndex,
  findAndDecodeToken,
  formatExplanation,
  isEmpty,
  KNOWN_ERRORS,
} from '../dist/index.js'

const ROOT = new URL('../../../../', import.meta.url)
const TOKEN = 'hvs.CAESIBXdzAQXinT8XaUGowIwJPfAgoih8vNxEbeowi_8jNqDGiQKHGh2cy5BQkNERUZHSElKS0xNTk9QUVJTVFVWV1gQqZsXGAE'
const HEADER = btoa(`v1:9f82e03b-71fb-97a6-9c5a-46fa6715d6e4:1000:0:${'65'.repeat(32)}`)
/** OpenBao 2.7.2 wrote these two at Raft index 165. */
const BAO_TOKEN =
  'hvs.CAESICf66ATdkPIwiQqJu8jdjLRyxN_VNtNwCcHFJbOLPn_cGiQKHGh2cy5xNGVZamEzTUp4aEQwNndTbUVLdTV0MmySAwMxNjU'
const BAO_HEADER = 'eyJjbHVzdGVyIjoiOTE3NDAwNzktN2UyMS0yYjNmLWFkZmItY2EyODJiY2Y0NGQ1IiwidmFsdWUiOiIxNjUifQ=='

const names = (text) => explain(text).errors.map(({ name }) => name)
const words = (text) => formatExplanation(explain(text), (title) => title)
const wrap = (value, width, between) => value.match(new RegExp(`.{1,${width}}`, 'g')).join(between)
const standby = (index) => `{"is_self":false,"performance_standby":true,"performance_standby_last_remote_wal":${index}}`

describe('tokens and headers in text', () => {
  const surroundings = [
    '"%"',
    '%.',
    'Bearer %',
    "export VAULT_TOKEN='%'",
    '"client_token": "%",',
    '2026-01-05T10:00:00Z ERROR 412 token=% path=secret/a',
    'Key                  Value\n---                  -----\ntoken                %\ntoken_accessor       abc',
    '< x-vault-index: %\r\n< content-length: 12\r\n',
    "{'Content-Type': 'application/json', 'X-Vault-Index': '%'}",
    String.raw`{"log":"failed:\n%\nnext"}`,
    '\u001B[31m%\u001B[0m',
    'twice: % and %',
  ]

  it.each(surroundings)('finds them in %j', (around) => {
    expect(findAndDecodeToken(around.replaceAll('%', TOKEN))).toMatchObject({ fields: { local_index: 380_329 } })
    expect(findAndDecodeIndex(around.replaceAll('%', HEADER))).toMatchObject({ fields: { local_index: 1000 } })
    expect(findAndDecodeIndex(around.replaceAll('%', BAO_HEADER))).toMatchObject({ fields: { local_index: 165 } })
    expect(explain(around.replaceAll('%', TOKEN)).tokens).toMatchObject([{ local_index: 380_329, lag: 'yes' }])
  })

  it('joins one that a terminal has wrapped, at any width', () => {
    for (let width = 25; width < 140; width++) {
      for (const between of ['\n', '\r\n    ', '\n│ ']) {
        const text = `${wrap(TOKEN, width, between)}\nand\n${wrap(HEADER, width, between)}\nmore`
        expect(explain(text)).toMatchObject({ tokens: [{ local_index: 380_329 }], indexes: [{ local_index: 1000 }] })
      }
    }
  })

  it("reads OpenBao's index, and does not promise a 412 for it", () => {
    const { tokens, indexes } = explain(`${BAO_TOKEN} ${BAO_HEADER}`)
    expect([...tokens, ...indexes]).toMatchObject([
      { product: 'openbao', local_index: 165, lag_reason: expect.stringContaining('403') },
      { product: 'openbao', local_index: 165, lag_reason: expect.stringContaining('429') },
    ])
  })

  it('reports a cut token as such, and does not guess among several', () => {
    expect(explain(`token=${TOKEN.slice(0, 60)}...`).tokens).toMatchObject([
      { error: expect.stringContaining('cut off') },
    ])
    expect(findAndDecodeToken(`${TOKEN} ${BAO_TOKEN}`)).toEqual({ error: expect.stringContaining('several') })
  })

  it('says what the hash in a line of an audit log is', () => {
    const line = `{"auth":{"client_token":"hmac-sha256:${'0a'.repeat(32)}"}, "type": "request"}`
    expect(findAndDecodeToken(line)).toEqual({ error: expect.stringContaining('hash from an audit log') })
    expect(words(line)).toContain('A 412 is never in an audit log')
  })

  it('shows no secret part of a token, whatever surrounds it', () => {
    const secret = fc.stringMatching(/^[0-9][0-9A-Za-z]{23}$/)
    fc.assert(
      fc.property(fc.constantFrom('hvs.', 's.', 'hvr.'), secret, fc.string(), (prefix, body, other) => {
        const text = `${other} ${prefix}${body} ${TOKEN} "api_address": "${prefix}${body}", "active_node": false`
        const output = words(text) + JSON.stringify(explain(text))
        expect(output).toContain(`${prefix}${body.slice(0, 2)}…`)
        for (const hidden of [body.slice(2, 12), TOKEN.slice(50, 70), 'ABCDEFGHIJ'])
          expect(output).not.toContain(hidden)
      }),
    )
  })
})

describe('errors', () => {
  it.each([
    ['hvac.exceptions.UnexpectedError: required index state not present, on get http://v/v1/a', 'index-not-present'],
    ['URL: GET http://v/v1/a\nCode: 412. Errors:\n\n* required index state not present', 'index-not-present'],
    ['│ Code: 412. Errors: * required index\n│ state not present', 'index-not-present'],
    ['The Vault server returned an error (status code 412)', 'index-not-present'],
    ['AxiosError: Request failed with status code 412', 'index-not-present'],
    ['curl: (22) The requested URL returned error: 412', 'index-not-present'],
    ["Caused by ResponseError('too many 412 error responses')", 'index-not-present'],
    ['org.springframework.vault.VaultException: Status 412 Precondition Failed [secret/a]', 'index-not-present'],
    ['< HTTP/2 412 ', 'index-not-present'],
    ['10.0.0.1 - - [05/Jan/2026:10:00:00 +0000] "GET /v1/a HTTP/1.1" 412 48', 'index-not-present'],
    ['vault~ vault/n2 0/0/1/2/3 412 210 - - ---- 1/1/0/0/0 0/0 "GET /v1/a HTTP/1.1"', 'index-not-present'],
    ['vault_core_response_status_code{code="412",type="4xx"} 7', 'index-not-present'],
    ['Code: 504. Raw Message:', 'no-response'],
    ['{"errors":["missing client token"]}', 'missing-token'],
    ['Error: permission denied', 'permission-denied'],
    ['Code: 400. Errors: * signing key not found', 'transit-key-missing'],
    ['412', 'index-not-present'],
    [String.raw`HTTP/1.1 412 {"errors":["missing \"X-Vault-Request\" header"]}`, 'missing-request-header'],
    [String.raw`{"errors":["2 errors occurred:\n\t* permission denied\n\t* invalid token\n\n"]}`, 'invalid-token'],
    ['hvac.exceptions.Forbidden: 2 errors occurred:\n\t* permission denied\n\t* invalid token\n', 'invalid-token'],
    ['Code: 403. Errors:\n\n* 1 error occurred:\n\t* permission denied', 'permission-denied'],
    ['hvac.exceptions.InvalidPath: None, on get http://v/v1/a', 'not-found'],
    ['No value found at secret/data/a', 'not-found'],
    [
      'Provider produced inconsistent result after apply: Root object was\n│ present, but now absent.',
      'terraform-absent',
    ],
    ['failed to persist lease entry: cannot write to readonly storage', 'readonly-storage'],
    ['Code: 429. Errors: * request path "a": rate limit quota exceeded', 'rate-limit'],
    ['HTTP/1.1 429 Too Many Requests\r\nRetry-After: 1\r\n\r\n{"errors":[]}', 'openbao-behind'],
    ['dial tcp 10.0.0.1:8200: connect: connection refused', 'connection-refused'],
  ])('recognizes %j', (text, name) => {
    expect(names(text)).toEqual([name])
  })

  it.each([
    'took 412 ms, read 412 bytes at 10:00:00.412 from /v1/412/a in line 412',
    'error: 412 ms',
    'docker: permission denied while trying to connect to the Docker daemon',
    'zsh: permission denied: ./deploy',
    `s.${'a'.repeat(100)}1`,
    'open /etc/vault.hcl: permission denied',
    "EACCES: permission denied, open 'a'",
    'at this.getAuthenticationManagers(a.js) s.getAuthenticationManager',
    '',
  ])('finds nothing in %j', (text) => {
    expect(isEmpty(explain(text))).toBe(true)
  })

  it('counts repeated errors, and warns against the retry that locks a role', () => {
    expect(explain('invalid role or secret ID\n'.repeat(3)).errors).toMatchObject([{ count: 3, retry: 'unsafe' }])
  })

  it.each(KNOWN_ERRORS)('$name names a scenario that shows it', ({ name, scenario }) => {
    expect(scenario === null || existsSync(new URL(`scenarios/${scenario}.yaml`, ROOT))).toBe(true)
    // A transcript has the status and the message of each response. A client words the other errors itself.
    const shownAs = { 'wait-timeout': 'wait timed out', 'terraform-absent': '  404  ', 'openbao-behind': '  429  ' }[
      name
    ]
    if (scenario === null || NOT_IN_TRANSCRIPTS.has(name)) return
    const transcript = readFileSync(new URL(`scenarios/expected/${scenario}.txt`, ROOT), 'utf8')
    const lines = transcript.split('\n').map((line) => line.replace(/call \d+ {2}(\d{3}) /, 'status $1 '))
    expect(
      shownAs === undefined ? lines.some((line) => names(line).includes(name)) : transcript.includes(shownAs),
    ).toBe(true)
  })
})

/** Their scenarios have too many requests for a transcript, or the error is the absence of a response. */
const NOT_IN_TRANSCRIPTS = new Set(['leadership-lost', 'connection-refused', 'no-response'])

describe('the status of nodes', () => {
  it('measures from the newest token, in whichever order they come', () => {
    for (const text of [`${TOKEN} ${standby(380_000)}`, `${standby(380_000)} ${TOKEN}`]) {
      expect(explain(text).distances).toMatchObject([{ from: 'token', behind: 329, beyond_active_node: false }])
      expect(words(text)).toMatch(/^The standby was 329 entries behind the token/)
    }
    expect(words(`${TOKEN} ${standby(380_329)}`)).toMatch(/^The standby had caught up with the token/)
  })

  it('notices a token that even the active node has not reached', () => {
    const text = `${TOKEN} {"is_self":true,"last_wal":90} ${standby(80)}`
    expect(explain(text).distances).toMatchObject([
      { node: 1, from: 'token', beyond_active_node: true },
      { node: 1, from: 'active-node', behind: 10 },
    ])
  })

  it("never compares Vault's WAL with a Raft index", () => {
    const raftOnly = '{"is_self":false,"raft_applied_index":160}'
    expect(explain(`${TOKEN} ${raftOnly}`).distances).toEqual([])
    expect(explain(`${BAO_HEADER} ${raftOnly}`).distances).toMatchObject([{ log: 'raft', behind: 5 }])
  })

  it('gives the range of the lag that a canary allows', () => {
    const health = (age) =>
      `HTTP/1.1 473 \n{"standby":true,"performance_standby":true,"server_time_utc":1,"replication_primary_canary_age_ms":${age}}`
    expect(words(health(740))).toContain('at most 740 ms behind')
    expect(words(health(3200))).toContain('between 2200 and 3200 ms behind')
    expect(names(health(740))).toEqual([])
  })

  it.each(['{"ha_enabled":false,"is_self":false}', 'Sealed          false\nHA Enabled      false'])(
    'does not take a single node for a standby: %j',
    (text) => {
      expect(explain(text).nodes).toMatchObject([{ role: 'single' }])
    },
  )

  it("does not say that a secondary's active node has every write", () => {
    const text = words(
      '{"standby":false,"replication_performance_mode":"secondary","replication_primary_canary_age_ms":45000}',
    )
    expect(text).toMatch(/^Status of the active node of a performance secondary.*between 44000 and 45000 ms behind/s)
    expect(explain('{"standby":false,"replication_dr_mode":"secondary"}').nodes).toMatchObject([
      { role: 'dr-secondary' },
    ])
  })

  it("does not measure a standby against another cluster's header", () => {
    const health = (cluster) => `{"performance_standby":true,"cluster_id":"${cluster}-71fb-97a6-9c5a-46fa6715d6e4"}`
    expect(explain(`${HEADER} ${health('00000000')} ${standby(2000)}`)).toMatchObject({
      distances: [],
      has_foreign_index: true,
    })
    expect(explain(`${HEADER} ${health('9f82e03b')} ${standby(2000)}`)).toMatchObject({
      distances: [{ behind: 0 }],
      has_foreign_index: false,
    })
  })

  it('reads tables of vault status, and dictionaries of Python', () => {
    const tables =
      'Sealed    false\nHA Mode   active\nLast WAL    500\n\nSealed    false\nHA Mode    standby\n' +
      'Performance Standby Node               true\nPerformance Standby Last Remote WAL    470\n'
    expect(explain(tables).distances).toMatchObject([{ from: 'active-node', behind: 30 }])
    expect(explain("{'sealed': True, 'standby': True}").nodes).toMatchObject([{ role: 'sealed' }])
  })
})

it('never throws', () => {
  const part = fc.oneof(
    fc.string({ unit: anyCodePoint }),
    fc.constantFrom('hvs.', 'hvb.AAAA', 'djE6', '{', '}', '"sealed":', '\n', '412'),
  )
  fc.assert(
    fc.property(fc.array(part), (parts) => {
      expect(typeof words(parts.join(''))).toBe('string')
    }),
  )
})

describe("OpenBao's errors", () => {
  it.each([
    ['URL: GET http://bao/v1/secret/data/app\nCode: 429. Errors:\n\n', 'openbao-behind'],
    ['HTTP/1.1 429 Too Many Requests\nRetry-After: 1\nContent-Length: 14\n\n{"errors":[]}', 'openbao-behind'],
    ['Code: 429. Errors:\n\n* request path "a": rate limit quota exceeded', 'rate-limit'],
    [
      'HTTP/1.1 429 Too Many Requests\n\n{"standby":true}\nHTTP/1.1 404 Not Found\n\n{"errors":[]}',
      'too-many-requests',
    ],
    [String.raw`{"errors":["failed to decode \"X-Vault-Index\""]}`, 'openbao-index-header'],
    ['* expected at most one value for "X-Vault-Index"', 'openbao-index-header'],
    ['* unknown value for "X-Vault-Inconsistent" header', 'openbao-inconsistent-header'],
    ['* unknown second value for "X-Vault-Inconsistent": must either be', 'openbao-inconsistent-header'],
    ['* expected at most two values for "X-Vault-Inconsistent"', 'openbao-inconsistent-header'],
    ['X-Vault-Inconsistent=fail cannot be used with more than one value', 'openbao-inconsistent-header'],
  ])('knows %j', (text, name) => {
    expect(names(text).filter((found) => found !== 'not-found')).toEqual([name])
  })
})
