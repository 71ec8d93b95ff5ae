/** A report opens on a job that went wrong, and says how it did. */

import { createRecorder, simulate, type Recording, type RunData } from '@fourtwelve/page'
import { micros, nodeId } from '@fourtwelve/protocol'
import { parseScenario } from '@fourtwelve/scenario'
import { describe, expect, it } from 'vitest'
import { listFates } from '../dist/frame/fates.js'
import { createGeometry, DESKTOP } from '../dist/timeline/geometry.js'
import { explainStep } from '../dist/timeline/steps.js'
import { tellStory, type Story } from '../dist/timeline/story.js'
import { requestsOf } from '../dist/recording/recording.js'
import { resultText } from '../dist/frame/result-text.js'
import { withOperations } from '../dist/report/run-data.js'
import { createRunState, showAnswer, type RunState } from '../dist/report/run-store.js'

const HEAD = `
question: What goes wrong?
topology: { standbys: 2 }
lag: 28ms
duration: 1s
given:
  secrets: { secret/data/db: { password: old }, secret/data/own: { password: old } }
clients:
  - { name: idle, arrival: { rate: 2/s }, flow: [{ get: sys/health, node: n0 }] }
`
const write = (path: string, more: string = ''): string =>
  `{ post: '${path}', node: n0, pause: 100ms, body: { data: { password: '\${session}' } }${more} }`
const client = (name: string, ...flow: readonly string[]): string =>
  `  - { name: ${name}, arrival: { rate: 2/s }, flow: [${flow.join(', ')}] }\n`

const OLD_VALUE = client('old', write('secret/data/own'), '{ get: secret/data/own, node: n1 }')
const NOT_FOUND = client('new', write('secret/data/k-${session}'), "{ get: 'secret/data/k-${session}', node: n1 }")
const LISTING = client('lister', write('secret/data/k-${session}'), '{ list: secret/metadata, node: n1 }')
const HAND_OVER = `${client('writer', write('secret/data/db', ', hand_over: password'))}\
  - { name: reader, arrival: { per_hand_over: 1 }, flow: [{ get: secret/data/db, node: n2, after: password }] }\n`
const BYSTANDER =
  client('writer', write('secret/data/db')) + client('reader', '{ get: secret/data/db, node: n2, pause: 110ms }')

function open(recording: Recording, scenario: RunData['scenario'] = null): RunState {
  const texts = { title: '', question: null, answer: null, reason: '', command: null }
  const zones = { token: 'bad', write: 'old' } as const
  const run = { seed: 1, verdict: null, lag: 28, hasClients: true, violation: null }
  return createRunState({ ...texts, ...run, view: 'run', unit: 'job', zones, scenario, recording }, null)
}

function runOnce(clients: string): RunState {
  const parsed = parseScenario(HEAD + clients, { file: 's' })
  if ('problems' in parsed) throw new Error(JSON.stringify(parsed.problems))
  const run = simulate({ scenario: parsed.scenario, mitigation: null })
  if ('problems' in run) throw new Error(run.problems.join('\n'))
  return open(run.recording, parsed.scenario)
}

function draw({ recording: { value: recording }, part, zones }: RunState): Story {
  const geometry = createGeometry(recording.nodes, nodeId(0), { from: 50, to: 200 }, { ...DESKTOP, width: 1200 })
  return tellStory(recording, part.value?.job, geometry, { kinds: zones.value, lag: null, hasWords: true })
}

it.each([
  ['old', 'old-value', OLD_VALUE],
  ['lister', 'old-value', LISTING],
  ['reader', 'missed-hand-over', OLD_VALUE + HAND_OVER],
  ['new', 'failed', OLD_VALUE + HAND_OVER + NOT_FOUND],
])('opens on a job of %s with the outcome %s, at its stale read', (name, outcome, clients) => {
  const { part, request } = runOnce(clients)
  expect(part.value?.job).toMatchObject({ client: name, outcome })
  expect(request.value?.missed?.kind).toBe(name === 'reader' ? 'hand-over' : 'own')
})

it('names each outcome', () => {
  const { jobs } = runOnce(OLD_VALUE + HAND_OVER + NOT_FOUND).recording.value
  expect(resultText(jobs, 'job')).toBe('2 of 10 jobs failed, 2 read a stale value and 2 missed a hand-over.')
  expect(Array.from(listFates(jobs)).toSorted().join('')).toBe('....hhooxx')
  expect(resultText(runOnce(HAND_OVER).recording.value.jobs, 'job')).toBe(
    'None of 6 jobs failed, but 2 missed a hand-over.',
  )
})

it('draws the write that a job missed', () => {
  const state = runOnce(HAND_OVER)
  const recording = state.recording.value
  const wrote = recording.requests.find(({ method }) => method === 'POST')?.wrote
  const { flags, zones, marks } = draw(state)
  expect(flags).toMatchObject([{ index: wrote, text: 'missed write' }])
  expect(marks).toMatchObject([{ kind: 'old', words: 'reads a secret: stale read' }])
  expect(marks[0]?.x).toBeLessThan(zones.find(({ lane }) => lane.node === 'n2')?.to ?? 0)
  expect(marks.map((mark) => explainStep(mark, recording))).toEqual([
    expect.stringMatching(new RegExp(`^Stale read: n2 has #\\d+ and lacks the write of another job, #${wrote}\\.$`)),
  ])
})

it('counts a stale read that no job depends on, but not as a problem', () => {
  const { recording } = runOnce(BYSTANDER)
  const { jobs, requests, staleReads } = recording.value
  expect([staleReads, listFates(jobs)]).toEqual([2, '......'])
  expect(requests.flatMap(({ missed }) => missed?.kind ?? [])).toEqual(['harmless', 'harmless'])
})

it('keeps its job under an answer that has fewer jobs before it', () => {
  const state = runOnce(HAND_OVER)
  const before = state.job.value
  showAnswer(state, 'active', { jobs: state.asItRan.jobs.slice(1), hasSteps: false })
  expect(state.job.value).toBe(before - 1)
})

describe('a run with more requests than a recording holds', () => {
  const REQUESTS = 51_000

  function record(failing: number, hasJobs: boolean): Recording {
    const recorder = createRecorder()
    for (let id = 1; id <= REQUESTS; id += 1) {
      const t = micros(id * 1000)
      const call = { id, op: id, attempt: 1, session: '', node: nodeId(0), path: 'a', token: null, index: [] }
      recorder.observe({ kind: 'call', t, ...call, method: 'GET', forward: '' })
      recorder.observe({
        kind: 'reply',
        t,
        id,
        status: id === failing ? 500 : 200,
        errors: [],
        token: null,
        index: null,
      })
      const outcome = id === failing ? 'failed' : id === REQUESTS - 1 ? 'old-value' : 'right'
      if (hasJobs) recorder.job({ client: 'ci', nth: id, outcome, began: t, ended: t, operations: [id] })
    }
    return hasJobs ? recorder.recording() : withOperations(recorder.recording())
  }

  it.each([
    [7, true],
    [REQUESTS, true],
    [7, false],
  ])('opens on its failed request %d', (failing, hasJobs) => {
    const { recording, part } = open(record(failing, hasJobs))
    const job = part.value?.job
    expect(job && requestsOf(recording.value, job)).toMatchObject([{ operation: failing, status: 500 }])
  })
})
