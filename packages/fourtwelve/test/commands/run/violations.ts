/** For each check that a scenario can state, an input that violates it whatever the timing is. */

export interface Violation {
  readonly title: string
  /** `kind` is the key in the schema, or the kind of the metric with the aggregate. */
  readonly kind: string
  /** A run that does not make the check must print this name. */
  readonly name: string
  /** `condition` is the text of the threshold or the must-happen condition that the run must miss. */
  readonly condition?: string
  readonly step?: object
  readonly client?: object | object[]
  readonly expect?: { thresholds?: object; [key: string]: unknown }
}

const READ = { node: 'n0', get: 'secret/data/app' }
const MISSING = { node: 'n0', get: 'secret/data/missing' }
const WRITE = { node: 'n0', put: 'secret/data/other', body: { data: { v: 1 } } }
const CREATE = { node: 'n0', post: 'auth/token/create', body: { policies: ['default'] } }

const REQUESTS: readonly (readonly [request: object, expect: object])[] = [
  [READ, { status: 404 }],
  [READ, { status: 0 }],
  [MISSING, { error: 'permission denied' }],
  [READ, { warning: 'deprecated' }],
  [READ, { body: { 'data.data.color': 'red' } }],
  [READ, { body: { 'data.data.size': { exists: true } } }],
  [READ, { body: { 'data.data.color': { exists: false } } }],
  [MISSING, { body: { 'data.data.color': { exists: false } } }],
  [MISSING, { body: { 'data.data.color': null } }],
  // The alias of a token is that short, but a token is not.
  [CREATE, { matches: { 'auth.client_token': '^.{1,32}$' } }],
  [READ, { served_by: 'n1' }],
  [READ, { forwarded: true }],
  [READ, { after: '1h' }],
  [WRITE, { within: '1us' }],
]

const createClient = (name: string, request: object) => ({ name, arrival: 'once', flow: [request] })

export const OF_RESPONSES: readonly Violation[] = REQUESTS.flatMap(([request, expect], at) => {
  const [kind = ''] = Object.keys(expect)
  const [title, metric] = [`${JSON.stringify(expect)} of ${Object.values(request)[1]}`, `failed_jobs{client:c${at}}`]
  return [
    { title: `${title} in a step`, kind, name: kind, step: { ...request, expect } },
    {
      title: `${title} in a job`,
      kind,
      name: kind,
      condition: `${metric} count==0`,
      client: createClient(`c${at}`, { ...request, expect }),
      expect: { thresholds: { [metric]: ['count==0'] } },
    },
  ]
})

function limit(kind: string, metric: string, condition: string, client: object = {}): Violation {
  const name = `t-${kind}-${metric}-${condition}`.replaceAll(/\W+/g, '-')
  const reference = kind === 'outage max' ? metric : `${metric}{client:${name}}`
  const text = `${reference} ${condition}`
  return {
    title: `${metric} ${condition}`,
    kind,
    name: text,
    condition: text,
    client: { ...createClient(name, WRITE), ...client },
    expect: { thresholds: { [reference]: [condition] } },
  }
}

const FAILING = { flow: [MISSING] }

export const OF_THRESHOLDS: readonly Violation[] = [
  limit('counter count', 'jobs', 'count==0'),
  limit('rate count', 'http_404', 'count==0', FAILING),
  limit('rate count', 'forwarded', 'count==0', { flow: [{ ...WRITE, node: 'n1' }] }),
  limit('rate rate', 'failed_jobs', 'rate<0.05', FAILING),
  limit('rate rate', 'failed_jobs', 'rate<5%', FAILING),
  limit('latency avg', 'latency', 'avg<1us'),
  limit('latency min', 'latency', 'min<1us'),
  limit('latency med', 'latency', 'med<1us'),
  limit('latency max', 'latency', 'max<1us'),
  limit('latency percentile', 'job_time', 'p(95)<1us'),
  limit('outage max', 'write_outage', 'max>1h'),
]

const SUCCEEDING = { ...READ, expect: 200 }

/** These inputs change what else a file checks, so they cannot share a file with the others. */
export const OF_RUNS: readonly Violation[] = [
  {
    title: 'a must-happen condition',
    kind: 'must_happen',
    name: 'http_412 >= 1',
    step: SUCCEEDING,
    expect: { must_happen: ['http_412 >= 1'] },
  },
  {
    title: 'a threshold on the jobs of a file that has only steps',
    kind: 'thresholds',
    name: 'wrong_jobs count==0',
    step: SUCCEEDING,
    expect: { thresholds: { wrong_jobs: ['count==0'] } },
  },
  {
    title: 'a threshold of a client that runs no job',
    kind: 'thresholds',
    name: 'wrong_jobs{client:reader} count==0',
    client: [
      createClient('writer', { ...WRITE, body: { color: 'red' }, hand_over: 'key' }),
      { name: 'reader', arrival: { per_hand_over: 1 }, flow: [{ ...MISSING, after: 'key' }] },
    ],
    expect: { thresholds: { 'wrong_jobs{client:reader}': ['count==0'], 'failed_jobs{client:writer}': ['rate<=1'] } },
  },
  {
    title: 'a limit on outages without a write',
    kind: 'thresholds',
    name: 'write_outage max<1s',
    step: SUCCEEDING,
    expect: { thresholds: { write_outage: ['max<1s'] } },
  },
  {
    title: 'a live threshold',
    kind: 'live',
    name: 'ok count==0',
    step: SUCCEEDING,
    expect: { live: { thresholds: { ok: ['count==0'] } } },
  },
  {
    title: 'a threshold that a live one replaces',
    kind: 'live',
    name: 'ok count==0',
    step: SUCCEEDING,
    expect: { thresholds: { ok: ['count==0'] }, live: { thresholds: { ok: ['count==1'] } } },
  },
  // No input makes a correct cluster violate an invariant. The tests of the mutants show that each one can fail.
  {
    title: 'an invariant with an exception',
    kind: 'invariants',
    name: 'read-your-writes',
    step: SUCCEEDING,
    expect: { invariants: { except: ['read-your-writes'] } },
  },
]

/** The key of this input would hide the violated check of its step, so every command must refuse it. */
export const HIDDEN: Violation = {
  title: 'a status beside only_invariants',
  kind: 'only_invariants',
  name: 'only_invariants',
  step: { ...MISSING, expect: 200 },
  expect: { only_invariants: true },
}

/** These checks hold. They show that the files of the other inputs could pass. */
export const SATISFIED: readonly Partial<Violation>[] = [
  { step: { ...CREATE, expect: { matches: { 'auth.client_token': '^hvs\\.\\S{90,}$' } } } },
  { step: { ...MISSING, expect: { status: 404, body: { 'data.data.color': { exists: false } } } } },
  limit('rate rate', 'failed_jobs', 'rate<5%'),
]

export function writeScenario(violations: readonly Partial<Violation>[]): string {
  const [steps, clients] = [
    violations.flatMap(({ step }) => step ?? []),
    violations.flatMap(({ client }) => client ?? []),
  ]
  const thresholds = Object.assign({}, ...violations.map(({ expect }) => expect?.thresholds))
  return JSON.stringify({
    lag: '0s',
    topology: { standbys: 1 },
    given: { secrets: { 'secret/data/app': { color: 'blue' } } },
    ...(steps.length === 0 ? {} : { steps }),
    ...(clients.length === 0 ? {} : { clients, duration: '100ms' }),
    expect: { ...violations[0]?.expect, thresholds },
  })
}
