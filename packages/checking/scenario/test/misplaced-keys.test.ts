import { formatProblem, parseServeConfig, scenarioJsonSchema, type Setting } from '@fourtwelve/scenario'
import { describe, expect, test } from 'vitest'
import { goodScenario, LEAST, problemLines } from './read-valid-file.ts'

const withClient = (keys: string, request: string = ''): string =>
  `duration: 1s\nclients: [{ name: c, arrival: once, flow: [{ get: a, ${request} }], ${keys} }]`

describe('a key that belongs elsewhere', () => {
  test('is reported at its line', () => {
    expect(problemLines(`${LEAST}standbys: 2`)).toEqual([
      'f.yaml:6:1: unknown key "standbys": write `topology: { standbys: 2 }`',
    ])
  })

  test.each([
    ['replication: { allow_forwarding_via_token: new_token }', 'move it to `server.replication`'],
    ['replication: 1ms', 'move it to `network.replication`'],
    ['allow_forwarding_via_token: new_token', 'move it to `server.replication.allow_forwarding_via_token`'],
    ['clusters: 2', 'move it to `topology.clusters`'],
    ['thresholds: {}', 'move it to `expect.thresholds`'],
    ['mitigation: go', 'move it to `steps.N.mitigation` or `clients.N.mitigation`'],
    ['server: { standbys: 2 }', 'move it to `topology.standbys`'],
    ['server: { lag: 400 }', 'move it to the top level'],
    ['config: { switches: {} }', 'move "switches" to `server.switches`'],
    ['x-defaults: &defaults {}', 'put each anchor (&name) where its value is first used'],
    [withClient('rate: 5/s'), 'move it to `clients.0.arrival.rate`'],
    [withClient('retry: { zzz: 30ms }'), 'use waits, max, min, factor, max_wait, on'],
    [withClient('expect: 200'), 'move it to `clients.0.flow.N.expect`'],
    [withClient('expect: { thresholds: {} }'), 'move it to the top level'],
    [withClient('', 'routing: random'), 'move it to `clients.0.routing`'],
    [withClient('', 'within: 1s'), 'move it to `clients.0.flow.0.expect.within`'],
    [
      withClient('', 'policies: [a]'),
      'move it to `given.users.NAME.policies` or `given.approles.NAME.policies`, or put it into `body`',
    ],
  ])('%s: %s', (added, advice) => {
    expect(problemLines(LEAST + added).map((line) => line.replace(/.*unknown key "\S+": /, ''))).toEqual([advice])
  })

  test('gets its place for every key of `server`', () => {
    const { properties } = scenarioJsonSchema()
    for (const key of Object.keys(properties.server.properties).filter((name) => !(name in properties)))
      expect(problemLines(`${LEAST}${key}: {}`)[0]).toContain(`move it to \`server.${key}\``)
  })

  test.each([
    ['replication.allow_forwarding_via_token', 'new_token', 'server.replication.allow_forwarding_via_token'],
    ['server.standbys', '2', 'topology.standbys'],
    ['clients.c.max_wait', '1s', 'clients.0.retry.max_wait'],
  ])('in --set %s=%s gets a path that works', (path, value, right) => {
    const [problem] = problemLines(withClient(''), { set: [[path, value]] })
    expect(problem?.split(': use --set ')).toEqual([expect.stringContaining(`--set ${path}=${value}: `), right])
    expect(goodScenario(withClient(''), { set: [[right, value]] })).not.toEqual(goodScenario(withClient('')))
  })

  test.each<[string, Setting[], string]>([
    ['expect: { thresholds: {} }', [], 'unknown key "expect": only a scenario has thresholds. To limit the time'],
    ['clients: []', [], 'unknown key "clients": only a scenario has this key'],
    ['topology: { standbys: 2 }', [], 'c.yaml:1:1: unknown key "topology": move "standbys" to the top level'],
    ['storage: consul', [], 'c.yaml:1:1: unknown key "storage": move it to `switches.storage`'],
    ['{}', [['server.switches.storage', 'consul']], 'unknown key "server": use --set switches.storage'],
  ])('gets its place in the configuration of `serve`: %s %j', (text, set, problem) => {
    const { problems } = parseServeConfig(text, { file: 'c.yaml', set })
    expect(problems.map(formatProblem)).toEqual([expect.stringContaining(problem)])
  })
})

describe('the keys that only `import` writes', () => {
  test.each([`${LEAST}lag_list: 1`, withClient('observed_jobs_a_day: 1'), `${LEAST}jobs: 3`, `${LEAST}http_412: 3`])(
    'are not offered: %#',
    (text) => {
      const [problem] = problemLines(text)
      expect(problem).toMatch(/: the nearest keys are /)
      expect(problem?.split('nearest')[1]).not.toMatch(
        /active_address|guessed|observed|lag_errors|unsimulated_reads|lag_samples/,
      )
    },
  )

  test('are still suggested for a typo', () => {
    expect(problemLines(`${LEAST}lag_error: []`)[0]).toContain('(did you mean "lag_errors"?)')
  })
})
