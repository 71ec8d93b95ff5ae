/** The picture of a job: what it says, and that its labels do not overlap. */

import { ANSWERS, listAnswers, simulate, type Recording } from '@fourtwelve/page'
import { nodeId } from '@fourtwelve/protocol'
import { describe, expect, it } from 'vitest'
import { createGeometry, DESKTOP, PHONE, type Geometry } from '../dist/timeline/geometry.js'
import type { Label, ZoneKinds } from '../dist/timeline/marks.js'
import { usableTokenTime } from '../dist/timeline/steps.js'
import { tellStory, type Story } from '../dist/timeline/story.js'
import { activeAt, appliedAt, lastWritten, requestsOf } from '../dist/recording/recording.js'

const KINDS: ZoneKinds = { token: 'bad', write: 'old' }

function recorded(lag: string, mitigation: string): Recording {
  const result = simulate({ scenario: null, settings: [['lag', lag]], mitigation })
  if ('problems' in result) throw new Error(result.problems.join('\n'))
  return result.recording
}

function draw(
  recording: Recording,
  job: number,
  width: number,
): { readonly story: Story; readonly geometry: Geometry } {
  const found = recording.jobs[job]
  if (found === undefined) throw new Error(`there is no job ${job}`)
  const window = { from: found.began - 600, to: found.began + 7100 }
  const size = { ...(width < 700 ? PHONE : DESKTOP), width }
  const geometry = createGeometry(recording.nodes, activeAt(recording, found.began), window, size)
  return { geometry, story: tellStory(recording, found, geometry, { kinds: KINDS, lag: null, hasWords: true }) }
}

const overlap = (a: Label, b: Label): boolean => Math.abs(a.y - b.y) < 12 && a.x < b.x + b.width && b.x < a.x + a.width

describe('the picture of a job', () => {
  it.each([
    ['1500ms', 'none'],
    ['1500ms', 'go'],
    ['2500ms', 'read-your-writes'],
    ['4s', 'proxy-forward'],
    ['100ms', 'go'],
  ])('has no labels that overlap or are cut off, with %s of lag and %s', (lag, mitigation) => {
    const recording = recorded(lag, mitigation)
    for (const width of [343, 680, 1210]) {
      for (let job = 0; job < 100; job += 7) {
        const { story, geometry } = draw(recording, job, width)
        const labels = [...story.steps, ...story.zones.flatMap(({ label }) => label ?? [])]
        const pairs = labels.flatMap((one, at) => labels.slice(at + 1).map((other) => [one, other] as const))
        expect(pairs.filter(([one, other]) => overlap(one, other))).toEqual([])
        for (const { x, width: own } of labels) expect(x >= 0 && x + own <= geometry.width).toBe(true)
      }
    }
  })

  it('shows a 412 in the time in which its node lacks the token', () => {
    const recording = recorded('1500ms', 'none')
    const refused = recording.jobs.findIndex(({ outcome }) => outcome === 'failed')
    const { marks, zones } = draw(recording, refused, 1210).story
    const mark = marks.find(({ kind }) => kind === 'bad')
    const zone = zones.find(({ lane }) => lane === mark?.lane)
    if (mark === undefined || zone === undefined) throw new Error('the job has no 412')
    expect(mark.request.status).toBe(412)
    expect(mark.x).toBeLessThan(zone.to ?? Infinity)
    expect(mark.request.had).toBeLessThan(mark.request.required)
  })

  it.each(ANSWERS)('knows what a request meets before $key is simulated', ({ mitigation, zones }) => {
    expect(simulate({ scenario: null, settings: [['duration', '1s']], mitigation })).toMatchObject({ zones })
  })

  it.each(listAnswers('openbao'))('knows the same for $key on OpenBao', ({ mitigation, zones }) => {
    const task = { scenario: 'write-and-read', dialect: 'openbao', settings: [['duration', '200ms']], mitigation }
    expect(simulate(task)).toMatchObject({ zones })
  })

  it('measures the time to a usable token from the call of the login to the first success', () => {
    const recording = recorded('1500ms', 'go')
    const refused = recording.jobs
      .map((job) => requestsOf(recording, job))
      .find(([, second, third]) => second?.status === 412 && third?.status === 200)
    const [login, first, second] = refused ?? []
    if (login === undefined || first === undefined) throw new Error('no job waits for its token')
    expect(usableTokenTime(refused ?? [], login.operation)).toBe((second?.ended ?? 0) - login.began)
    expect(usableTokenTime([login, first], login.operation)).toBeNull()
  })

  it('counts what a standby lacks', () => {
    const recording = recorded('1500ms', 'none')
    const time = 6000
    const behind = lastWritten(recording, time) - appliedAt(recording, nodeId(1), time)
    const written = recording.written.filter((at) => at > time - 1500 && at <= time).length
    expect(Math.abs(behind - written)).toBeLessThanOrEqual(1)
  })
})
