/** Says why jobs failed. If the cause is the lag or a lasting fault, a reader can change its size. */

import { clusterOf } from '@fourtwelve/protocol'
import { joinWords } from '@fourtwelve/text'
import { createLagControl, type LagControl } from '../lag/lag-control.ts'
import { listCausingFaults, type Cause } from '../recording/problems.ts'
import { firstProblem, isAffected, type RecordedFault, type Recording } from '../recording/recording.ts'
import { ENDED_BY, lastingFaults, nodeOf, type LastingFault } from './lasting-faults.ts'
import { clientJobs, type RecordingWithSteps } from './run-data.ts'

/** A time of the scenario that can be changed: the lag, or how long a fault lasts. */
export interface Handle extends LagControl {
  /** The value in the original run, in milliseconds. */
  readonly initial: number
}

export const createHandle = (initial: number): Handle => ({ ...createLagControl(initial), initial })

/** Of the lasting faults that belong to the cause, returns the one during which the most problems began. */
export function findFault(recording: RecordingWithSteps, cause: Cause | null): LastingFault | null {
  const problems = problemTimes(recording)
  const causing = cause === null ? recording.faults : listCausingFaults(recording, cause)
  const faults = lastingFaults(recording).filter(({ fault, node, began }) =>
    causing.some((each) => each.fault === fault && each.at === began && nodeOf(each) === node),
  )
  const counts = faults.map(({ began, ended }) => problems.filter((time) => time >= began && time <= ended).length)
  return faults[counts.indexOf(Math.max(...counts))] ?? null
}

const VERBS: Readonly<Record<string, string>> = {
  'step-down': 'stepped down',
  restart: 'restarted',
  seal: 'was sealed',
}

/** Describes one or more faults in a sentence, such as `n0 stepped down.` */
export function describeFaults(faults: readonly RecordedFault[], { nodes: all }: Recording): string {
  const kinds = [...new Set(faults.map(({ fault }) => fault))]
  if (kinds.length > 1) return `The cluster had the faults ${joinWords(kinds)}.`
  const [kind = ''] = kinds
  const links = kind === 'cut' ? faults.map(({ target }) => target.split('->')) : []
  const isolated = all.find((node) => {
    const peers = all.filter((other) => other !== node && clusterOf(other) === clusterOf(node))
    const ends = links.flatMap((link) => (link.includes(node) ? link : []))
    return peers.length > 1 && ends.length === 2 * links.length && peers.every((peer) => ends.includes(peer))
  })
  if (isolated !== undefined) return `${isolated} was isolated.`
  const nodes = [...new Set(faults.map((fault) => nodeOf(fault) || 'The cluster'))]
  const verb = VERBS[kind] ?? ENDED_BY[kind]?.past ?? `had the fault “${kind}”`
  return `${joinWords(nodes)} ${nodes.length > 1 ? verb.replace(/^was/, 'were') : verb}.`
}

/** Returns the time of each unsuccessful job's first problem. Without jobs, returns the times of affected requests. */
function problemTimes(recording: RecordingWithSteps & Recording): readonly number[] {
  const jobs = clientJobs(recording)
  return jobs.length === 0
    ? recording.requests.filter(isAffected).map(({ began }) => began)
    : jobs.flatMap((job) => (job.outcome === 'right' ? [] : [firstProblem(recording, job)]))
}
