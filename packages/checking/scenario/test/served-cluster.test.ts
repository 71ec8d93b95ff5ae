import { formatLag, oneCluster, type LagModel } from '@fourtwelve/runtime-contract'
import { DEFAULT_SERVER_CONFIG, milliseconds, seconds, type JsonValue } from '@fourtwelve/protocol'
import {
  formatProblem,
  parseLagText,
  parseServeConfig,
  parseFaultParameters,
  type ServeConfig,
} from '@fourtwelve/scenario'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'

const FILE = `standbys: 3
lag: { default: 20ms, links: { n0->n3: 1s } }
replication:
  allow_forwarding_via_token: [new_token]
  best_effort_wal_wait_duration: 5s
switches: { token_create: forward, invalid_index: 412 }
default_lease_ttl: 1h
version: '1.19.0+ent'
given:
  policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' }
  users: { alice: { password: wonderland, token_policies: [app] } }
  secrets: { secret/data/app: { colour: blue } }
`

const read = (text: string, options: Partial<Parameters<typeof parseServeConfig>[1]> = {}): ServeConfig => {
  const parsed = parseServeConfig(text, { file: 'c.yaml', ...options })
  if ('problems' in parsed) throw new Error(parsed.problems.map(formatProblem).join('\n'))
  return parsed.cluster
}
const problems = (text: string, options: Partial<Parameters<typeof parseServeConfig>[1]> = {}): readonly string[] => {
  const parsed = parseServeConfig(text, { file: 'c.yaml', ...options })
  return 'problems' in parsed ? parsed.problems.map(formatProblem) : []
}

describe('the configuration file of `serve`', () => {
  test('has defaults: three nodes, the lag `raft`, and the canary of Vault', () => {
    expect(read('{}')).toEqual({
      topology: oneCluster(2),
      config: {
        ...DEFAULT_SERVER_CONFIG,
        replication: { ...DEFAULT_SERVER_CONFIG.replication, replication_canary_write_interval_seconds: 1 },
      },
      lag: { default: { kind: 'raft' }, links: [] },
      isLagStated: false,
      given: { policies: [], users: [], secrets: [], requests: [] },
    })
  })

  test('names several clusters, which have the same size', () => {
    const both = ['east', 'west'].map((name) => ({ name, standbys: 1 }))
    expect(read('{ clusters: 2, standbys: 1 }').topology).toEqual(both)
    expect(read('{ standbys: 1 }', { clusters: 2 }).topology).toEqual(both)
    expect(problems('{ clusters: 5 }')).toHaveLength(1)
  })

  test('has the keys of a scenario file', () => {
    const { topology, config, lag, given } = read(FILE)
    expect(topology).toEqual(oneCluster(3))
    expect(config).toMatchObject({
      replication: { allow_forwarding_via_token: 'new_token', best_effort_wal_wait_duration: seconds(5) },
      switches: { token_create: 'forward', invalid_index: '412', lease_entry: 'separate' },
      default_lease_ttl: seconds(3600),
      version: '1.19.0+ent',
    })
    expect(lag.links.map(({ link }) => link)).toEqual(['n0->n3'])
    expect(given.secrets).toMatchObject([{ path: 'secret/data/app', fields: { colour: 'blue' } }])
  })

  test('is overridden by --set and flags', () => {
    const set = [
      ['replication.allow_forwarding_via_token', ''],
      ['lag', '2s'],
      ['switches.token_create', 'rpc'],
    ] as const
    const { config, lag, topology } = read(FILE, { set, standbys: 4 })
    expect([config.replication.allow_forwarding_via_token, config.switches.token_create]).toEqual(['', 'rpc'])
    expect(topology).toEqual(oneCluster(4))
    expect(lag.links).toEqual([])
    expect(lag.default).toMatchObject({ distribution: { value: seconds(2) } })
  })

  test.each([
    [
      FILE.replace('standbys: 3', 'standbys: 2'),
      'c.yaml:2:32: lag.links: invalid key "n0->n3": unknown node "n3": the nodes are n0 to n2 (`standbys` is 2)',
    ],
    [FILE.replace('best_effort_wal_wait_duration: 5s', 'best_effort_wal_wait_duration: 5'), 'c.yaml:5:34'],
    [
      FILE.replace('token_create: forward', 'token_crate: rpc'),
      'c.yaml:6:13: switches: unknown key "token_crate" (did you mean "token_create"?)',
    ],
    [
      FILE.replace('new_token]', 'old_token]'),
      'c.yaml:4:31: replication.allow_forwarding_via_token: must be "" or new_token, not ["old_token"]',
    ],
    ['service_time: { read: 1ms }', 'c.yaml:1:1: unknown key "service_time": the nearest keys are '],
    ['standbys: 99', 'c.yaml:1:11: standbys: must be at most 15, not 99'],
    ['a: [', 'c.yaml:1:'],
  ])('is invalid with file, line and column: %#', (text, words) => {
    expect(problems(text)[0]).toContain(words)
  })

  test('is not the place of an invalid value from --set', () => {
    expect(problems('{}', { set: [['replication.alow', '1']] })[0]).toContain(
      '--set replication.alow=1: replication: unknown key "alow": use allow_forwarding_via_header, allow_forwarding_via_token, best_effort_wal_wait_duration, logshipper_buffer_length, replication_canary_write_interval_seconds',
    )
  })
})

describe('parseLagText', () => {
  test('accepts the values of a file', () => {
    expect(parseLagText('400ms', oneCluster(1))).toMatchObject({
      plan: { default: { distribution: { value: milliseconds(400) } } },
    })
    expect(parseLagText('{ links: { n0->n2: 1s } }', oneCluster(2))).toMatchObject({
      plan: { links: [{ link: 'n0->n2' }] },
    })
    expect(parseLagText('{ links: { n0->n2: 1s } }', oneCluster(1))).toMatchObject({
      error: expect.stringContaining('n2'),
    })
    expect(parseLagText('[', oneCluster(1))).toMatchObject({ error: expect.stringContaining('invalid YAML: ') })
    expect(parseLagText('5', oneCluster(1))).toEqual({
      error: 'missing unit: write 5s or 5ms',
    })
  })

  test('accepts the text of describeLag', () => {
    const time = fc.integer({ min: 0, max: 10_000_000 }).map((us) => `${us}us`)
    const written: fc.Arbitrary<JsonValue> = fc.oneof(
      time,
      fc.constant('raft'),
      fc.record({ dist: fc.constant('uniform'), min: fc.constant('3us'), max: fc.constant('5s') }),
      fc.record({ dist: fc.constant('normal'), mean: time, stddev: time, min: time }),
      fc.record({ dist: fc.constant('lognormal'), median: time, sigma: fc.double({ min: 0, max: 3, noNaN: true }) }),
      fc.record({ dist: fc.constant('exponential'), mean: time, changes_every: fc.constantFrom('1us', '10s') }),
      fc.record({
        default: time,
        spikes: fc.record({ every: fc.constant('10s'), add: time, for: fc.constant('1s') }),
      }),
    )
    fc.assert(
      fc.property(written, (words) => {
        const first = parseFaultParameters('lag', { lag: words })
        if ('error' in first) throw new Error(first.error)
        const lag = first.parameters['lag'] as LagModel
        expect(parseFaultParameters('lag', { lag: formatLag(lag) })).toEqual(first)
      }),
    )
  })
})
