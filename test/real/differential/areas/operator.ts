/** What operators do besides mounts and policies: rate limits, moved mounts, keys, audit devices. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { DURATION, fields, oneOf, step, type Area } from './area.ts'

/** High enough that no request of the comparison is over it. */
const RATE = fc.oneof(
  { weight: 8, arbitrary: fc.constantFrom<JsonObject[string]>(1_000_000, '2000000', 1_500_000.5) },
  { weight: 1, arbitrary: fc.constantFrom<JsonObject[string]>(0, -1, 'x', null) },
)
const QUOTA = fields({
  path: fc.constantFrom('${run}-m', '${run}-m/', '${run}-none', 'auth/${run}-none', ''),
  interval: DURATION,
  block_interval: DURATION,
  role: fc.constant(''),
  inheritable: fc.boolean(),
})
const QUOTAS = fc.constantFrom('${run}-q', '${run}-r')
const SINGLETONS = ['sys/key-status', 'sys/rotate/config', 'sys/quotas/config', 'sys/audit']

const AUDIT: JsonObject = { type: 'file', options: { file_path: 'discard' } }

export const operator: Area = {
  name: 'operator',
  paths: {
    'sys/quotas': 'sys/quotas',
    'sys/remount': 'sys/remount',
    'sys/audit': 'sys/audit',
    'sys/config/auditing': 'sys/config/auditing',
  },
  bodies: {
    'rate-limit/:name': { rate: 1_000_000, path: '${run}-m' },
    'audit/:path*': AUDIT,
    'audit-hash/:path*': { input: 'x' },
  },
  parameters: { ':migration_id': ['none'], ':header': ['X-${run}'] },
  values: { options: [{ file_path: 'discard', hmac_accessor: 'false' }, {}], role: [''] },
  opening: [step('POST', 'sys/mounts/${run}-m', { type: 'kv' }), step('POST', '${run}-m/x', { color: 'blue' })],
  steps: oneOf(
    [
      6,
      fc
        .tuple(QUOTAS, RATE, QUOTA)
        .map(([name, rate, body]) =>
          step('POST', `sys/quotas/rate-limit/${name}`, { rate, path: '${run}-m', ...body }),
        ),
    ],
    [5, QUOTAS.map((name) => step('GET', `sys/quotas/rate-limit/${name}`))],
    [1, QUOTAS.map((name) => step('DELETE', `sys/quotas/rate-limit/${name}`))],
    [2, fc.constant(step('LIST', 'sys/quotas/rate-limit'))],
    [3, fc.constantFrom(...SINGLETONS).map((path) => step('GET', path))],
    [4, fc.constantFrom('${run}-m/x', '${run}-n/x').map((path) => step('GET', path))],
    [
      1,
      fc
        .constantFrom<JsonObject>(
          {},
          { from: '${run}-none', to: '${run}-n' },
          { from: '${run}-m', to: 'sys/x' },
          { from: 'auth/token', to: 'auth/${run}-t' },
        )
        .map((body) => step('POST', 'sys/remount', body)),
    ],
    [2, fc.constant(step('POST', 'sys/audit/${run}-x', AUDIT))],
    [1, fc.constant(step('POST', 'sys/config/auditing/request-headers/X-${run}', { hmac: true }))],
    [1, fc.constant(step('DELETE', 'sys/audit/${run}-a'))],
  ),
}
