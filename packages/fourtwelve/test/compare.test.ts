/** `compare`, with few mitigations and jobs. */

import type { ComparisonJson } from '@fourtwelve/report'
import { describe, expect, it } from 'vitest'
import { command, type Ended } from './memory-io.ts'

const compare = (...argv: readonly string[]): Promise<Ended> =>
  command(['compare', '--jobs', '1', ...argv], { env: { COLUMNS: '80' } })
const json = ({ code, out, err }: Ended): ComparisonJson => {
  expect({ code, err }).toEqual({ code: 0, err: expect.stringMatching(/^comparing .+\n$/) })
  return JSON.parse(out) as ComparisonJson
}

const WORKLOAD = `
topology: { standbys: 1 }
lag: 1s
duration: 5s
given:
  policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' }
  users: { ci: { password: pw, token_policies: [app] } }
  secrets: { secret/data/app: { color: blue } }
clients:
  - name: ci
    arrival: { rate: 20/s }
    flow:
      - { post: auth/userpass/login/ci, node: n0, token: none, body: { password: pw }, save: { tok: auth.client_token } }
      - { get: secret/data/app, node: n1, token: tok }
`

describe('compare', () => {
  it('ranks mitigations of the usual job, and recommends one', async () => {
    const result = json(await compare('--only', 'none,go,batch+fast-read-your-writes', '--lag', '2500ms', '--json'))
    expect(result).toMatchObject({ workload: 'job', lag: '2.5s', standbys: 2, jobs_per_second: 8, seed: 1 })
    expect(result.rows.map(({ mitigation }) => mitigation)).toEqual(['batch+fast-read-your-writes', 'go', 'none'])
    const [batch, go, none] = result.rows
    expect(result.rows.map((row) => row.works_across_clusters)).toEqual([true, false, false])
    expect(batch).toMatchObject({ failed: 0, old_value: 0, change: 'token_type=batch, ReadYourWrites, MaxRetries' })
    expect(go).toMatchObject({ failed: 0, failed_share: 0 })
    expect([batch?.clients, go?.clients, none?.clients]).toEqual([
      null,
      expect.stringContaining('the Go client'),
      expect.stringContaining('hvac'),
    ])
    expect(go?.old_value).toBeGreaterThan(0)
    expect(none?.failed_share).toBeGreaterThan(0.5)
    expect(none?.job_time_ms.p95).toBeNull()
    expect(result.recommendation.mitigation).toBe('batch+fast-read-your-writes')
    expect(result.recommendation.code.map(({ text }) => text).join('\n')).toContain('token_type=batch')
  })

  it('tells users of known clients of old values, and why the first row is not recommended', async () => {
    const only =
      'active-only,fast-read-your-writes,none,go,go-retry-5,hvac-retry-5,read-your-writes,read-your-writes-retry-5'
    const { out } = await compare('--only', only, '--runs', '1', '--lag', '2500ms')
    const rows = out.split('\n').map((line) => line.trim().split(/\s{2,}/))
    const rowOf = (client: string): readonly string[] | undefined => rows.find(([first]) => first === client)
    expect(rowOf('Terraform')).toEqual(['Terraform', '0%', '0%', 'nothing to do'])
    const [, failed, old, ...better] = rowOf('Go programs') ?? []
    expect([failed, ...better]).toEqual(['0%', 'ReadYourWrites, 5 retries', '0%', '0%'])
    expect(old).not.toBe('0%')
    expect(rowOf('Secrets Operator, CSI')?.at(-1)).toBe('nothing to do if it only reads')
    expect(rowOf('GitLab secrets')?.at(-1)).toBe('change servers or login role')
    expect(Math.max(...(out.split('\nRepeat it')[0] ?? '').split('\n').map((line) => line.length))).toBeLessThan(81)
    expect(out).toContain(
      '\nIf you can change only one part:\n- the load balancer: active-only (100% on the active node)\n',
    )
    expect(out.replaceAll('\n', ' ')).toContain('Not active-only, because the standbys would take hardly any load.')
  })

  it('gives the same result again, with the same jobs for each mitigation', async () => {
    const argv = ['--only', 'none,fast-retry', '--lag', '500ms..2s', '--rate', '4/s', '--runs', '1', '--json']
    const [first, second] = [json(await compare(...argv)), json(await compare(...argv, '--jobs', '2'))]
    expect(second).toEqual(first)
    expect(new Set(first.rows.map(({ jobs }) => jobs)).size).toBe(1)
  })

  it('finds no more work for the active node where the lag is longer than a run', async () => {
    const argv = ['--only', 'batch', '--runs', '1', '--lag', '15s', '--json']
    // All writes, and a third of the logins and reads: the standbys have known the user for long.
    expect(json(await compare(...argv)).rows[0]?.active_share).toBeCloseTo(0.5, 1)
  })

  it('plays the clients of a file', async () => {
    const files = { 'ci.yaml': WORKLOAD }
    const argv = ['compare', 'ci.yaml', '--jobs', '1', '--only', 'none,batch,sticky']
    const result = json(await command([...argv, '--json'], { files }))
    expect(result).toMatchObject({ workload: 'ci.yaml', not_applicable: ['sticky'] })
    expect(result.rows).toMatchObject([
      { mitigation: 'batch', failed: 0 },
      { mitigation: 'none', failed_share: 1 },
    ])
    const { out } = await command(argv, { files })
    expect(out).toContain('Not applicable to this workload: sticky.')
    expect(out).toContain('fourtwelve compare ci.yaml --only none,batch,sticky --seed 1')
  })

  it('wraps a long command so that a shell accepts it', async () => {
    const { out } = await compare('--only', 'child-batch', '--set', 'duration=1s', '--runs', '1')
    expect(out).toMatch(/ vault token create \\\n +-type=batch$/m)
  })

  it('prints a table of at most 80 columns with the lines to change, CSV and Markdown', async () => {
    const argv = ['--only', 'none,batch+fast-read-your-writes', '--rate', '40/s', '--set', 'duration=1s', '--runs', '1']
    const { out } = await compare(...argv)
    expect(Math.max(...(out.split('\nRepeat it')[0] ?? '').split('\n').map((line) => line.length))).toBeLessThanOrEqual(
      80,
    )
    expect(out).toMatch(/ token_type=batch \+\n +ReadYourWrites, MaxRetries$/m)
    expect(out).toContain('With batch+fast-read-your-writes, a performance secondary accepts tokens')
    expect(out).toContain('More columns (active, writes)')
    const wide = await command(['compare', '--jobs', '1', ...argv], { env: { COLUMNS: '100' } })
    expect(wide.out).toMatch(/^mitigation +failed +old +p95 +active +writes +change$/m)
    const csv = (await compare(...argv, '--csv')).out.split('\r\n')
    expect(csv[0]).toBe(
      'mitigation,jobs,failed,failed_share,old_value,old_value_share,job_time_p50_ms,job_time_p95_ms,active_share,writes_per_job,change,works_across_clusters',
    )
    expect(csv[1]).toMatch(
      /^batch\+fast-read-your-writes,\d+,0,0,.*,"token_type=batch, ReadYourWrites, MaxRetries",true$/,
    )
    expect((await compare(...argv, '--markdown')).out).toContain('| none | ')
  })

  it.each([
    [['--lag', '5'], '--lag 5: missing unit: write 5s or 5ms'],
    [['--standbys', '99'], '--standbys 99: must be at most 15, not 99'],
    [['--only', 'bathc'], 'did you mean "batch"?'],
    [['--json', '--csv'], "option '--json' cannot be used with option '--csv'"],
    [['missing.yaml'], 'missing.yaml: no such file or directory'],
    [['ci.yaml', '--flow', 'job'], '--flow selects a built-in workload: remove it, or the file'],
    [['invalid.yaml'], 'given: POST sys/policies/acl/app returned 400'],
  ])('rejects %s', async (argv, message) => {
    const files = { 'ci.yaml': WORKLOAD, 'invalid.yaml': WORKLOAD.replace('["read"]', '["fly"]') }
    const { code, out, err } = await command(['compare', ...argv], { files })
    expect({ code, out }).toEqual({ code: 4, out: '' })
    expect(err).toContain(message)
  })
})
