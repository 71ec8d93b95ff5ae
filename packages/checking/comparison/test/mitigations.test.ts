import {
  applyMitigation,
  CHANGES,
  fitJobs,
  lineOf,
  listMitigations,
  MITIGATIONS,
  parseMitigation,
  WORKLOADS,
  type Mitigation,
} from '@fourtwelve/comparison'
import { seconds } from '@fourtwelve/protocol'
import { parseScenario, type Scenario } from '@fourtwelve/scenario'
import { describe, expect, it } from 'vitest'

const parsed = (text: string): Scenario => {
  const read = parseScenario(text, { file: 'workload' })
  if ('problems' in read) throw new Error(JSON.stringify(read.problems))
  return read.scenario
}
const mitigation = (name: string): Mitigation => {
  const found = parseMitigation(name)
  if ('error' in found) throw new Error(found.error)
  return found
}
const applied = (name: string, scenario: Scenario): Scenario => {
  const changed = applyMitigation(mitigation(name), scenario)
  if (changed === null) throw new Error(`${name} does not apply`)
  return changed
}

const JOB = parsed(WORKLOADS.job.text)

describe('mitigations', () => {
  it('all apply to the usual job, and say what to change', () => {
    for (const each of listMitigations(JOB)) {
      expect(applyMitigation(each, JOB), each.name).not.toBeNull()
      expect(each.name === 'none' || each.changes.every(({ code }) => code(JOB).length > 0), each.name).toBe(true)
    }
  })

  it('have lines that fit the table', () => {
    // The table wraps a long command at its option.
    for (const [name, { line }] of Object.entries(CHANGES))
      for (const part of line.split(' -')) expect(part.length, name).toBeLessThanOrEqual(27)
    for (const { name } of MITIGATIONS.vault) expect(name.length, name).toBeLessThanOrEqual(27)
  })

  it('can be combined if they decide different things', () => {
    expect(lineOf(mitigation('batch+read-your-writes'))).toBe('token_type=batch, ReadYourWrites')
    expect(parseMitigation('go+fast-retry')).toEqual({
      error: 'go and fast-retry both decide about retries: remove one',
    })
    expect(parseMitigation('go+agent-retry')).toHaveProperty('error')
    expect(parseMitigation('go+sleep')).not.toHaveProperty('error')
    expect(parseMitigation('toString')).toEqual({ error: expect.stringContaining('unknown mitigation "toString"') })
  })

  it("add the writer's index to a client's own, in either order, but not to a sidecar or to plain retries", () => {
    for (const own of ['index-forward', 'go-strong', 'await-state', 'hvac-read-your-writes', 'index-per-client'])
      for (const name of [`${own}+writers-index`, `writers-index+${own}`])
        expect(mitigation(name).name).toBe(`${own}+writers-index`)
    for (const other of ['proxy-retry', 'fast-retry', 'index-forward+await-state', 'index-forward+writers-index'])
      expect(parseMitigation(`${other}+writers-index`)).toHaveProperty('error')
  })

  it('allow the forwarding that their clients ask for', () => {
    const allows = (name: string): boolean => applied(name, JOB).server.replication.allow_forwarding_via_header
    expect(['none', 'go', 'conditional-forward', 'proxy-forward', 'proxy-retry'].map(allows)).toEqual([
      false,
      false,
      true,
      true,
      false,
    ])
  })

  it('pause after the login only', () => {
    const [client] = applied('sleep', JOB).clients
    expect(client?.flow.map(({ pause }) => pause)).toEqual([0, seconds(5), 0, 0])
  })

  it('create child tokens after the login, and allow it', () => {
    const { clients, given } = applied('child-batch', JOB)
    expect(clients[0]?.flow.map(({ path }) => path).slice(0, 3)).toEqual([
      'auth/userpass/login/ci',
      'auth/token/create',
      'secret/data/db',
    ])
    expect(given.users[0]?.fields['token_policies']).toEqual(['ci', 'create-child-tokens'])
  })

  it('do not apply to a workload that lacks what they change', () => {
    const pinned = parsed(`
duration: 1s
clients: [{ name: a, arrival: { rate: 1/s }, routing: n1, flow: [{ get: secret/data/x }] }]`)
    for (const name of ['sticky', 'active-only', 'sleep', 'batch', 'child-batch', 'go+sticky'])
      expect(applyMitigation(mitigation(name), pinned), name).toBeNull()
  })
})

describe('fitJobs', () => {
  const withLag = (lag: string, rate: string): Scenario => {
    const read = parseScenario(WORKLOADS.job.text, {
      file: 'job',
      set: [
        ['lag', lag],
        ['rate', rate],
      ],
    })
    if ('problems' in read) throw new Error(JSON.stringify(read.problems))
    return fitJobs(read.scenario)
  }

  it('gives each run 100 jobs, or as many as arrive in 5 s, or in 50 s, spread over a round of a random lag', () => {
    expect(withLag('1s', '8/s')).toMatchObject({ duration: seconds(18.75), clients: [{ flowsMax: 100 }] })
    expect(withLag('1s', '1/min')).toMatchObject({ duration: seconds(9000), clients: [{ flowsMax: 100 }] })
    expect(withLag('1s', '500/s')).toMatchObject({ duration: seconds(7.5), clients: [{ flowsMax: 2500 }] })
    expect(withLag('300ms..3s', '100/s')).toMatchObject({
      clients: [{ flowsMax: 5000 }],
      stated: { rate: 100 },
    })
  })

  it('lets a lag with spikes have some', () => {
    const lag = '{ default: 200ms, spikes: { every: 60s, add: 4s, for: 10s } }'
    expect(withLag(lag, '10/s')).toMatchObject({ clients: [{ flowsMax: 500 }], stated: { weight: 21.309 / 60 } })
  })

  it('keeps the changes_every of the user', () => {
    const { lag } = withLag('{ dist: exponential, mean: 1s, changes_every: 7s }', '8/s')
    expect(lag.default).toMatchObject({ changesEvery: seconds(7) })
  })
})

describe('the name of a setting', () => {
  it('stands for the only mitigation that uses it', () => {
    expect(parseMitigation('go+allow_forwarding_via_token')).toEqual(mitigation('go+new-token-forwarding'))
  })

  it('leads to every change whose configuration has that setting', () => {
    const uses = Object.entries(CHANGES).flatMap(([name, { code }]) =>
      code(JOB)
        .filter(({ where }) => /\.hcl|every node/.test(where))
        .flatMap(({ text }) => text.match(/\w+(?= +=)/g) ?? [])
        .map((setting) => ({ name, setting })),
    )
    expect(uses.length).toBeGreaterThan(20)
    for (const { name, setting } of uses) {
      const found = parseMitigation(setting)
      expect('error' in found ? found.error.split(/,? /) : [found.name], setting).toContain(name)
    }
  })

  it.each(['allow-forwarding-via-token', 'replication.allow_forwarding_via_token=new_token'])(
    'is suggested for %s',
    (name) => {
      expect(parseMitigation(name)).toEqual({
        error: expect.stringContaining('did you mean "allow_forwarding_via_token"'),
      })
    },
  )
})
