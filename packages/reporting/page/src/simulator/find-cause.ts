/** Finds why jobs failed or read stale data, by simulating their scenario without its lag and without its faults. */

import { removeLag } from '@fourtwelve/comparison'
import { milliseconds } from '@fourtwelve/protocol'
import type { Scenario, Step } from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import {
  createUntestedCause,
  describeCommonError,
  identifyFaults,
  listErrors,
  measureProblems,
  type Cause,
} from '../recording/problems.ts'
import { createRecorder } from '../recording/recorder.ts'
import { isAffected, type Recording } from '../recording/recording.ts'
import { isWrong } from '../recording/worst-job.ts'
import { describeSteps, resultText } from '../frame/result-text.ts'
import { listInjected, listSuspects, removeFaults, type FaultEntry } from './suspects.ts'

/** The number of faults that are tested one by one. Each takes up to two simulations. More are tested in groups. */
const SUSPECTS_MAX = 6
/** A change explains most problems if at most this share of them remains after it. */
const REMAINING_SHARE_MAX = 0.5
/** Without this wait, a step could arrive at a node in the same instant as the write of the step before it. */
const SETTLING: Step = { kind: 'wait', for: milliseconds(1), note: null }

/** Returns null if nothing went wrong. The recording must be that of a simulation of the scenario. */
export const findCause = (scenario: Scenario, recording: Recording): Cause | null =>
  tryTests(recording, () => testCause(scenario, recording))

/** A variant can throw although the run itself has not, for example with `--mutant`. The report is still needed. */
function tryTests(recording: Recording, test: () => Cause | null): Cause | null {
  if (measureProblems(recording) === 0) return null
  try {
    return test() ?? createUntestedCause(recording)
  } catch {
    return createUntestedCause(recording)
  }
}

/** Returns whether most problems of the run `before` are gone in its variant `after`. */
const curesMost = (before: Recording, after: Recording): boolean =>
  measureProblems(before) > 0 && measureProblems(after) <= measureProblems(before) * REMAINING_SHARE_MAX

/**
 * Finds the cause of a run's problems by simulating it again without the lag, without the faults, and without both. The
 * lag or the faults are a cause if removing them cures most problems, either of the original run or of the run without
 * the other cause.
 */
function testCause(scenario: Scenario, recording: Recording): Cause {
  const suspects = listSuspects(scenario)
  const hasFaults = suspects.length > 0
  const withoutFaults = hasFaults ? record(removeFaults(scenario, suspects)) : recording
  const [instant, withoutLag, lagTests] = recordWithoutLag(scenario)
  const cured = [withoutFaults, withoutLag].find((variant) => measureProblems(variant) === 0)
  const withoutBoth = cured ?? (hasFaults ? record(removeFaults(instant, suspects)) : withoutLag)
  // Another lag also shifts the jobs, which can then miss a short fault by chance. A lag that does no harm without the
  // faults therefore counts only if the jobs have failed in the way that lag makes them fail.
  const isLag = curesMost(withoutFaults, withoutBoth) || (curesMost(recording, withoutLag) && endsInLag(recording))
  const findFaults = (): Cause['faults'] => {
    if (curesMost(recording, withoutFaults)) return narrowFaults(scenario, recording, withoutFaults)
    return curesMost(withoutLag, withoutBoth) ? narrowFaults(instant, withoutLag, withoutBoth) : []
  }
  const faults = findFaults()
  const isLagFirst = isLag && (faults.length === 0 || measureProblems(withoutLag) < measureProblems(withoutFaults))
  const tests = [hasFaults ? [describeTest('faults', withoutFaults)] : [], lagTests]
  return {
    isLag,
    isLagFirst,
    faults,
    error: describeCommonError(withoutBoth),
    tests: (isLagFirst ? tests.toReversed() : tests).flat(),
  }
}

/** Returns whether a job has read stale data, or has failed on a standby that was behind. */
const endsInLag = (recording: Recording): boolean =>
  recording.jobs.some((job) => isWrong(job) && job.outcome !== 'failed') ||
  (recording.jobs.length === 0 ? recording.requests : listErrors(recording)).some(isAffected)

/**
 * Finds the cause for a run that a simulation does not repeat exactly, such as a live run. The simulation's cause
 * counts only if the simulation has the same kinds of problems.
 */
export function findCauseOfSimilarRun(scenario: Scenario, recording: Recording): Cause | null {
  return tryTests(recording, () => {
    const simulated = record(scenario)
    return nameProblems(simulated) === nameProblems(recording) ? testCause(scenario, simulated) : null
  })
}

function nameProblems(recording: Recording): string {
  const outcomes = recording.jobs.filter(isWrong).map(({ outcome }) => outcome)
  const statuses = listErrors(recording).map(({ status }) => String(status))
  return [...new Set([...outcomes, ...statuses])].toSorted().join()
}

function record(scenario: Scenario): Recording {
  const recorder = createRecorder()
  const { steps } = runWorkload(scenario, { observe: recorder.observe, onJob: recorder.job })
  return recorder.recording(steps)
}

const showsLag = ({ requests }: Recording): boolean => requests.some(isAffected)

/**
 * Returns the scenario without lag, its recording, and a sentence for each simulation. Even at a lag of 0, a request
 * can overtake a write that is on the network or a disk. Their delays are removed only if that happens, because they
 * can also cause timeouts.
 */
function recordWithoutLag(scenario: Scenario): readonly [Scenario, Recording, readonly string[]] {
  const { lag, network, disk, clients } = removeLag(scenario)
  const recording = record({ ...scenario, lag })
  const test = describeTest(recording.faults.length === 0 ? 'lag' : 'lag, but with the faults', recording)
  if (measureProblems(recording) === 0 || !showsLag(recording)) return [{ ...scenario, lag }, recording, [test]]
  const steps = scenario.steps.flatMap((step) => (step.kind === 'request' ? [step, SETTLING] : [step]))
  const instant = { ...scenario, lag, network, disk, clients, steps }
  const withoutDelays = record(instant)
  return [instant, withoutDelays, [test, describeTest('network and disk delays, too', withoutDelays)]]
}

const describeTest = (removed: string, recording: Recording): string =>
  `Simulated without ${removed}: ${recording.jobs.length === 0 ? describeSteps(recording) : resultText(recording.jobs, 'job')}`

/**
 * Identifies each fault whose removal alone helps as much as the removal of all. If there is none, identifies the
 * faults that must be removed together.
 */
function narrowFaults(scenario: Scenario, recording: Recording, withoutFaults: Recording): Cause['faults'] {
  const suspects = listSuspects(scenario)
  const size = Math.ceil(suspects.length / SUSPECTS_MAX)
  const groups = suspects.flatMap((_, at) => (at % size === 0 ? [suspects.slice(at, at + size)] : []))
  /** Returns the faults that the entries have injected, or null if problems remain without them. */
  const tryRemoving = (entries: readonly FaultEntry[]): Recording['faults'] | null => {
    const variant = entries.length === suspects.length ? withoutFaults : record(removeFaults(scenario, entries))
    return measureProblems(variant) <= measureProblems(withoutFaults) ? listInjected(entries, recording, variant) : null
  }
  let culprits: Recording['faults'] = groups.flatMap((group) => tryRemoving(group) ?? [])
  if (culprits.length === 0) {
    let removed = suspects
    culprits = listInjected(suspects, recording, withoutFaults)
    for (const group of groups) {
      const fewer = removed.filter((entry) => !group.includes(entry))
      const injected = tryRemoving(fewer)
      if (injected !== null) [removed, culprits] = [fewer, injected]
    }
  }
  const ids = identifyFaults(recording)
  return culprits.flatMap((fault) => ids.get(fault) ?? [])
}
