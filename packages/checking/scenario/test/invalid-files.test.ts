import { DISTRIBUTIONS } from '@fourtwelve/runtime-contract'
import { describe, expect, test } from 'vitest'
import { LEAST, problemLines } from './read-valid-file.ts'

const DISTRIBUTION_NAMES = Object.keys(DISTRIBUTIONS).join(', ')

/** Lines that are added to a minimal scenario (from line 6 on), and the expected errors. */
const CASES: readonly (readonly [added: string, ...lines: string[]])[] = [
  ['nodez: 1', 'f.yaml:6:1: unknown key "nodez": the nearest keys are name, cores, answer, cooldown'],
  ['sede: 1', 'f.yaml:6:1: unknown key "sede" (did you mean "seed"?)'],
  ['seed: 1.5', 'f.yaml:6:7: seed: must be an integer, not 1.5'],
  ['seed: -1', 'f.yaml:6:7: seed: must be at least 0, not -1'],
  ['version: 2', 'f.yaml:6:10: version: must be 1, not 2'],
  ['answer: 412', 'f.yaml:6:9: answer: must be text, not 412: add quotes'],
  ['answer:', 'f.yaml:6:8: answer: must be text, not empty'],
  ['crypto: rael', 'f.yaml:6:9: crypto: unknown value "rael" (did you mean "real"?)'],
  ['topology: 3', 'f.yaml:6:11: topology: write `topology: { standbys: 2 }`, which does not count the active node'],
  ['topology: { standbys: 99 }', 'f.yaml:6:23: topology.standbys: must be at most 15, not 99'],
  ['topology:\n  standbyz: 3', 'f.yaml:7:3: topology: unknown key "standbyz" (did you mean "standbys"?)'],
  // Durations
  ['cooldown: 5', 'f.yaml:6:11: cooldown: missing unit: write 5s or 5ms'],
  ['cooldown: five', 'f.yaml:6:11: cooldown: must be a duration such as 250ms or 1m30s, not "five"'],
  ['cooldown: 3w', 'f.yaml:6:11: cooldown: unknown unit "w": use ns, us, ms, s, m, h or d'],
  ['lag: 1s..2 weeks', 'f.yaml:6:6: lag: unknown unit "weeks": use ns, us, ms, s, m, h or d'],
  ['cooldown: -5s', 'f.yaml:6:11: cooldown: must not be negative: -5s'],
  ['cooldown: [5s]', 'f.yaml:6:11: cooldown: must be a duration such as 250ms or 1m30s'],
  ['duration: 0s', 'f.yaml:6:11: duration: must be longer than 0s'],
  // Lag and delays
  ['lag: soon', 'f.yaml:6:6: lag: must be a duration such as 250ms or 1m30s, not "soon"'],
  [
    'lag: true',
    'f.yaml:6:6: lag: must be a duration such as 250ms, a range such as 300ms..3s, the word raft, or percentiles such as { p50: 15ms, p99: 400ms }',
  ],
  ['lag: 300..3s', 'f.yaml:6:6: lag: missing unit: give each end one, as in 300ms..3s'],
  ['lag: 3s..1s', 'f.yaml:6:6: lag: the shorter time comes first: write 1s..3s'],
  ['lag: 1000000h', 'f.yaml:6:6: lag: invalid: value must be from 0s to 8760h, not 1000000h'],
  ['lag: { dist: lognorml, median: 5ms }', 'f.yaml:6:6: lag: unknown `dist` "lognorml" (did you mean "lognormal"?)'],
  ['lag: { median: 5ms, sigma: 1 }', `f.yaml:6:6: lag: missing \`dist\`: use one of ${DISTRIBUTION_NAMES}`],
  [
    'lag:\n  dist: lognormal\n  median: 5\n  sigma: wide',
    'f.yaml:8:11: lag.median: missing unit: write 5s or 5ms',
    'f.yaml:9:10: lag.sigma: must be a number, not "wide"',
  ],
  ['lag: { dist: lognormal, median: 5ms }', 'f.yaml:6:6: lag.sigma: missing'],
  ['lag: { dist: uniform, min: 2s, max: 1s }', 'f.yaml:6:6: lag: invalid: min (2s) must not be above max (1s)'],
  [
    'lag: { default: 1s, changes_every: 1s }',
    'f.yaml:6:21: lag: unknown key "changes_every": use default, links, spikes',
  ],
  ['lag: { default: 1s, link: {} }', 'f.yaml:6:21: lag: unknown key "link" (did you mean "links"?)'],
  [
    'lag: { links: { n0->n5: 1s } }',
    'f.yaml:6:17: lag.links: invalid key "n0->n5": unknown node "n5": the nodes are n0 and n1 (`topology.standbys` is 1)',
  ],
  [
    'lag: { links: { n1->n0: 1s } }',
    'f.yaml:6:17: lag.links: invalid key "n1->n0": must go from n0 to a standby (did you mean "n0->n1"?)',
  ],
  ['lag: { links: { n0->n1: 1 } }', 'f.yaml:6:25: lag.links.n0->n1: missing unit: write 1s or 1ms'],
  [
    'lag: { default: 1s, spikes: { every: 0s, add: 1s, for: 1s, jitter: 2 } }',
    'f.yaml:6:38: lag.spikes.every: must be longer than 0s',
    'f.yaml:6:68: lag.spikes.jitter: must be at most 1, not 2',
  ],
  [
    'lag: { default: raft, spikes: { every: 1s, add: 1s, for: 1s } }',
    'f.yaml:6:6: lag: `spikes` cannot be added to `raft`: use a distribution as `default`',
  ],
  [
    'lag: { dist: trace, file: a.csv, column: w_ms, changes_every: 1s }',
    'f.yaml:6:6: lag: a.csv: files cannot be read here',
  ],
  [
    'network: { forwarding: { dist: constant, value: 1ms, changes_every: 1s } }',
    'f.yaml:6:69: network.forwarding.changes_every: only valid for a lag that changes: remove it',
  ],
  ['disk: { flsh: 1ms }', 'f.yaml:6:9: disk: unknown key "flsh" (did you mean "flush"?)'],
  // Servers
  [
    'server: { switches: { edition: comunity } }',
    'f.yaml:6:32: server.switches.edition: unknown value "comunity" (did you mean "community"?)',
  ],
  [
    'server: { switches: { invalid_indx: 412 } }',
    'f.yaml:6:23: server.switches: unknown key "invalid_indx" (did you mean "invalid_index"?)',
  ],
  ['server: { "version": 1.1 }', 'f.yaml:6:22: server.version: must be text, not 1.1: add quotes'],
  ['version: 1.10', 'f.yaml:6:10: version: must be 1, not "1.10": the version of the servers is `server.version`'],
  [
    'server: { replication: { allow_forwarding_via_token: new } }',
    'f.yaml:6:54: server.replication.allow_forwarding_via_token: must be "" or new_token, not "new"',
  ],
  [
    'server: { replication: { logshipper_buffer_length: 0 } }',
    'f.yaml:6:52: server.replication.logshipper_buffer_length: must be at least 1, not 0',
  ],
  [
    'network: 1ms..3ms',
    'f.yaml:6:10: network: must be a mapping such as { client: 1ms } or { client: { dist: uniform, min: 1ms, max: 3ms } }',
  ],
  [
    'disk: { flush: 2ms..5ms }',
    'f.yaml:6:16: disk.flush: only `lag` takes a range: write { dist: uniform, min: 2ms, max: 5ms }',
  ],
  // Given
  [
    'given: { requests: [{ wait: 1s }] }',
    'f.yaml:6:21: given.requests.0: must have one of get, list, post, put, patch, delete',
  ],
  [
    'given: { requests: [{ post: a, node: n1 }] }',
    'f.yaml:6:21: given.requests.0: the active node gets these requests before the run, and each must succeed: remove `node`',
  ],
  [
    "given: { requests: [{ post: a, save: { root: index, t: index } }, { put: 'b/${t}/${other}' }] }",
    'f.yaml:6:40: given.requests.0.save: "root" is reserved: choose another name',
    'f.yaml:6:74: given.requests.1.put: no earlier request saves "other": use root, t',
  ],
  ['given: { users: { alice: { policies: [a] } } }', 'f.yaml:6:26: given.users.alice.password: missing'],
  ['given: { policies: { a: [x] } }', 'f.yaml:6:25: given.policies.a: must be text, not a list'],
  [
    'given: { secrets: { /v1/secret/data/a: {} } }',
    'f.yaml:6:21: given.secrets: invalid key "/v1/secret/data/a": must not start with "/" or "v1/" (did you mean "secret/data/a"?)',
  ],
  // Clients
  [
    'clients: [{ name: a, sessions: 1, arrival: once, flow: [{ get: x }] }]',
    'f.yaml:1:1: duration: missing: clients need a duration, such as 60s',
  ],
  [
    'duration: 1s\nclients:\n  - { name: a.b, sessions: 0, arrival: { rate: 5 }, routing: stick, flow: [] }',
    'f.yaml:8:13: clients.0.name: must have 1 to 64 ASCII letters, digits, "-" or "_", and start with a letter or digit',
    'f.yaml:8:28: clients.0.sessions: must be at least 1, not 0',
    'f.yaml:8:48: clients.0.arrival.rate: missing unit: write 5/s or 5/min',
    'f.yaml:8:62: clients.0.routing: must be a node, or one of sticky, round-robin, random, active-only, not "stick" (did you mean "sticky"?)',
    'f.yaml:8:75: clients.0.flow: must not be empty',
  ],
  [
    'duration: 1s\nclients:\n  - { name: a, sessions: 1, arrival: { rat: 5/s }, routing: n7, flow: [{ get: x, noed: n1 }, { get: x, node: n2 }] }',
    'f.yaml:8:38: clients.0.arrival: unknown key "rat" (did you mean "rate"?)',
    'f.yaml:8:61: clients.0.routing: unknown node "n7": the nodes are n0 and n1, so add `topology: { standbys: 7 }`',
    'f.yaml:8:82: clients.0.flow.0: unknown key "noed" (did you mean "node"?)',
  ],
  [
    'duration: 1s\nclients:\n  - { name: a, sessions: 1, arrival: { rate: 5/day }, flow: [{ wait: 1s }] }\n  - { sessions: 1, flow: [{ get: x }] }',
    'f.yaml:8:46: clients.0.arrival.rate: must be a rate such as 200/s, 10/min or 30/h, not "5/day"',
    'f.yaml:9:5: clients.1.arrival: missing: add `arrival: { rate: 10/s }`, or `arrival: once`',
    'f.yaml:9:5: clients.1.name: missing',
  ],
  [
    'duration: 1s\nclients:\n  - &a { name: a, sessions: 1, arrival: once, flow: [{ get: x }] }\n  - *a',
    'f.yaml:8:16: clients.1.name: duplicate name "a"',
  ],
  [
    'duration: 1s\nclients:\n  - { name: a, sessions: 1, arrival: once, flow: [{ get: x, token: t }, { post: y, save: { t: auth.client_token } }] }',
    'f.yaml:8:68: clients.0.flow.0.token: no earlier request saves "t"',
  ],
  [
    "duration: 1s\nclients:\n  - { name: a, sessions: 1, arrival: once, flow: [{ put: 'x/${session}', save: { session: index } }, { get: 'x/${sesion}' }] }",
    'f.yaml:8:82: clients.0.flow.0.save: "session" is reserved: choose another name',
    'f.yaml:8:109: clients.0.flow.1.get: no earlier request saves "sesion" (did you mean "session"?)',
  ],
  [
    'duration: 1s\nclients:\n  - { name: a, sessions: 1, arrival: once, flow: [{ get: x, remote_address: 10.0.0.0/8 }] }',
    'f.yaml:8:77: clients.0.flow.0.remote_address: must be an IP address such as 10.0.0.1, not "10.0.0.0/8"',
  ],
  // Values
  [
    "values: { root: a, none: b, session: c, 'd e': f, g: 5, h: null }",
    'f.yaml:6:41: values: invalid key "d e": must have 1 to 64 ASCII letters, digits, "-" or "_", and start with a letter or digit',
    'f.yaml:6:54: values.g: must be text, not 5: add quotes',
    'f.yaml:6:60: values.h: must be text, not empty',
  ],
  [
    'values: { root: a, none: b, session: c, good: d }',
    'f.yaml:6:11: values: "root" is reserved: choose another name',
    'f.yaml:6:20: values: "none" is reserved: choose another name',
    'f.yaml:6:29: values: "session" is reserved: choose another name',
  ],
  ['values: [a]', 'f.yaml:6:9: values: must be a mapping, not a list'],
  // Faults
  [
    'faults:\n  - { at: 1s, do: hld, target: n0->n1 }\n  - { at: 1s, do: lag, target: n0->n1 }\n  - { at: 1s, do: release, for: 1s, target: n0->n1 }',
    'f.yaml:7:5: faults.0: unknown `do` "hld" (did you mean "hold"?)',
    'f.yaml:8:5: faults.1.lag: missing',
    'f.yaml:9:5: faults.2: `release` has no `for`: write `do: hold`, which is undone after that time',
  ],
  [
    'duration: 5s\ncooldown: 1s\nfaults: [{ at: 6s, do: hold, target: n0->n1 }]',
    'f.yaml:8:16: faults.0.at: must be before `duration` (5s)',
  ],
  // Expectations
  [
    "expect: { must_happen: ['http_412 => 1', 'latency > 1', 'forwrded == 0'] }",
    'f.yaml:6:25: expect.must_happen.0: must be a condition such as "http_412 >= 1", not "http_412 => 1"',
    'f.yaml:6:42: expect.must_happen.1: latency is a time, not a count: use a threshold',
    'f.yaml:6:57: expect.must_happen.2: unknown metric "forwrded" (did you mean "forwarded"?)',
  ],
  [
    "expect:\n  thresholds:\n    latency: ['p(99)<5', 'rate<1', 'p(101)<1s', 'fast']\n    wal_entries: ['rate<1']\n    'wal_entries{client:client}': ['count>1']\n    http_412{client: ['rate<1']",
    'f.yaml:8:15: expect.thresholds.latency.0: invalid limit "5": use a duration such as 2500ms',
    'f.yaml:8:26: expect.thresholds.latency.1: latency has no rate: use avg, min, med, max, p(N)',
    'f.yaml:8:36: expect.thresholds.latency.2: latency has no p(101): use avg, min, med, max, p(N)',
    'f.yaml:8:49: expect.thresholds.latency.3: must be a condition such as "p(99)<2500ms" or "max<3s", not "fast"',
    'f.yaml:9:19: expect.thresholds.wal_entries.0: wal_entries has no rate: use count',
    'f.yaml:10:36: expect.thresholds.wal_entries{client:client}.0: wal_entries is a metric of the cluster, not of a client (did you mean "wal_entries"?)',
    'f.yaml:11:23: expect.thresholds.http_412{client.0: must be a metric such as http_412 or http_412{client:name}, not "http_412{client"',
  ],
  [
    "expect:\n  thresholds: { 'ok{client:clent}': ['rate>0.5'] }\n  live: { thresholds: { 'ok{client:x}': ['rate>0.5'] } }\n  must_happen: ['ok{client:clent} > 1']",
    'f.yaml:7:37: expect.thresholds.ok{client:clent}: unknown client "clent" (did you mean "client"?)',
    'f.yaml:8:41: expect.live.thresholds.ok{client:x}: unknown client "x": use client',
    'f.yaml:9:17: expect.must_happen.0: unknown client "clent" (did you mean "client"?)',
  ],
]

describe('an error has a line, a column and an explanation', () => {
  test.each(CASES)('%s', (added, ...lines) => {
    expect(problemLines(`${LEAST}${added}\n`)).toEqual(lines)
  })

  const STEP_CASES: readonly (readonly [step: string, ...lines: string[]])[] = [
    ['5', ': must be a mapping with a key such as get, list, post, put, patch, delete, login, wait, wait_until, lag'],
    ['{ node: n1 }', ': must have a key such as get, list, post, put, patch, delete, login, wait, wait_until, lag'],
    ['{ gett: x, node: n1 }', ': unknown key "gett" (did you mean "get"?)'],
    ['{ get: x, put: y, node: n0 }', ': `get` and `put` exclude each other: remove one'],
  ]
  test.each(STEP_CASES)('the step %s', (step, ...texts) => {
    const lines = texts.map((text) => `f.yaml:3:5: steps.0${text}`)
    expect(problemLines(`question: q\nsteps:\n  - ${step}\n`)).toEqual(lines)
  })

  test('the errors of all steps are reported, each with its place', () => {
    const text = `question: q
steps:
  - { wait: 5s, nod: n0 }
  - { hold: n0->n1, node: n1 }
  - get: /v1/secret/data/app
    node: n9
    expect: { stauts: 3 }
  - { get: x, node: N1, expect: [200] }
  - { get: x?a=b, node: node1, expect: 20 }
  - { get: x, node: n1, expect: { forwarded: yes, served_by: n3, after: 2s, within: 1s } }
  - { get: x, node: n1, expect: {} }
  - { wait_until: apllied, node: n1 }
  - { get: x, node: n1, token: a b, save: { x y: data }, body: [1] }
`
    expect(problemLines(text)).toEqual([
      'f.yaml:3:17: steps.0: unknown key "nod": use wait, note',
      'f.yaml:4:21: steps.1: unknown key "node" (did you mean "note"?)',
      'f.yaml:5:10: steps.2.get: must not start with "/" or "v1/" (did you mean "secret/data/app"?)',
      'f.yaml:6:11: steps.2.node: unknown node "n9": the nodes are n0 and n1 (`topology.standbys` is 1)',
      'f.yaml:7:15: steps.2.expect: unknown key "stauts" (did you mean "status"?)',
      'f.yaml:8:21: steps.3.node: unknown node "N1": the nodes are n0 and n1 (`topology.standbys` is 1) (did you mean "n1"?)',
      'f.yaml:8:33: steps.3.expect: write `expect: { status: [200] }`',
      'f.yaml:9:12: steps.4.get: must not contain "?": use `query: {key: value}`',
      'f.yaml:9:25: steps.4.node: unknown node "node1": the nodes are n0 and n1 (`topology.standbys` is 1) (did you mean "n1"?)',
      'f.yaml:9:40: steps.4.expect: must be at least 100, not 20',
      'f.yaml:10:46: steps.5.expect.forwarded: must be true, false, or a cause: header, inconsistent-header, new-token, limited-use, unknown-entity, unknown-token, missing-header, always, plain-standby, write, rpc, primary',
      'f.yaml:10:62: steps.5.expect.served_by: unknown node "n3": the nodes are n0 and n1 (`topology.standbys` is 1)',
      'f.yaml:11:33: steps.6.expect: must not be empty: add a status, for example',
      'f.yaml:12:19: steps.7.wait_until: unknown value "apllied" (did you mean "applied"?)',
      'f.yaml:13:32: steps.8.token: must have 1 to 64 ASCII letters, digits, "-" or "_", and start with a letter or digit',
      'f.yaml:13:45: steps.8.save: invalid key "x y": must have 1 to 64 ASCII letters, digits, "-" or "_", and start with a letter or digit',
      'f.yaml:13:64: steps.8.body: must be a mapping, not a list',
    ])
  })

  test('`after` must not be longer than `within`', () => {
    const text = 'question: q\nsteps:\n  - { get: x, node: n1, expect: { after: 2s, within: 1s } }\n'
    expect(problemLines(text)).toEqual(['f.yaml:3:33: steps.0.expect: `after` must not be longer than `within`'])
  })

  test('a name must be saved before it is used', () => {
    const text = `question: q
steps:
  - { get: 'a/\${x}/$\${y}', node: n0, token: fresh, index: [i, j], body: { deep: [{ a: '\${z}' }] }, save: { fresh: auth.t }, expect: 200 }
  - { get: a, node: n0, token: frsh, save: { root: auth.t } }
  - { get: 'a/\${fresh}', node: n0, token: fresh }
`
    expect(problemLines(text)).toEqual([
      'f.yaml:3:12: steps.0.get: no earlier request saves "x"',
      'f.yaml:3:45: steps.0.token: no earlier request saves "fresh"',
      'f.yaml:3:59: steps.0.index: no earlier request saves "i"',
      'f.yaml:3:59: steps.0.index: no earlier request saves "j"',
      'f.yaml:3:73: steps.0.body: no earlier request saves "z"',
      'f.yaml:4:32: steps.1.token: no earlier request saves "frsh" (did you mean "fresh"?)',
      'f.yaml:4:46: steps.1.save: "root" is reserved: choose another name',
    ])
  })
})

describe('a name that is not saved', () => {
  test('is an error in queries and expected bodies too', () => {
    const text = `question: q
steps:
  - { get: a, node: n0, query: { v: '\${x}', w: [b, '\${y}'] }, expect: { status: 200, body: { a.b: ['\${z}'], c: '$\${d}', e: { exists: true } } } }
`
    expect(problemLines(text)).toEqual([
      'f.yaml:3:32: steps.0.query: no earlier request saves "x"',
      'f.yaml:3:32: steps.0.query: no earlier request saves "y"',
      'f.yaml:3:92: steps.0.expect.body: no earlier request saves "z"',
    ])
  })

  test('cannot come from another flow, and steps have no session', () => {
    const text = `question: q
duration: 1s
steps:
  - { get: 'a/\${session}', node: n0, save: { i: index }, expect: 200 }
clients:
  - { name: c, sessions: 1, arrival: once, flow: [{ get: 'a/\${session}', index: i }] }
`
    expect(problemLines(text)).toEqual([
      'f.yaml:4:12: steps.0.get: no earlier request saves "session"',
      'f.yaml:6:81: clients.0.flow.0.index: a step saves "i", but clients start before it: save it in `given.requests`',
    ])
  })

  test('is valid if `values` has it', () => {
    const text = `question: q
values: { x: a, i: b }
duration: 1s
steps:
  - { get: 'a/\${x}', node: n0, token: x, index: i, query: { x: '\${x}' }, expect: { body: { a: '\${x}' } } }
clients:
  - { name: c, sessions: 1, arrival: once, flow: [{ get: 'a/\${x}', token: x, index: [i], body: { x: '\${x}' } }] }
`
    expect(problemLines(text)).toEqual([])
  })
})

test('a file needs only steps or clients', () => {
  expect(problemLines('question: q')).toEqual(['f.yaml:1:1: nothing to run: add `steps` or `clients`'])
  expect(problemLines('steps: [{ wait: 1s }]')).toEqual([])
})

describe('invalid YAML', () => {
  test.each([
    ['', 'f.yaml:1:1: empty document'],
    ['# nothing', 'f.yaml:1:1: empty document'],
    ['[]', 'f.yaml:1:1: must be a mapping, not a list'],
    ['question: a\nquestion: b', 'f.yaml:2:1: duplicate key "question"'],
    ['question: *x', 'f.yaml:1:11: no anchor &x before this alias'],
    ['question: .nan', 'f.yaml:1:11: not a JSON value: put it in quotes'],
    ['? [a]\n: b', 'f.yaml:1:3: a key must be text'],
    ['__proto__: 1', 'f.yaml:1:1: the key "__proto__" is not allowed'],
    ['a: 1\n---\nb: 2', 'f.yaml:2:1: second document in one file: use a file for each'],
  ])('%j', (text, line) => {
    expect(problemLines(text)[0]).toBe(line)
  })
})

test('client presets and invariants are suggested', () => {
  const added = `duration: 1s
clients: [{ name: a, sessions: 1, arrival: once, mitigation: unconditional_forwrd, flow: [{ get: x }] }]
expect: { invariants: { except: [monotonic-read] } }
`
  expect(problemLines(`${LEAST}${added}`)).toEqual([
    'f.yaml:7:62: clients.0.mitigation: unknown value "unconditional_forwrd" (did you mean "unconditional-forward"?)',
    'f.yaml:8:34: expect.invariants.except.0: unknown value "monotonic-read" (did you mean "monotonic-reads"?)',
  ])
})

test('a trace that cannot be read says which file and why', () => {
  const added = 'lag: { dist: trace, file: a.csv, column: w_ms, changes_every: 1s }\n'
  const missing = problemLines(`${LEAST}${added}`, {
    traces: () => ({ error: 'no such file' }),
  })
  expect(missing).toEqual(['f.yaml:6:6: lag: a.csv: no such file'])
})

test('at most 50 problems are reported', () => {
  const keys = Array.from({ length: 200 }, (_, at) => `zzzz${at}: 1`).join('\n')
  expect(problemLines(`${LEAST}${keys}`)).toHaveLength(50)
})
