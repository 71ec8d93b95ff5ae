/** Decides whether `fuzz FILE --save` keeps the seeds that an earlier release has run. */

import {
  applyStatedSituation,
  checksContent,
  interpretScenario,
  statesClients,
  type Scenario,
} from '@fourtwelve/scenario'
import { isDeepStrictEqual } from 'node:util'
import { FILE_RESULT_VERSION, type FileResult } from '../../fuzzing/file-result.ts'

/** Since this format, runs apply `client` and `balancing`, and shrinking lowers the lag first. */
const FORMAT_WITH_CLIENTS = 4

/** Returns the result from which a search continues. `earlier` is the saved result, and `start` an empty one. */
export function resume(
  earlier: FileResult | null,
  start: FileResult,
  scenario: Scenario,
  warn: (warning: string) => void,
): FileResult {
  if (earlier === null || earlier.version === FILE_RESULT_VERSION) return earlier ?? start
  const ignored = findIgnored(earlier, scenario)
  if (ignored !== null) {
    const consequence = earlier.finished ? ': name a new file to search again' : ', so its seeds are run again'
    warn(`is from an earlier release, which ignored the file's ${ignored}${consequence}`)
    return earlier.finished ? earlier : start
  }
  if (earlier.finished) {
    if (earlier.finding !== null && earlier.version < FORMAT_WITH_CLIENTS)
      warn('has the finding of an earlier release: name a new file to shrink it again')
    return earlier
  }
  // A seed of this file gives the same runs in every format, and nothing has been shrunk yet.
  const { version, digest, earlier_digests = [] } = start
  return { ...earlier, version, digest, earlier_digests }
}

/** Names the part of the scenario that the runs of an older format ignored, or returns null if there is none. */
function findIgnored({ version }: FileResult, scenario: Scenario): string | null {
  if (version < FORMAT_WITH_CLIENTS && statesClients(scenario)) return '`client` and `balancing`'
  const { steps, clients } = scenario
  const hasUncheckedErrors =
    steps.some((step) => step.kind === 'request' && !checksContent(step.request.expect)) ||
    clients.some(({ flow }) => flow.some(({ expect }) => expect !== null && !checksContent(expect)))
  if (hasUncheckedErrors) return 'errors in requests that expect no status'
  return isDeepStrictEqual(interpretScenario(scenario), applyStatedSituation(scenario))
    ? null
    : '`server.version`, `cores` or JWT claims that differ for each job'
}
