/** `bench FILE`. The standbys lag by a minute, so that no count depends on the speed of the machine. */

import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runOn } from './run/files.ts'

const TOKENS = `name: a <b> & c
lag: { default: 0s, links: { n0->n1: 0s } }
duration: 1s
server: { replication: { best_effort_wal_wait_duration: 100ms } }
clients:
  - name: app
    arrival: { rate: 4/s }
    flow:
      - { post: auth/token/create, node: n0, body: { policies: [default] }, save: { tok: auth.client_token } }
      - { get: auth/token/lookup-self, node: n1, token: tok }
      - { get: auth/token/lookup-self, node: n1, token: tok }
`

const STALE = `name: a <b> & c
lag: 1m
duration: 1s
given: { secrets: { secret/data/a: { v: old } } }
clients:
  - name: app
    arrival: { rate: 4/s }
    flow: [{ put: secret/data/a, node: n0, body: { data: { v: new } } }, { get: secret/data/a, node: n1 }]
`

test('the flags replace the values of the file, also those of its links, and each row counts its own jobs', async () => {
  const rows = ['--mitigation', 'none,new-token-forwarding', '--mitigation', 'batch,none']
  const { out, err } = await runOn(
    TOKENS,
    'bench',
    '--lags',
    '1m',
    '--standbys',
    '2',
    '--rate',
    '6/s',
    ...rows,
    '--json',
  )
  const common = { table: 'jobs', lag_ms: 60_000, standbys: 2, jobs: 6, stale_share: 0 }
  expect(JSON.parse(out).rows).toMatchObject([
    { ...common, mitigation: 'none', failed_share: 1, http_412_per_job: 2, job_time_ms: { p50: null, p99: null } },
    { ...common, mitigation: 'new-token-forwarding', failed_share: 0, http_412_per_job: 0, forwarded_share: 1 },
    { ...common, mitigation: 'batch', failed_share: 0, forwarded_share: 0, job_time_ms: { p50: expect.any(Number) } },
  ])
  expect(err).toMatch(/^Measuring 3 rows takes about \d+s/)
})

test('the table and the chart show stale jobs, and a default row that does not apply is named', async () => {
  const { out, files } = await runOn(STALE, 'bench', '--out', 'o')
  expect(out).toMatch(/^mitigation +p50 +p99 +failed +stale +412s\/job +forwarded$/m)
  expect(out).toMatch(/^none .* 0% +100% +0\.00 +0%$/m)
  expect(out).toContain('warning: batch does not apply: ')
  expect(files.get(join('o', 'jobs.svg'))).toMatch(/The jobs of a &lt;b&gt; &amp; c[^]*100% stale/)
})

test('beside CSV, standard error names what is left out or not valid', async () => {
  const flags = ['--mitigation', 'none,batch', '--rate', '10000', '--set', 'duration=1ms', '--jobs', '3', '--strict']
  const { code, out, err } = await runOn(
    STALE.replace('put: secret/data/a', 'put: sys/mounts/pki').replace('data: { v: new }', 'type: pki'),
    'bench',
    ...flags,
    '--csv',
  )
  expect([code, out]).toEqual([
    2,
    expect.stringMatching(/^table,mitigation,.*\r\njobs,none,1m,60000,1,10,.*,false,false,.*\r\n$/),
  ])
  expect(err).toMatch(/--jobs has no effect[^]*batch does not apply[^]*needs pki/)
})

test.each([
  ['steps: [{ wait: 1s }]', [], 'has no `clients`'],
  [`${STALE}runtime: simulation`, [], 'runtime: simulation'],
  [STALE, ['--mitigation', 'batch'], 'batch does not apply'],
  [STALE, ['--mitigation', 'go,bach'], 'bach'],
  [STALE, ['--json', '--csv'], 'cannot be used with'],
])('bad input %# is refused before anything is measured', async (text, flags, message) => {
  const { code, err } = await runOn(text, 'bench', ...flags)
  expect([code, err, err.includes('stage')]).toEqual([4, expect.stringContaining(message), false])
})
