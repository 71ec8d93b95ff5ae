import { describe, expect, test } from 'vitest'
import type { Setting } from '@fourtwelve/scenario'
import { goodScenario, LEAST, problemLines } from './read-valid-file.ts'

const FILE = `${LEAST}duration: 10s
lag: 20ms
clients:
  - { name: storm, sessions: 1, arrival: { rate: 10/s }, flow: [{ get: x }] }
  - { name: calm, sessions: 1, arrival: once, flow: [{ get: x }] }
  - { name: rain, sessions: 1, arrival: { rate: 1/min }, retry: { max: 1 }, flow: [{ get: x }] }
`
const withSet = (...set: Setting[]): ReturnType<typeof goodScenario> => goodScenario(FILE, { set })
const constant = (value: number): object => ({ kind: 'sampled', distribution: { dist: 'constant', value } })

describe('--set overrides a value', () => {
  test('by its path, and creates missing mappings', () => {
    const { server } = withSet(['server.replication.allow_forwarding_via_token', 'new_token'])
    expect(server.replication.allow_forwarding_via_token).toBe('new_token')
  })

  test('by the position or the name of a list item', () => {
    const { clients, steps } = withSet(
      ['clients.2.retry.max', '5'],
      ['clients.storm.mitigation', 'go'],
      ['steps.0.expect', '412'],
    )
    expect([clients[2]?.retry.max, clients[0]?.mitigation]).toEqual([5, 'go'])
    expect(steps).toMatchObject([{ request: { expect: { status: [412] } } }])
  })

  test('with a YAML value', () => {
    const set: Setting[] = [['lag', '{ dist: uniform, min: 1ms, max: 2ms }']]
    expect(withSet(...set).lag.default).toMatchObject({ distribution: { dist: 'uniform', min: 1000, max: 2000 } })
    expect(withSet(['answer', '"412"']).answer).toBe('412')
  })

  test('with the last of two values', () => {
    expect(withSet(['seed', '7'], ['seed', '8']).seed).toBe(8)
  })

  test('before nodes are validated', () => {
    const { topology, lag } = withSet(['standbys', '3'], ['lag', '{ links: { n0->n3: 1s } }'])
    expect([topology[0].standbys, lag.links]).toMatchObject([3, [{ link: 'n0->n3', lag: constant(1_000_000) }]])
  })
})

describe('short names of --set', () => {
  test('`lag` sets all links', () => {
    expect(withSet(['lag', '2s']).lag).toMatchObject({ default: constant(2_000_000), links: [] })
    const byLink = FILE.replace('lag: 20ms', 'lag: { default: 20ms, links: { n0->n1: 1ms } }')
    expect(goodScenario(byLink, { set: [['lag', '2s']] }).lag).toMatchObject({
      default: constant(2_000_000),
      links: [],
    })
  })

  test('`rate` sets the rate of all clients that have one', () => {
    const arrivals = withSet(['rate', '7/s']).clients.map((client) => client.arrival)
    const seven = { kind: 'constant-rate', count: 7, per: 1_000_000 }
    expect(arrivals).toEqual([seven, { kind: 'once' }, seven])
  })
})

describe('an invalid --set', () => {
  test.each<[Setting, string]>([
    [
      ['topology.standbyz', '3'],
      '--set topology.standbyz=3: topology: unknown key "standbyz" (did you mean "standbys"?)',
    ],
    [['topolgy.standbys', '3'], '--set topolgy.standbys=3: unknown key "topolgy" (did you mean "topology"?)'],
    [['lag', 'soon'], '--set lag=soon: lag: must be a duration such as 250ms or 1m30s, not "soon"'],
    [['lag.max', '1s'], '--set lag.max=1s: lag is "20ms" and has no keys'],
    [['standbys', '99'], '--set standbys=99: topology.standbys: must be at most 15, not 99'],
    [
      ['steps.0.node', 'n9'],
      '--set steps.0.node=n9: steps.0.node: unknown node "n9": the nodes are n0 and n1, so add `topology: { standbys: 9 }`',
    ],
    [['steps.5.node', 'n1'], '--set steps.5.node=n1: no item 5 in steps, which has 1'],
    [
      ['clients.strom.mitigation', 'go'],
      '--set clients.strom.mitigation=go: no item "strom" in clients, which has storm, calm, rain (did you mean "storm"?)',
    ],
    [
      ['clients.calm.arrival', ''],
      '--set clients.calm.arrival=: clients.1.arrival: must be once, {rate: 200/s}, {closed: true, think: 1s} or {per_hand_over: 1}',
    ],
    [['a..b', '1'], '--set a..b=1: invalid path: use a.b=c'],
    [['__proto__.x', '1'], '--set __proto__.x=1: invalid path: use a.b=c'],
    [
      ['seed', '[1'],
      '--set seed=[1: invalid YAML: missing ] for an earlier [: add it, and indent the lines between them',
    ],
  ])('%j', (setting, line) => {
    expect(problemLines(FILE, { set: [setting] })).toContain(line)
  })

  test('`rate` needs a client with a rate', () => {
    expect(problemLines(LEAST, { set: [['rate', '1/s']] })).toEqual(['--set rate=1/s: no client has an arrival rate'])
  })

  test('can add a client to a file without clients', () => {
    expect(problemLines(LEAST, { set: [['clients.ci.mitigation', 'go']] })).toEqual([
      '--set clients.ci.mitigation=go: the scenario has no clients',
    ])
  })

  test('does not change the place of other errors', () => {
    expect(problemLines(`${LEAST}sede: 1\n`, { set: [['seed', '2']] })).toEqual([
      'f.yaml:6:1: unknown key "sede" (did you mean "seed"?)',
    ])
  })
})
