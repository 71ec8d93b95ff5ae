/** Reads the user's files, writes a scenario, and simulates it once to check that it works. */

import type { SavedProbe } from '@fourtwelve/probe'
import { describeRead, dryRun, hasStandbyReads, isCovered, listReadsWithinLag } from '@fourtwelve/comparison'
import { DIALECTS, sumBy, type DialectName, type JsonObject } from '@fourtwelve/protocol'
import { GivenError } from '@fourtwelve/scenario/simulated'
import { formatProblem, parseScenario, type Scenario } from '@fourtwelve/scenario'
import { count, UserError } from '@fourtwelve/text'
import { CLIENTS_DEFAULT, takeName } from './jobs/clients.ts'
import { listHandOvers } from './jobs/hand-overs.ts'
import type { Holding } from './jobs/pauses.ts'
import { createExampleWorkload, findWorkload } from './jobs/workload.ts'
import { countLagErrors } from './lag/lag-count.ts'
import { describeRequest } from './lag/lag-errors.ts'
import type { SilentKind } from './lag/silent-requests.ts'
import { REQUESTS_MAX } from './log/request-log.ts'
import { findMissingLog, listMissingLogs } from './missing-logs.ts'
import { checkUserAgents } from './missing-user-agents.ts'
import { countStale } from './reads/observed.ts'
import { readInputs, type Input, type ReadFile } from './read-inputs.ts'
import {
  countFewSamples,
  findDefaultLag,
  findLongestLag,
  findMedianLag,
  GUESSED_WORST_LAGS,
  needsRaftModel,
} from './scenario/probed-lag.ts'
import { chooseServer, findsForwarding, identifyServers, STANDBYS_FORWARD } from './scenario/servers.ts'
import type { Sources } from './scenario/sources.ts'
import { describeGaps, GUESSED_LAGS, writeScenario, type WrittenScenario } from './scenario/write-scenario.ts'

export interface Imported extends Sources, WrittenScenario {
  readonly files: readonly ReadFile[]
  /** The settings under the scenario's key `server`. */
  readonly server: JsonObject
  /** The default lag in the scenario, or null if no probe has measured it. */
  readonly defaultLag: SavedProbe['lag']
  /** The lag that the probe's file states, or `raft` if the scenario uses that model instead. */
  readonly lag: SavedProbe['lag']
  readonly skippedLines: number
  /** The kinds of silent requests, each with whether a simulation of the scenario shows that they go wrong. */
  readonly silent: readonly (SilentKind & { readonly isSimulated: boolean })[]
  /** The warnings for the user, each about something that the scenario lacks or assumes. */
  readonly warnings: readonly string[]
}

/** An empty file can also mean that a log was lost, so it does not prove where the load balancer sends requests. */
const ASSUMED_ROUTING =
  'Only one node has logged requests, but the scenario sends them to all nodes. If your load balancer uses only the ' +
  'active node, write `routing: active-only` for each client.'

/**
 * Turns the input files into a scenario with about `clientsMax` clients. `stated` is the dialect that the user chose,
 * if any. Throws UserError if the files cannot be used.
 */
export async function importFiles(
  inputs: readonly Input[],
  clientsMax: number = CLIENTS_DEFAULT,
  stated?: DialectName,
): Promise<Imported> {
  const warnings: string[] = []
  const { dialect, files, log, skippedLines, config, probe, accessLog } = await readInputs(
    inputs,
    (text) => warnings.push(text),
    stated,
  )
  // An empty file is taken to be the log of a standby that got no requests.
  if (log !== null) log.hasIdleStandbys = findsForwarding(probe) || files.some(({ kind }) => kind === 'empty')
  const lagSources = { measured: findLongestLag(probe), guessed: GUESSED_WORST_LAGS[dialect] }
  const workload =
    log === null
      ? createExampleWorkload(dialect)
      : findWorkload(log, clientsMax, findHolding(dialect, probe), lagSources)
  if (workload.clients.length === 0)
    throw new UserError('the audit log has no login, and no successful request with a token: take a longer one')
  const lagCount = workload.log === null ? null : countLagErrors(workload.log, files)
  const found = { ...workload, dialect, config, probe, accessLog, lagCount }
  const sources = { ...found, missingLog: findMissingLog(found, files) }
  const written = writeScenario(sources)
  if (log?.isCutOff === true)
    warnings.push(`The log has more than ${count(REQUESTS_MAX, 'request')}, so only its earliest part is used.`)
  warnings.push(...checkUserAgents(log?.shareWithoutUserAgent ?? 0, dialect))
  warnings.push(...identifyServers(sources).warnings)
  const checked = checkScenario(written.text)
  warnings.push(...listMissingLogs(sources), ...listWarnings(sources), ...checked.warnings)
  const hasOnlyIdleStandbys =
    files.some(({ kind }) => kind === 'empty') && files.filter(({ kind }) => kind === 'audit-log').length === 1
  if (hasOnlyIdleStandbys && checked.scenario !== null && hasStandbyReads(checked.scenario))
    warnings.push(ASSUMED_ROUTING)
  const lag = needsRaftModel(dialect, probe) ? 'raft' : (probe?.lag ?? null)
  return {
    ...sources,
    ...written,
    files,
    lag,
    defaultLag: findDefaultLag(dialect, probe),
    server: chooseServer(sources),
    skippedLines,
    silent: (workload.log?.lagErrors.silent ?? [])
      .filter(({ silent }) => silent > 0)
      .map((kind) => ({ ...kind, isSimulated: checked.scenario !== null && coversKind(checked.scenario, kind) })),
    warnings,
  }
}

/**
 * The longest time for which a Vault standby delays the response to a forwarded write, in milliseconds. This is the
 * default of `best_effort_wal_wait_duration`.
 */
const HOLDING_MAX = 2_000

/**
 * Returns the milliseconds for which a standby delays the response to a forwarded write, or null for OpenBao, which
 * does not delay it. A Vault standby waits until it has applied the write, so the delay is taken to be the probed
 * median lag of the slowest standby, up to HOLDING_MAX. It is 0 if no lag was measured.
 */
function findHolding(dialect: DialectName, probe: SavedProbe | null): Holding {
  if (dialect === 'openbao') return null
  return Math.min(HOLDING_MAX, findMedianLag(probe))
}

function listWarnings({ dialect, log, clients, config, probe }: Sources): readonly string[] {
  const folded = sumBy(clients, ({ others }) => others.length)
  const unsimulatedHandOvers = listHandOvers(clients).filter(({ isSimulated }) => !isSimulated).length
  const polling = clients
    .filter(
      ({ kind, observed }) => countStale(observed) > 0 && kind.wait === null && !kind.traits.includes('reads-back'),
    )
    .map(({ name }) => name)
  const rough = needsRaftModel(dialect, probe)
    ? 'the lag of a healthy cluster, `raft` (up to 100ms)'
    : 'the whole range that the lag may be in'
  const guess = `so the lag is a guess: ${GUESSED_LAGS[dialect] === 'raft' ? 'up to 100ms, as in a healthy cluster' : GUESSED_LAGS[dialect]}`
  const candidates = [
    log === null && 'There is no audit log, so the jobs are an example.',
    probe === null && `No file from \`probe\` was given, ${guess}. Measure it with \`fourtwelve probe --save FILE\`.`,
    log !== null && log.gaps > 0 && describeGaps(log),
    findsForwarding(probe) && STANDBYS_FORWARD,
    probe?.lag === null &&
      !findsForwarding(probe) &&
      `The probe measured no lag, ${guess}. ${probe.summary ?? ''}`.trim(),
    probe?.lag != null &&
      probe.standbys.some(({ state = 'measured' }) => state !== 'measured') &&
      `The lag is only that of the standbys that the probe could measure. ${probe.summary ?? ''}`.trim(),
    countFewSamples(probe) !== null &&
      'The probe took few samples, so the lag is rough. A longer --duration gives more.',
    probe?.rough_lag !== undefined &&
      `The probe ran at a low rate, so the scenario has ${rough}. If your quotas have room, probe again with --rate 50.`,
    probe !== null &&
      probe.product !== dialect &&
      `The probe measured ${DIALECTS[probe.product].product}, but the scenario simulates ${DIALECTS[dialect].product}, as --dialect says.`,
    polling.length > 0 &&
      `The stale reads of ${polling.join(', ')} do not count as failures, because no hand-over was found for them. ` +
        'If those jobs need the latest write, mark it with `hand_over` in the scenario, and their read with `after`.',
    unsimulatedHandOvers > 0 &&
      `The scenario lacks ${count(unsimulatedHandOvers, 'hand-over')}, so \`compare\` may call a choice safe that is not. Raise --clients.`,
    folded > 0 &&
      `Similar clients stand in for ${count(folded, 'smaller kind')} of jobs, so \`compare\` will not name their roles. To keep more kinds, raise --clients.`,
  ]
  return [...candidates.filter((text) => text !== false), ...(config?.warnings ?? [])]
}

/** Whether the scenario has rows for a kind of silent request, and its jobs cover all of them. */
function coversKind(scenario: Scenario, kind: SilentKind): boolean {
  const { lagErrors = [], unsimulatedReads = [] } = scenario
  const rows = [...lagErrors.filter(({ isSilent }) => isSilent), ...unsimulatedReads].filter(
    ({ client, request }) => client === takeName(kind.role, '', new Set()) && request === describeRequest(kind),
  )
  return rows.length > 0 && rows.every((row) => isCovered(row, scenario))
}

interface CheckedScenario {
  /** The scenario is null if the user must edit it first. */
  readonly scenario: Scenario | null
  readonly warnings: readonly string[]
}

/**
 * Parses the scenario and simulates it without lag. Returns a warning if it is invalid or a job fails, because such a
 * failure would make every mitigation look useless. Otherwise, warns of the first unsimulated read that may have been
 * stale.
 */
function checkScenario(text: string): CheckedScenario {
  const parsed = parseScenario(text, { file: 'the scenario' })
  const explain = (problem: string): CheckedScenario => ({
    scenario: null,
    warnings: [`Edit the scenario before you compare: ${problem}`],
  })
  if ('problems' in parsed) return explain(parsed.problems.map(formatProblem).join('; '))
  try {
    const { error } = dryRun(parsed.scenario)
    if (error !== null) return explain(`even without lag, a job fails with ${error}`)
    const warnings = listReadsWithinLag(parsed.scenario)
      .slice(0, 1)
      .map((read) => `${describeRead(read)} See \`unsimulated_reads\` in the scenario.`)
    return { scenario: parsed.scenario, warnings }
  } catch (error) {
    if (error instanceof GivenError) return explain(error.message)
    throw error
  }
}
