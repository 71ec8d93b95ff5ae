/** Each row has a name, a parsed workload and its limit. */

import {
  ACTIVE_ONLY,
  client,
  CUT,
  faultStep,
  HOLD,
  KILL,
  LOGIN,
  logInAs,
  LOOP,
  MS,
  ofClients,
  ofJob,
  ON_N2,
  ONCE,
  OPENBAO,
  perSecond,
  READ,
  READ_OTHER,
  READ_VERSION,
  reader,
  RENEW,
  repeated,
  requestStep,
  S,
  STICKY,
  timed,
  WAITING_READ,
  waitStep,
  withSituation,
  withStandbys,
  workload,
  WRITE,
  writer,
} from '../rules/small-inputs.ts'

const BRIEF_LOGIN = logInAs('brief')
const OWN_READ = { ...READ, token: RENEW.token }
const DELETE = { ...READ, method: 'DELETE' }
const OTHER_WRITER = writer([WRITE])

const PROXY = { mitigation: 'proxy-retry' }
const GO = { mitigation: 'go' }
const UNDO = [WRITE, { ...DELETE, pause: 100 * MS }]
const UNDOING = writer(UNDO)
const BRIEF_FLOW = [BRIEF_LOGIN, { ...OWN_READ, pause: 100 * MS }]
const OF_SESSION = { path: 'secret/data/${session}' }

const FEW_JOBS = [
  ['independent sticky jobs', ofJob([LOGIN, WRITE, READ], STICKY), '2s timing'],
  ['a read between a write and its read', ofJob([LOGIN, WRITE, READ_OTHER, READ]), '20ms timing'],
  ['a job on a named node', ofJob([WRITE, READ], ON_N2), '2s timing'],
  ['a named node behind an active-only balancer', ofJob([WRITE, { ...READ, node: 'n2' }], ACTIVE_ONLY), '10ms timing'],
  ['a cluster without standbys', ofJob([WRITE, READ], {}, withStandbys(0)), 'any'],
  [
    'a connection that stays after a step-down',
    ofJob([WRITE, READ], ACTIVE_ONLY, withSituation({ platform: 'kubernetes' })),
    '2s step-down',
  ],
  ['a shared OpenBao client', ofJob([WRITE, READ], { mitigation: 'bao-strong-shared' }, OPENBAO), '10ms timing'],
  ['a reader that starts ahead', ofClients(writer(), reader([LOGIN, WAITING_READ], [S, 2 * S])), '10ms timing'],
  [
    'data that is prepared for a session',
    ofClients(client([{ ...READ, ...OF_SESSION }], { name: 'db', sessions: 1 }), writer([{ ...WRITE, ...OF_SESSION }])),
    'any',
  ],
  ['only a first login', ofJob([logInAs('new')], STICKY), 'any'],
  ['a first login behind a Proxy', ofJob([logInAs('new')], { ...STICKY, ...PROXY }), '45s shared-data'],
  ['the retries of hvac', ofJob([LOGIN, OWN_READ], { mitigation: 'hvac-retry' }), '600ms timing'],
  ['the retries of Ruby', ofJob([LOGIN, OWN_READ], { mitigation: 'vault-ruby-retry' }), '100ms timing'],
  ['20 retries of Ruby', ofJob([LOGIN, OWN_READ], { mitigation: 'vault-ruby-retry-20' }), '15s timing'],
  [
    'Go with a max_wait of 1.2 s',
    ofJob([LOGIN, OWN_READ], { ...GO, retry: { max: null, min: null, maxWait: 1200 * MS } }),
    '2s timing',
  ],
  [
    'Go with a max_wait of 0.1 s',
    ofJob([LOGIN, OWN_READ], { ...GO, retry: { max: null, min: null, maxWait: 100 * MS } }),
    '200ms timing',
  ],
  ['a brief token', ofJob(BRIEF_FLOW), '100ms timing'],
  ['a brief token with retries', ofJob(BRIEF_FLOW, GO), '3s timing'],
  ['a brief token on one node', ofJob(BRIEF_FLOW, STICKY), '2s timing'],
  ['a brief token in a loop', ofJob(BRIEF_FLOW, LOOP), '100ms timing'],
  ['a brief token on a named node', ofJob([BRIEF_LOGIN, WRITE, OWN_READ, { ...READ, node: 'n1' }]), '10ms timing'],
  ['a brief renewal through a Proxy', ofJob([BRIEF_LOGIN, RENEW], PROXY), 'unknown expiry'],
  ['a brief renewal through an Agent', ofJob([BRIEF_LOGIN, RENEW], { mitigation: 'agent-retry' }), '20s timing'],
  ['a long renewal through a Proxy', ofJob([LOGIN, { ...BRIEF_LOGIN, save: [] }, RENEW], PROXY), '45s timing'],
  ['a write that is undone', ofClients(client([READ, READ_OTHER]), UNDOING), '0s shared-data'],
  [
    'a write that is undone, on the active node',
    ofClients(client([READ], ACTIVE_ONLY), writer(UNDO, ACTIVE_ONLY)),
    'any',
  ],
  ['two writes beside a reader of any value', ofClients(client(), writer([WRITE, WRITE])), 'any'],
]

const USE_VERSION = { ...READ, query: { version: '${version}' }, pause: 100 * MS }
const CHECK_AND_SET = { ...WRITE, body: { ...WRITE.body, options: { cas: '${version}' } } }
const RARE = perSecond(0.1)
const besideWriter = (ofWriter, ofReader) =>
  ofClients(client([READ_VERSION, USE_VERSION], ofReader), writer([WRITE], { ...RARE, ...ofWriter }))
const readAndWrite = (rest) => ofJob([READ_VERSION, USE_VERSION, WRITE], { ...RARE, ...rest })
const afterSteps = (...steps) =>
  ofJob([{ ...READ_VERSION, pause: 500 * MS }, USE_VERSION], {}, { steps: [...steps, requestStep(WRITE)] })
const give = (handOver) => ({ ...WRITE, path: `secret/data/${handOver}`, handOver })
const take = (after) => ({ ...READ_OTHER, after })
const besideReaders = (...flows) =>
  ofClients(
    client([{ ...READ_VERSION, pause: S }, CHECK_AND_SET], { flowsMax: 1 }),
    writer([give('a')]),
    ...flows.map((flow, at) => ({ ...reader(flow), name: `other-${at}` })),
  )
const REMEMBERS = { mitigation: 'read-your-writes' }

const VERSIONS = [
  ['a writer that runs once', besideWriter(ONCE), '100ms shared-data'],
  ['a single write beside a loop', besideWriter({ flowsMax: 1 }, LOOP), 'unknown shared-data'],
  ['two clients that run once', besideWriter(ONCE, { flowsMax: 1 }), 'any'],
  ["another client's loop", besideWriter(LOOP), '100ms shared-data'],
  ['a sticky job', besideWriter({}, STICKY), '20s write-peak'],
  ['a sticky job with an index', besideWriter({}, { ...STICKY, ...REMEMBERS }), 'unknown shared-data'],
  ['a job on the active node', besideWriter({}, { ...ACTIVE_ONLY, ...REMEMBERS }), 'any'],
  ['a step after the last job', afterSteps(waitStep(11 * S)), 'any'],
  ['a step before the first read', afterSteps(), '600ms shared-data'],
  ['a step between the two', afterSteps(waitStep(10 * S)), '100ms shared-data'],
  ['a repeated step', afterSteps(waitStep(S), requestStep(WRITE)), '100ms shared-data'],
  ['one loop', readAndWrite(LOOP), '1s shared-data'],
  ['two sessions of a loop', readAndWrite({ ...LOOP, sessions: 2 }), '100ms shared-data'],
  ['random arrivals', readAndWrite(), '100ms shared-data'],
  ['even arrivals', readAndWrite(perSecond(1, 'constant-rate')), 'unknown shared-data'],
  ['one session', readAndWrite({ sessions: 1 }), '100ms shared-data'],
  ['a Proxy', readAndWrite(PROXY), '100ms shared-data'],
  ['a write after a wait', besideReaders([take('a'), WRITE]), '0s shared-data'],
  ['a write before a wait', besideReaders([WRITE, take('a')]), '0s shared-data'],
  ['a write after two hand-overs', besideReaders([give('b'), take('a')], [take('b'), WRITE]), '0s shared-data'],
].map(([name, ...rest]) => [`a saved version, with ${name}`, ...rest])

const job = (flow, rest) => client(flow, { mitigation: 'read-your-writes', ...rest })
const onOpenBao = (...clients) =>
  workload({
    clients: clients.map((one) => (one.mitigation === 'read-your-writes' ? { ...one, mitigation: 'bao-retry' } : one)),
    ...OPENBAO,
  })
const beside = (flow, rest) => onOpenBao(job(flow, rest), OTHER_WRITER)
const alone = (rest) => ofClients(job([LOGIN, { ...READ, pause: S }], rest))
const TAKES = { arrival: reader().arrival }
const withSteps = (...steps) => ({ ...onOpenBao(job([READ, READ])), steps })
const even = (count, burst) => ({ arrival: { kind: 'constant-rate', count, per: S, burst }, sessions: 2 })

const INDEXES = [
  ['comes with a read from OpenBao', beside([READ, READ]), '2s shared-data'],
  ['comes with a read after a hand-over', onOpenBao(job([WAITING_READ, READ], TAKES), writer()), '10ms timing'],
  ['does not come with a read from Vault', ofClients(job([READ, READ]), OTHER_WRITER), 'any'],
  ["goes to a loop's next job", beside([READ], LOOP), '3s shared-data'],
  ['does not go to a new session', beside([READ]), 'any'],
  ['is forgotten by other clients', beside([READ, READ], { mitigation: 'go' }), 'any'],
  ['is known to the node of a sticky job', beside([READ, READ], STICKY), 'any'],
  ['is known to the active node', beside([READ, READ], { ...ACTIVE_ONLY, sessions: 2 }), 'any'],
  ['goes to a named node', beside([READ, READ, { ...READ, node: 'n2' }], ACTIVE_ONLY), '2s shared-data'],
  ['does not exist if jobs only read', onOpenBao(job([READ, READ])), 'any'],
  ['does not exist for batch logins', onOpenBao(job([logInAs('batch'), READ])), '2s first-login'],
  ['does not exist for a single loop', onOpenBao(job([WRITE, READ], LOOP)), '2s timing'],
  ['comes from a step', withSteps(requestStep(WRITE)), '2s shared-data'],
  [
    'does not come from a step that writes nothing',
    withSteps(requestStep({ ...WRITE, token: { kind: 'none' } })),
    'any',
  ],
  ['does not come from a step after the last job', withSteps(waitStep(11 * S), requestStep(WRITE)), 'any'],
  [
    'does not come from the only hand-over',
    onOpenBao(job([WAITING_READ, READ], TAKES), writer(undefined, ONCE)),
    '10ms timing',
  ],
  ['comes through the one node of a Proxy', alone({ ...PROXY, ...ON_N2 }), '45s timing'],
  ['comes from a job in the same session', alone({ sessions: 2 }), '3s shared-data'],
  ['comes from a read in the same session', beside([READ], { sessions: 2 }), '2s shared-data'],
  ['comes through the node of a sticky session', alone({ sessions: 2, ...STICKY }), '5s timing'],
  ['comes through any node behind a Proxy', alone({ ...PROXY, ...STICKY }), '45s timing'],
  ['comes from another loop behind a Proxy', alone({ ...PROXY, ...LOOP, sessions: 2 }), '45s timing'],
  ['does not come from a loop with another session', alone({ ...LOOP, sessions: 2 }), '4s timing'],
  ['does not come from a new session', alone({}), '4s timing'],
  ['does not come from a client with one job', alone({ ...PROXY, flowsMax: 1 }), '45s timing'],
  ['does not come from jobs that a constant rate keeps apart', alone(even(1)), 'unknown shared-data'],
  ['comes from jobs that overlap at a constant rate', alone(even(3)), '3s shared-data'],
  ['comes from a burst', alone(even(1, 3)), 'unknown shared-data'],
].map(([name, ...rest]) => [`an index that ${name}`, ...rest])

const during = (fault, rest) => ofJob([WRITE, { ...READ, pause: 2 * S }], rest, { faults: [fault] })
const repeat = (fault) => ({ ...repeated(fault, 3 * S), from: 0, until: null, every: 5 * S })

const OUTAGES = [
  ['a cut of another node', during(timed(CUT, 2 * S, 4 * S), ON_N2), '4s timing'],
  ['a cut beside jobs on the active node', during(timed(CUT, 2 * S, 4 * S), ACTIVE_ONLY), 'any'],
  ['a cut without an end', during(timed(CUT, S, null)), '0s outage'],
  ['a cut after the duration', during(timed(CUT, 12 * S)), '2s timing'],
  ['a cut in the steps', { ...during(timed(HOLD)), steps: [waitStep(S), faultStep(CUT), waitStep(S)] }, '0s outage'],
  ['a fault that only delays', during(timed(HOLD)), '2s timing'],
  ['repeated kills', during(repeat(KILL)), '0s outage'],
  ['repeated kills of any node', during(repeat({ ...KILL, node: 'random' })), '0s outage'],
  ['repeated cuts', during(repeat(CUT)), '0s outage'],
  ['repeated cuts of any link', during(repeat({ ...CUT, link: { from: 'random', to: 'n1' } })), '0s outage'],
]

export const WORKLOADS = [FEW_JOBS, VERSIONS, INDEXES, OUTAGES].flat()
