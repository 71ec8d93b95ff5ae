/** Shows how far each phase of a run has come. */

import { formatDuration, micros, seconds, wholeSeconds, type Micros } from '@fourtwelve/protocol'
import type { OnProgress } from '@fourtwelve/scenario/simulated'
import type { ShowActivity } from '../../terminal/activity.ts'

/**
 * Returns a listener that shows how far a simulation has come. Without a `planned` duration, it shows only `doing`,
 * because the phase then consists of many short runs, whose times say nothing about its progress.
 */
export function watchPhase(show: ShowActivity, doing: string, planned?: number): OnProgress {
  if (planned === undefined) return () => show(doing)
  const describe = (time: Micros): string =>
    `at ${formatDuration(seconds(wholeSeconds(time)))}${time < planned ? ` of ${formatDuration(micros(planned))}` : ''}`
  return (time) => show(doing, () => describe(time))
}
