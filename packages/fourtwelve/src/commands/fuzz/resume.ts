/** Decides whether `fuzz FILE --save` keeps the seeds that an earlier release has run. */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { asList, isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import {
  acceptsErrors,
  applyStatedSituation,
  checksContent,
  checksNothing,
  interpretScenario,
  statesClients,
  statesRetry,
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
  const mistake = findMistake(earlier, scenario)
  if (mistake !== null) {
    const consequence = earlier.finished ? ': name a new file to search again' : ', so its seeds are run again'
    warn(`is from an earlier release, which ${mistake}${consequence}`)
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
  /** The first format of saved results whose runs no longer make the mistake. */
  readonly since: number
  readonly mistake: string
  readonly concerns: (scenario: Scenario, earlier: FileResult) => boolean
}

const listRequests = ({ steps, clients }: Scenario): readonly RequestTemplate[] => [
  ...steps.flatMap((step) => (step.kind === 'request' ? [step.request] : [])),
  ...clients.flatMap(({ flow }) => flow),
]

const requestsPath = (scenario: Scenario, pattern: RegExp): boolean =>
  listRequests(scenario).some(({ path }) => pattern.test(path))

const hasMapping = (value: JsonValue): boolean => isJsonObject(value) || asList(value).some(hasMapping)

const CORRECTIONS: readonly Correction[] = [
  { since: FORMAT_WITH_CLIENTS, mistake: "ignored the file's `client` and `balancing`", concerns: statesClients },
  {
    since: 5,
    mistake: "ignored the file's errors in requests that expect no status",
    concerns: ({ steps, clients }) =>
      steps.some((step) => step.kind === 'request' && !checksContent(step.request.expect)) ||
      clients.some(({ flow }) => flow.some(({ expect }) => expect !== null && !checksContent(expect))),
  },
  {
    since: 5,
    mistake: "ignored the file's `server.version`, `cores` or JWT claims that differ for each job",
    concerns: (scenario) => !isDeepStrictEqual(interpretScenario(scenario), applyStatedSituation(scenario)),
  },
  {
    since: 6,
    mistake: "ignored the file's errors in requests that expect only absent fields",
    concerns: (scenario) =>
      listRequests(scenario).some(({ expect }) => checksContent(expect) && !acceptsErrors(expect)),
  },
  {
    since: 6,
    mistake: "ignored the file's `max_wait` for later retries",
    concerns: ({ clients }) => clients.some(({ retry }) => retry.maxWait !== null),
  },
  {
    since: 6,
    mistake: "ignored the file's `storage: consul` for new writes",
    concerns: ({ server }) => server.switches.storage === 'consul',
  },
  {
    since: 6,
    mistake: "ignored the file's failed jobs, because of a rate above 1",
    concerns: ({ expect }) => expect.thresholds.some(checksNothing),
  },
  {
    since: 7,
    mistake: 'simulated faults and the lag after them differently',
    concerns: (scenario, { faults }) =>
      faults.length + scenario.faults.length > 0 ||
      scenario.steps.some(({ kind }) => kind === 'fault') ||
      requestsPath(scenario, /sys\/(?:step-down|seal)$/),
  },
  {
    since: 7,
    mistake: "computed other waits from the file's `retry`",
    concerns: ({ clients }) =>
      clients.some(
        ({ mitigation, retry }) => statesRetry(retry) && CLIENT_PRESETS[mitigation].retry.kind === 'exponential',
      ),
  },
  {
    since: 7,
    mistake: 'required the keys of an expected mapping to be in order',
    concerns: (scenario) =>
      listRequests(scenario).some(({ expect }) =>
        expect?.body.some((item) => item.is === 'equal' && hasMapping(item.to)),
      ),
  },
  {
    since: 7,
    mistake: 'did not apply `batch` to the tokens that jobs create',
    concerns: (scenario, { mitigation = '' }) =>
      mitigation.includes('batch') && requestsPath(scenario, /auth\/token\/create/),
  },
  {
    since: 7,
    mistake: "ignored the file's `max_writes_per_second` for some writes",
    concerns: ({ server }) => (server.max_writes_per_second ?? 0) > 0,
  },
  {
    since: 7,
    mistake: "gave a token for a child namespace its parent's policies",
    concerns: (scenario) => requestsPath(scenario, /.\/auth\/token\/create/),
  },
]

/** Says what the runs of an older format got wrong in this scenario, or returns null if no correction concerns it. */
const findMistake = (earlier: FileResult, scenario: Scenario): string | null =>
  CORRECTIONS.find(({ since, concerns }) => earlier.version < since && concerns(scenario, earlier))?.mistake ?? null
