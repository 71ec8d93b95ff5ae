import { micros, type NodeId } from '@fourtwelve/protocol'
import { runJson, runJsonLine } from '@fourtwelve/report'
import { describe, expect, it } from 'vitest'
import { expecting, handMadeRun, HELD } from './hand-made-run.ts'

const REPRO = 'fourtwelve run a.yaml --seed 42'

describe('the JSON of a run', () => {
  it('has these fields, in this order', () => {
    expect(Object.keys(runJson(handMadeRun(), REPRO))).toEqual([
      'scenario',
      'question',
      'seed',
      'runtime',
      'fingerprint',
      'verdict',
      'findings',
      'unsupported',
      'steps',
      'invariants',
      'thresholds',
      'must_happen',
      'counters',
      'clients',
      'latency_ms',
      'job_time_ms',
      'lag',
      'write_outage_ms',
      'events',
      'repro',
    ])
  })

  it('has the request, the response, the node and the duration of a step', () => {
    expect(runJson(handMadeRun(), REPRO).steps[1]).toEqual({
      step: 2,
      at_ms: 0.7,
      action: 'GET secret/data/app',
      node: 'n1',
      status: 412,
      errors: ['required index state not present'],
      served_by: 'n1',
      applied: 16,
      required: 20,
      unsupported: null,
      forwarded: null,
      attempts: 1,
      marks: [],
      stale_reads: 0,
      took_ms: 0.05,
      note: null,
      verdict: 'pass',
      failures: [],
    })
  })

  it('has no response for a step without a request', () => {
    expect(runJson(handMadeRun(), REPRO).steps[2]).toMatchObject({
      node: null,
      status: null,
      attempts: null,
      took_ms: null,
    })
  })

  it('has counters, and times in milliseconds', () => {
    const json = runJson(handMadeRun(), REPRO)
    expect(json.counters).toMatchObject({ requests: 2, ok: 1, http_412: 1, failed_412: 1, forwarded: 0 })
    expect(json.latency_ms).toEqual({ min: 0.05, avg: 0.375, p50: 0.05, p90: 0.7, p99: 0.7, max: 0.7 })
  })

  it('has the value of a threshold in milliseconds or as a rate', () => {
    const scenario = expecting("{ thresholds: { latency: ['max<2500ms'], http_412: ['rate<0.6', 'count<2'] } }")
    expect(runJson(handMadeRun({ scenario }), REPRO).thresholds).toEqual([
      { text: 'latency max<2500ms', value: 0.7, holds: true },
      { text: 'http_412 rate<0.6', value: 0.5, holds: true },
      { text: 'http_412 count<2', value: 1, holds: true },
    ])
  })

  it('has a counterexample only for a violated invariant', () => {
    const node = 'n1' as NodeId
    const record = {
      kind: 'call',
      t: micros(5),
      id: 1,
      op: 1,
      attempt: 1,
      session: 's',
      node,
      method: 'GET',
      path: 'p',
      index: [],
      forward: '',
    } as const
    const token = { type: 'service', index: 2n ** 60n, epoch: 0, id: 'a' } as const
    const broken = {
      name: 'token-index-applied',
      verdict: 'violated',
      checked: 9,
      violations: 2,
      counterexample: { t: micros(1500), explanation: 'Told.', records: [{ ...record, token }] },
    } as const
    const json = JSON.parse(runJsonLine(handMadeRun({ invariants: [...HELD.slice(0, 1), broken] }), REPRO))
    expect(json.invariants[0]).toEqual({ name: 'wal-prefix', verdict: 'held', checked: 6 })
    expect(json.invariants[1].counterexample.at_ms).toBe(1.5)
    expect(json.invariants[1].counterexample.records[0].token.index).toBe('1152921504606846976')
    expect(json.verdict).toBe('fail')
  })

  it('has no fingerprint for a live run', () => {
    expect(runJson(handMadeRun({ runtime: 'live' }), REPRO)).toMatchObject({ runtime: 'live', fingerprint: null })
  })
})
