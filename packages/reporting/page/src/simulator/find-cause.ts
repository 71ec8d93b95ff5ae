/** Finds why jobs failed or read stale data, by simulating their scenario without its lag and without its faults. */

import { removeLag } from '@fourtwelve/comparison'
import { milliseconds } from '@fourtwelve/protocol'
import { faultSpec, type FaultName } from '@fourtwelve/runtime-contract'
import type { Scenario, Step } from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import {
  createUntestedCause,
  describeCommonError,
  listErrors,
  measureProblems,
  type Cause,
} from '../recording/problems.ts'
import { createRecorder } from '../recording/recorder.ts'
import { isOutdated, isRefused, type Recording } from '../recording/recording.ts'
import { isWrong } from '../recording/worst-job.ts'
import { refusedText, resultText } from '../frame/result-text.ts'

/** The number of kinds of faults that are tested one by one. Each takes another simulation. */
const SUSPECTS_MAX = 4
/** The lag or a fault is one of several causes only if at most this share of the problems remains without it. */
const REMAINING_SHARE_MAX = 0.5
/** Without this wait, a step could arrive at a node in the same instant as the write of the step before it. */
const SETTLING: Step = { kind: 'wait', for: milliseconds(1), note: null }

/** The kinds of faults that are removed together. An entry with random faults can have several kinds. */
type Suspect = readonly FaultName[]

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

function testCause(scenario: Scenario, recording: Recording): Cause {
  const problems = measureProblems(recording)
  const kinds = listSuspects(scenario).flat()
  const withoutFaults = kinds.length === 0 ? recording : record(removeFaults(scenario, kinds))
  // Faults are tested first, because another lag also shifts the jobs, which can then miss a short fault by chance.
  if (measureProblems(withoutFaults) === 0)
    return {
      isLag: false,
      faults: narrowFaults(scenario, 0),
      error: null,
      tests: [describeTest('faults', withoutFaults)],
    }
  const [instant, withoutLag] = recordWithoutLag(scenario)
  const remaining = measureProblems(withoutLag)
  const tests = [describeTest('lag', withoutLag)]
  if (remaining === 0) return { isLag: true, faults: [], error: null, tests }
  const withoutBoth = kinds.length === 0 ? withoutLag : record(removeFaults(instant, kinds))
  const inherent = measureProblems(withoutBoth)
  return {
    isLag:
      showsLag(recording) && remaining <= problems * REMAINING_SHARE_MAX && measureProblems(withoutFaults) > inherent,
    faults: inherent <= remaining * REMAINING_SHARE_MAX ? narrowFaults(instant, inherent) : [],
    error: describeCommonError(withoutBoth),
    tests: kinds.length === 0 ? tests : [...tests, describeTest('faults', withoutFaults)],
  }
}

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
  runWorkload(scenario, { observe: recorder.observe, onJob: recorder.job })
  return recorder.recording()
}

const showsLag = ({ requests }: Recording): boolean => requests.some((each) => isRefused(each) || isOutdated(each))

/**
 * Returns the scenario without lag, and its recording. Even at a lag of 0, a request can overtake a write that is on
 * the network or a disk. Their delays are removed only if that happens, because they can also cause timeouts.
 */
function recordWithoutLag(scenario: Scenario): readonly [Scenario, Recording] {
  const { lag, network, disk, clients } = removeLag(scenario)
  const recording = record({ ...scenario, lag })
  if (measureProblems(recording) === 0 || !showsLag(recording)) return [{ ...scenario, lag }, recording]
  const steps = scenario.steps.flatMap((step) => (step.kind === 'request' ? [step, SETTLING] : [step]))
  const instant = { ...scenario, lag, network, disk, clients, steps }
  return [instant, record(instant)]
}

const describeTest = (removed: 'lag' | 'faults', recording: Recording): string =>
  `Simulated without ${removed}: ${recording.jobs.length === 0 ? refusedText(recording) : resultText(recording.jobs, 'job')}`

/** Returns the suspect without which only the `inherent` share of problems remains, or else all kinds of faults. */
function narrowFaults(scenario: Scenario, inherent: number): Suspect {
  const suspects = listSuspects(scenario)
  const tested = suspects.length === 1 ? [] : suspects.slice(0, SUSPECTS_MAX)
  return tested.find((kinds) => measureProblems(record(removeFaults(scenario, kinds))) <= inherent) ?? suspects.flat()
}

const listKinds = (row: Scenario['faults'][number]): Suspect =>
  row.kind === 'once' ? [row.fault.kind] : row.faults.map(({ kind }) => kind)

/** Leaves out the faults that only end another, and `backup`, which only prepares `restore`. */
function listSuspects({ faults, steps }: Scenario): readonly Suspect[] {
  const all = [...faults.map(listKinds), ...steps.flatMap((step) => (step.kind === 'fault' ? [[step.fault.kind]] : []))]
  const endings = new Set(
    all.flat().flatMap((kind) => (faultSpec(kind).endedBy === kind ? [] : [faultSpec(kind).endedBy])),
  )
  const suspects = all.filter((kinds) => kinds.some((kind) => kind !== 'backup' && !endings.has(kind)))
  return [...new Map(suspects.map((kinds) => [kinds.join(), kinds])).values()]
}

function removeFaults(scenario: Scenario, kinds: Suspect): Scenario {
  const removed = new Set(kinds.flatMap((kind) => [kind, faultSpec(kind).endedBy]))
  return {
    ...scenario,
    faults: scenario.faults.filter((row) => !listKinds(row).every((kind) => removed.has(kind))),
    steps: scenario.steps
      .filter((step) => step.kind !== 'fault' || !removed.has(step.fault.kind))
      // Without a failover, the node that a step waits for would never become active.
      .map((step) => (step.kind === 'wait-until-active' ? { ...step, node: null } : step)),
  }
}
