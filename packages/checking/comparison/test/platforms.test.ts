/** The advice and its lines fit the platform. */

import { applyMitigation, findObstacle, parseMitigation, strandsClients, writeCode } from '@fourtwelve/comparison'
import { expect, test } from 'vitest'
import { compare, jobs, load } from './run-comparison.ts'

function describeSnippets(name, flags) {
  const [mitigation, workload] = [parseMitigation(name), load('write-and-read', flags)]
  const code = writeCode(mitigation, workload).map(({ where, tested, text }) => `${where} ${tested} ${text}`)
  return findObstacle(mitigation, workload) ?? [...code, mitigation.changes[0].cost(workload)].join(' ')
}

test.each([
  ['active-only', {}, /^haproxy\.cfg.*do not replace machines/s],
  ['active-only', { platform: 'haproxy' }, /^haproxy\.cfg(?!.*any other load balancer)/s],
  ['active-only', { platform: 'kubernetes' }, /^(?!.*haproxy).*not run in a cluster.*vault-active\.vault\.svc/s],
  ['active-only', { client: 'operator' }, /vault-active\.vault\.svc/],
  ['active-only', { client: 'operator', platform: 'haproxy' }, /^haproxy\.cfg/],
  ['active-only', { platform: 'kubernetes', dialect: 'openbao' }, /baoAddress: https:..openbao-active\.openbao\.svc/],
  [
    'active-only',
    { client: 'operator', active_address: 'http://a.b.svc:80' },
    /^(?!.*vault-active).*server: http:..a\.b\.svc:80/s,
  ],
  ['active-only', { platform: 'aws' }, /not run on AWS.*aws elbv2 modify-target-group /s],
  ['active-only', { platform: 'aws' }, /an NLB leaves open connections.*disable_performance_standby = true/],
  ['active-only', { platform: 'kubernetes', dialect: 'openbao' }, /open connections.*disable_standby_reads = true/],
  ['active-only', { platform: 'kubernetes', client: 'cli' }, /^(?!.*open connections)/s],
  ['active-only', { client: 'operator' }, /defaultVaultConnection:\n {2}enabled: true/],
  ['active-only', { platform: 'nginx' }, /^open-source nginx has no health checks/],
  ['active-only', { platform: 'hcp', can_change: 'balancer,jobs' }, /^it needs a change of the balancer$/],
  ['new-token-forwarding', { platform: 'hcp' }, /^it needs a change of the servers$/],
  [
    'new-token-forwarding',
    { platform: 'kubernetes' },
    /^vault\.hcl, added to server\.ha\.raft\.config.*copy the chart's default/,
  ],
  ['new-token-forwarding', { platform: 'kubernetes' }, /or server\.ha\.config, unless server\.ha\.raft\.enabled/],
  ['new-token-forwarding', { platform: 'kubernetes', helm_key: 'server.ha.config' }, /added to server\.ha\.config of/],
  ['batch', { client: 'operator' }, /^A batch token.*Secrets Operator needs version 0\.7\.0/s],
  ['java-retry', { client: 'java' }, /Needs vault-java-driver 6\.2\.1/],
  ['sticky', { platform: 'nginx' }, /hash \$remote_addr/],
  ['sticky', { platform: 'kubernetes' }, /^the Helm charts have no value/],
  ['sticky', { platform: 'aws' }, /^an ALB needs cookies/],
  ['sticky', { platform: 'aws', balancing: 'connection' }, /source_ip/],
])('%s with %j gives %s', (name, flags, expected) => expect(describeSnippets(name, flags)).toMatch(expected))

test('what the platform cannot do is not recommended, not even if nothing else is compared', async () => {
  const flags = { platform: 'nginx', lag: '100ms', duration: '1s' }
  expect((await compare('job', { ...flags, only: 'active-only' })).recommendation).toBeNull()
  expect((await compare('job', { ...flags, only: 'active-only,disable-performance-standby' })).best).toBe(
    'disable-performance-standby',
  )
})

test.each([
  [{ platform: 'kubernetes' }, true],
  [{ platform: 'kubernetes', client: 'other' }, true],
  [{ platform: 'kubernetes', client: 'cli,curl' }, false],
  [{ platform: 'aws', client: 'hvac' }, true],
  [{ platform: 'aws', client: 'hvac', balancing: 'request' }, false],
  [{ platform: 'haproxy', client: 'hvac', balancing: 'connection' }, false],
])('with %j, active-only leaves clients on a former active node: %s', (flags, expected) => {
  const changed = applyMitigation(parseMitigation('active-only'), load('write-and-read', flags))
  expect(strandsClients(changed)).toBe(expected)
})

test('behind a Service, forwarding standbys are recommended, because active-only fails after a step-down', async () => {
  const flags = { dialect: 'openbao', platform: 'kubernetes', client: 'hvac', duration: '1s' }
  const { best, verdict, rows } = await compare('write-and-read', {
    ...flags,
    only: 'active-only,disable-standby-reads',
  })
  expect([best, verdict]).toEqual(['disable-standby-reads', 'safe'])
  expect(rows['active-only'].limit).toBeLessThan(100_000)
})

test('the Java driver opens a connection for each request, so a TCP load balancer does not keep it on one node', () => {
  const findRouting = (client) => load('job', { client, balancing: 'connection' }).clients[0].routing.kind
  expect([findRouting('java'), findRouting('hvac')]).toEqual(['random', 'sticky'])
})

test('behind a Service, active-only is not confirmed to cure lag errors that the simulation lacks', async () => {
  const lagErrors = [{ client: 'job', request: 'GET pki/cert/*', errors: 20, requests: 40 }]
  const judge = async (platform: string) => {
    const file = jobs([], { lag_errors: lagErrors, platform })
    return (await compare(file, { duration: '1s', only: 'active-only' })).verdict
  }
  expect([await judge('haproxy'), await judge('kubernetes')]).toEqual(['safe', 'unconfirmed'])
})
