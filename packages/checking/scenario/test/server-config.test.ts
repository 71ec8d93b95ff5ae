import { createHistoryChecker } from '@fourtwelve/checker'
import { SWITCHES, type JsonObject, type Switches } from '@fourtwelve/protocol'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import { simulateText, type SimulatedText } from './simulate-text.ts'

/** Any combination of switches. */
const switches: fc.Arbitrary<JsonObject> = fc.record(
  Object.fromEntries(Object.entries(SWITCHES).map(([name, { values }]) => [name, fc.constantFrom<string>(...values)])),
)

const PLAIN = 'question: q\nseed: 1\nsteps: [{ get: sys/health, node: n0, expect: 200 }]\n'
/** The id of a cluster depends only on the seed. */
const cluster = simulateText(PLAIN).runs[0]?.cluster ?? ''
const headerValue = (id: string, local: number): string =>
  Buffer.from(`v1:${id}:${local}:0:${'ab'.repeat(32)}`).toString('base64')

/** Forged X-Vault-Index values and tokens. */
const VALUES: Readonly<Record<string, string>> = {
  badMac: headerValue(cluster, 1),
  badMacAhead: headerValue(cluster, 100_000),
  foreign: headerValue('c0ffee00-0000-4000-8000-000000000000', 1),
  nonsense: 'nonsense',
  notIssued: 'hvs.CAESIDWpVVRb3RBN0Srl4IZtMjXURJYfTJPtsX31i2RxiKyBGh4KHGh2cy5BQkNERUZHSElKS0xNTk9QUVJTVFVWV1g',
}
const VALUE_NAMES = ['badMac', 'badMacAhead', 'foreign', 'nonsense']
const SAVED = ['0', '1', '2']

const node = fc.constantFrom('n0', 'n1', 'n2')
const link = fc.constantFrom('n0->n1', 'n0->n2')
const slot = fc.constantFrom(...SAVED)
const index = fc.array(fc.constantFrom(...SAVED.map((at) => `i${at}`), ...VALUE_NAMES), { maxLength: 3 })
const token = fc.constantFrom('root', ...SAVED.map((at) => `t${at}`), 'notIssued')

const step: fc.Arbitrary<JsonObject> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ node, at: slot, uses: fc.constantFrom(0, 0, 2) }).map(({ node: to, at, uses }) => ({
    post: 'auth/token/create', node: to, body: { policies: ['default', 'root'], num_uses: uses }, save: { [`t${at}`]: 'auth.client_token', [`i${at}`]: 'index' },
  })) },
  { weight: 3, arbitrary: fc.record({ node, at: slot, token }).map(({ node: to, at, token: by }) => ({
    put: 'secret/data/a', node: to, token: by, body: { data: { at } }, save: { [`i${at}`]: 'index' },
  })) },
  { weight: 6, arbitrary: fc.record({ get: fc.constantFrom('auth/token/lookup-self', 'secret/data/a'), node, token, index }) },
  { weight: 1, arbitrary: fc.record({ get: fc.constant('secret/data/a'), node, token, index, inconsistent: fc.constant('forward-active-node') }) },
  { weight: 1, arbitrary: fc.record({ get: fc.constant('secret/data/a'), node, token, forward: fc.constant(true) }) },
  { weight: 5, arbitrary: fc.record({ word: fc.constantFrom('lookup', 'renew', 'revoke', 'revoke-orphan'), node, token, at: slot, index }).map(({ word, at, ...rest }) => ({
    post: `auth/token/${word}`, body: { token: `\${t${at}}` }, ...rest,
  })) },
  { weight: 1, arbitrary: fc.record({ post: fc.constant('auth/token/renew-self'), node, token, index }) },
  { weight: 2, arbitrary: fc.constantFrom({ wait: '1ms' }, { wait: '50ms' }, { wait: '400ms' }) },
  { weight: 1, arbitrary: link.map((hold) => ({ hold })) },
  { weight: 1, arbitrary: link.map((release) => ({ release })) },
  { weight: 1, arbitrary: fc.constantFrom({ step_down: 'active' }, { kill: 'random', for: '1s' }, { pause: 'random', for: '2s' }, { cut: 'random', for: '2s' }) },
  { weight: 1, arbitrary: fc.constant({ wait_until: 'active' }) },
) // prettier-ignore

/** Saves all names for the random steps. */
const FIRST_STEPS: readonly JsonObject[] = [
  ...SAVED.map((at) => ({
    post: 'auth/token/create',
    node: 'n0',
    body: { policies: ['default'] },
    save: { [`t${at}`]: 'auth.client_token' },
  })),
  ...SAVED.map((at) => ({ put: 'secret/data/a', node: 'n0', body: { data: { at } }, save: { [`i${at}`]: 'index' } })),
]

const script = fc.array(step, { minLength: 5, maxLength: 40 })

const replication = fc.record({
  allow_forwarding_via_header: fc.boolean(),
  allow_forwarding_via_token: fc.constantFrom('', 'new_token'),
})

const result = (server: JsonObject, steps: readonly JsonObject[]): SimulatedText =>
  simulateText(
    JSON.stringify({
      question: 'q',
      seed: 1,
      topology: { standbys: 2 },
      lag: { default: '100ms', links: { 'n0->n2': '300ms' } },
      // Held links are released first.
      cooldown: '5s',
      server: { election_timeout: '500ms', ...server },
      values: VALUES,
      steps: [...FIRST_STEPS, ...steps],
      expect: { must_happen: ['requests >= 1'] },
    }),
  )

describe('servers with any configuration', () => {
  test('violate no invariant', () => {
    const checks = new Map<string, number>()
    fc.assert(
      fc.property(switches, replication, script, (turned, stanza, steps) => {
        const { invariants } = result({ switches: turned, replication: stanza }, steps)
        for (const { name, checked, counterexample } of invariants) {
          expect(counterexample?.explanation).toBeUndefined()
          checks.set(name, (checks.get(name) ?? 0) + checked)
        }
      }),
      { numRuns: leaveRunsToCi(30) },
    )
    // A few seconds of random steps have no expired token, no DR promotion, and no lease of a secret.
    const busy = ['wal-prefix', 'token-index-applied', 'header-index-applied', '412-justified', 'no-lost-writes', 'one-leader-per-term', 'committed-log-immutable', 'applied-index-monotonic', 'convergence'] // prettier-ignore
    for (const name of busy)
      expect([name, checks.get(name) ?? 0]).toEqual([name, expect.toSatisfy((checked: number) => checked > 0)])
  })

  test.each<[Partial<Switches>, Partial<Switches>, JsonObject, string]>([
    [
      { multiple_indexes: 'any' },
      { multiple_indexes: 'all' },
      { get: 'secret/data/a', node: 'n1', index: ['i0', 'i1'], expect: 200 },
      'header-index-applied',
    ],
    [
      { storage: 'consul', consul_index_check: 'on' },
      { storage: 'consul', consul_index_check: 'off' },
      { get: 'auth/token/lookup-self', node: 'n1', token: 't1', expect: 412 },
      '412-justified',
    ],
    [
      { edition: 'enterprise' },
      { edition: 'community' },
      { get: 'auth/token/lookup-self', node: 'n1', token: 't1', expect: 412 },
      '412-justified',
    ],
    [
      { multiple_indexes: 'all' },
      { multiple_indexes: 'any' },
      { get: 'secret/data/a', node: 'n1', index: ['i0', 'i1'], expect: 412 },
      '412-justified',
    ],
    [
      { invalid_index: '412' },
      { invalid_index: 'ignore' },
      { get: 'secret/data/a', node: 'n1', index: ['i0', 'foreign'], expect: 412 },
      '412-justified',
    ],
  ])('are checked with their own switches: %j allows what %j does not', (own, others, last, invariant) => {
    const { history, invariants, run } = result({ switches: own }, [
      { put: 'secret/data/a', node: 'n0', body: { data: {} }, save: { i0: 'index' } },
      { wait: '200ms' },
      { put: 'secret/data/a', node: 'n0', body: { data: {} }, save: { i1: 'index' } },
      { post: 'auth/token/create', node: 'n0', body: { policies: ['default'] }, save: { t1: 'auth.client_token' } },
      last,
    ])
    expect(run.steps.flatMap(({ failures }) => failures)).toEqual([])
    expect(invariants.filter(({ verdict }) => verdict === 'violated')).toEqual([])
    const checks = createHistoryChecker()
    for (const record of history) {
      checks.observe(record.kind === 'run' ? { ...record, switches: { ...record.switches, ...others } } : record)
    }
    expect(checks.verdicts().flatMap(({ name, verdict }) => (verdict === 'violated' ? [name] : []))).toContain(
      invariant,
    )
  })
})
