/** Computes the data of the playground. Every figure is that of `compare --runs 1`. */

import { WORKLOADS } from '@fourtwelve/comparison'
import { USUAL_SCALE } from '../lag/lag-scale.ts'
import { cutRecording, requestsOf, type Recording } from '../recording/recording.ts'
import { simulate, type RunIdentity } from '../simulator/simulate.ts'
import { ANSWERS, type AnswerKey } from '../simulator/answers.ts'
import type { PlaygroundData } from './store.ts'
import { findAdvice, findFacts } from '../simulator/advise.ts'
import { readWorkload } from '../simulator/read-workload.ts'
import { sweepResult, type SweepResult } from '../lag/sweep-data.ts'

/** Additional lags, in milliseconds, in the range where jobs without a mitigation start to fail. */
const SMALL_LAGS: readonly number[] = [10, 20, 50]
const LAGS: readonly number[] = [...USUAL_SCALE.lags, ...SMALL_LAGS].toSorted((a, b) => a - b)

const INITIAL_LAG = 1500
const INITIAL_ANSWER: AnswerKey = 'none'
/** The embedded recording covers this many milliseconds before and after the start of the initial job. */
const BEFORE = 8_000
const AFTER = 14_000

function run(
  answer: string,
  lag: number,
): { readonly recording: Recording; readonly result: SweepResult; readonly identity: RunIdentity } {
  const mitigation = ANSWERS.find(({ key }) => key === answer)?.mitigation ?? null
  const simulated = simulate({ scenario: null, lag, mitigation })
  if ('problems' in simulated) throw new Error(simulated.problems.join('\n'))
  const { recording, identity } = simulated
  return { recording, result: sweepResult(simulated), identity }
}

const computeAnswer = (answer: AnswerKey): readonly SweepResult[] => LAGS.map((lag) => run(answer, lag).result)

/** `onAnswer` is called with the number of mitigations that are finished. */
export async function computePlayground(onAnswer: (done: number) => void): Promise<PlaygroundData> {
  const read = readWorkload({ scenario: null, lag: INITIAL_LAG })
  if ('problems' in read) throw new Error(read.problems.join('\n'))
  const answers = Object.fromEntries(
    ANSWERS.map(({ key }, at) => {
      const results = computeAnswer(key)
      onAnswer(at + 1)
      return [key, results]
    }),
  ) as Record<AnswerKey, readonly SweepResult[]>
  const { recording, identity } = run(INITIAL_ANSWER, INITIAL_LAG)
  const job = instructiveJob(answers, recording)
  const recorded = recording.jobs[job - 1]
  if (recorded === undefined) throw new Error('the workload has no jobs')
  return {
    view: 'playground',
    sweep: { lags: LAGS, answers },
    initial: { lag: INITIAL_LAG, answer: INITIAL_ANSWER, job, at: null, scenario: null },
    flows: Object.fromEntries(Object.entries(WORKLOADS).map(([name, { help }]) => [name, help])),
    facts: await findFacts(read.scenario),
    advice: await findAdvice(read.scenario),
    identity,
    recording: cutRecording(recording, recorded, recorded.began - BEFORE, recorded.began + AFTER),
  }
}

/**
 * Chooses the job that the playground shows first. It prefers a job from the middle of the run that logs in on the
 * active node, fails without a mitigation and reads a stale value with retries, because that job shows the most.
 */
function instructiveJob(answers: Readonly<Record<AnswerKey, readonly SweepResult[]>>, recording: Recording): number {
  const at = LAGS.indexOf(INITIAL_LAG)
  const fate = (answer: AnswerKey, job: number): string | undefined => answers[answer][at]?.fates[job]
  const [active] = recording.nodes
  const candidates = recording.jobs.flatMap((job, nth) => {
    const [login] = requestsOf(recording, job)
    return fate('none', nth) === 'x' && login?.node === active ? [nth] : []
  })
  const best = candidates.filter((nth) => fate('retry', nth) === 'o')
  const middle = recording.jobs.length / 2
  const [first = 0] = (best.length > 0 ? best : candidates).toSorted(
    (a, b) => Math.abs(a - middle) - Math.abs(b - middle),
  )
  return first + 1
}
