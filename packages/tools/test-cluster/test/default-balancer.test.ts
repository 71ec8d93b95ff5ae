import { parseServeConfig } from '@fourtwelve/scenario'
import { chooseDefaultBalancer } from '@fourtwelve/test-cluster/preflight'
import { expect, test } from 'vitest'

const chooseMode = (text: string) => chooseDefaultBalancer(parseServeConfig(text, { file: 'c.yaml' }).cluster)?.mode

test.each([
  '1ms',
  'raft',
  '{ dist: uniform, min: 0s, max: 1s }',
  '{ dist: normal, mean: 0s, stddev: 1s }',
  '{ dist: lognormal, median: 1s, sigma: 1 }',
  '{ dist: exponential, mean: 1s }',
  '{ default: 0s, links: { n0->n2: 1s } }',
  '{ default: 0s, spikes: { every: 10s, add: 1s, for: 1s } }',
])('the lag %s gets the worst-case load balancer', (lag) => {
  expect(chooseMode(`lag: ${lag}`)).toBe('worst-case')
})

test.each(['{}', 'clusters: 2', 'lag: 0s', '{ lag: 0s, clusters: 2 }', 'lag: { dist: exponential, mean: 0s }'])(
  '%s gets no load balancer',
  (text) => expect(chooseMode(text)).toBeUndefined(),
)
