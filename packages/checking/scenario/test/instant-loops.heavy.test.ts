import { parseScenario } from '@fourtwelve/scenario'
import { InstantLoopError, runWorkload } from '@fourtwelve/scenario/simulated'
import { expect, test } from 'vitest'

function simulate(top: string, client: string = '', flow: string = '{ get: secret/data/a }') {
  const text = `${top}
given: { secrets: { secret/data/a: { v: 1 } } }
clients: [{ name: web, arrival: { closed: true }, flow: [${flow}], ${client} }]`
  const parsed = parseScenario(text, { file: 'loop.yaml' })
  if ('problems' in parsed) throw new Error(JSON.stringify(parsed.problems))
  const seen = { jobs: 0, codes: [] as string[], error: null as unknown }
  try {
    runWorkload(parsed.scenario, {
      isLean: true,
      onJob: () => void (seen.jobs += 1),
      warn: (_, { code }) => void seen.codes.push(code),
    })
  } catch (error) {
    seen.error = error
  }
  return seen
}

test.each([
  ['duration: 1s', 'sessions: 4'],
  ['duration: 1h\nfaults: [{ at: 10s, do: kill, target: n1 }]', ''],
])('%j is refused after its first jobs', (top, client) => {
  const { error, jobs } = simulate(top, client)
  expect(error).toBeInstanceOf(InstantLoopError)
  expect(String(error)).toMatch(/loop: the jobs of web take no .*`think`.*`network.client`.*`flows_max`/)
  expect(jobs).toBe(10_000)
})

test.each([
  ['a short loop', 'duration: 11ms', '', undefined, ['instant-loop']],
  ['flows_max', 'duration: 1s', 'flows_max: 11000', undefined, []],
  ['a network', 'duration: 1s\nnetwork: { client: 1ms }', '', undefined, []],
  ['a pause', 'duration: 1s', '', '{ get: secret/data/a, pause: 5ms }', []],
  ['a write', 'duration: 200ms', '', '{ post: secret/data/a, body: { data: { v: 2 } } }', []],
  [
    'a fault that soon slows the loop',
    'duration: 2s\nfaults: [{ at: 11ms, do: kill, target: n1 }]',
    'routing: n1, mitigation: go',
    undefined,
    ['instant-loop'],
  ],
])('a loop with %s is simulated', (_, top, client, flow, codes) => {
  expect(simulate(top, client, flow)).toMatchObject({ error: null, codes })
})
