/** Decides whether `fuzz FILE --save` keeps the seeds that an earlier release has run. */

import {
  acceptsErrors,
  applyStatedSituation,
  checksContent,
  checksNothing,
  interpretScenario,
  statesClients,
  type RequestTemplate,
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

interface Correction {
  /** The first format of saved results whose runs no longer ignore the part of the scenario that `ignored` names. */
  readonly since: number
  readonly ignored: string
  readonly concerns: (scenario: Scenario) => boolean
}

const listRequests = ({ steps, clients }: Scenario): readonly RequestTemplate[] => [
  ...steps.flatMap((step) => (step.kind === 'request' ? [step.request] : [])),
  ...clients.flatMap(({ flow }) => flow),
]

const CORRECTIONS: readonly Correction[] = [
  { since: FORMAT_WITH_CLIENTS, ignored: '`client` and `balancing`', concerns: statesClients },
  {
    since: 5,
    ignored: 'errors in requests that expect no status',
    concerns: ({ steps, clients }) =>
      steps.some((step) => step.kind === 'request' && !checksContent(step.request.expect)) ||
      clients.some(({ flow }) => flow.some(({ expect }) => expect !== null && !checksContent(expect))),
  },
  {
    since: 5,
    ignored: '`server.version`, `cores` or JWT claims that differ for each job',
    concerns: (scenario) => !isDeepStrictEqual(interpretScenario(scenario), applyStatedSituation(scenario)),
  },
  {
    since: 6,
    ignored: 'errors in requests that expect only absent fields',
    concerns: (scenario) =>
      listRequests(scenario).some(({ expect }) => checksContent(expect) && !acceptsErrors(expect)),
  },
  {
    since: 6,
    ignored: '`max_wait` for later retries',
    concerns: ({ clients }) => clients.some(({ retry }) => retry.maxWait !== null),
  },
  {
    since: 6,
    ignored: '`storage: consul` for new writes',
    concerns: ({ server }) => server.switches.storage === 'consul',
  },
  {
    since: 6,
    ignored: 'failed jobs, because of a rate above 1',
    concerns: ({ expect }) => expect.thresholds.some(checksNothing),
  },
]

/** Names the part of the scenario that the runs of an older format ignored, or returns null if there is none. */
const findIgnored = ({ version }: FileResult, scenario: Scenario): string | null =>
  CORRECTIONS.find(({ since, concerns }) => version < since && concerns(scenario))?.ignored ?? null
