/** Sweeps a scenario file. At each point, the file is run as `run --set PATH=VALUE` would run it. */

import {
  formatValue,
  isBaseline,
  isList,
  nextValues,
  planVerdictSearch,
  tryMitigation,
  type Axis,
  type Coordinates,
  type Mitigation,
} from '@fourtwelve/comparison'
import { formatDuration, getOrCreate, groupBy, sumBy } from '@fourtwelve/protocol'
import {
  describeFullNode,
  figureRow,
  hasFullNode,
  reproCommand,
  SWEEP_MODEL,
  type Place,
  type SweepRow,
} from '@fourtwelve/report'
import {
  convertFlag,
  readScenarioValue,
  type ReadText,
  type Scenario,
  type Setting,
  type Warn,
} from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { loadRun } from '../../inputs/load-run.ts'
import { applyCoordinates } from '../../inputs/over-option.ts'
import { readScenario } from '../../inputs/shipped-scenarios.ts'
import { checkGiven, listFlags, readStalls } from '../../inputs/workload.ts'
import { estimateJobs } from '../../runners/estimate-jobs.ts'
import { defaultMitigation } from './choose-mitigations.ts'
import type { SubjectOptions, SweptSubject } from './subject.ts'

interface JudgedFile {
  /** Loads the scenario with the values of a point. Throws UserError if `run` would refuse those values. */
  readonly load: (at: Coordinates, warn?: Warn) => Scenario
  /** Returns the file as JSON text, with the values of a point. */
  readonly write: (at: Coordinates) => string
  readonly listSettings: (at: Coordinates) => readonly Setting[]
}

/** The files that a sweep has read. `readText` adds to `texts`, and returns the same text whenever it reads a path. */
export interface ReadFiles {
  readonly texts: ReadonlyMap<string, ReturnType<ReadText>>
  readonly readText: ReadText
}

/** These paths set a node's work or its capacity. In a sweep over one, a value with a full node does not work. */
const LOAD_PATH = /(?:^|\.)(?:rate|arrival|sessions|standbys|cores|active_busy|service_time)(?:\.|$)/

export function openJudgedFile(
  file: string,
  options: SubjectOptions,
  { texts, readText }: ReadFiles,
  axis: Axis,
): SweptSubject {
  const { over } = options
  const stalls = convertStalls(options)
  const listSettings = (at: Coordinates): readonly Setting[] => {
    const here = applyCoordinates(options, over, at)
    return [...(here.set ?? []), ...stalls, ...listFlags(here)]
  }
  const parse: JudgedFile['load'] = (at, warn) => {
    const { seed } = options
    const flags = { set: listSettings(at), ...(seed !== undefined && { seed }), acceptsOnlyInvariants: false }
    const loaded = loadRun(file, flags, readText, warn)
    if ('problems' in loaded) throw new UserError(loaded.problems.join('\n'))
    return loaded.scenario
  }
  const scenarios = new Map<string, Scenario>()
  const load: JudgedFile['load'] = (at, warn) =>
    warn === undefined ? getOrCreate(scenarios, JSON.stringify(listSettings(at)), () => parse(at)) : parse(at, warn)
  const describeRun = (at: Coordinates, mitigation: string) => ({
    file,
    set: listSettings(at),
    seed: load(at).seed,
    // In a sweep, `none` stands for the file as it is.
    mitigation: mitigation === 'none' ? undefined : mitigation,
  })
  const write = (at: Coordinates): string => {
    const source = readScenario(file, readText)
    return JSON.stringify('text' in source ? readScenarioValue(source.text, listSettings(at)) : null)
  }
  const variesLoad = over.some(({ name }) => LOAD_PATH.test(name))
  return {
    head: { axes: over.map(({ values, ...scale }) => ({ ...scale, is_range: !isList(values) })) },
    scenarioAt: (at) => load(at),
    describePlace: (at) => ({ values: listValues(over, at) }),
    listMitigations: () => [defaultMitigation('none')],
    search: (range, measured) =>
      nextValues(
        planVerdictSearch(axis, range),
        measured.map(({ x, row }) => ({ x, obstacles: row.run?.obstacles ?? [] })),
      ),
    check: (places, mitigations) =>
      checkPoints(
        { load, write, listSettings },
        over,
        places,
        mitigations.filter((one) => !isBaseline(one)),
      ),
    isShort: (places) => isSearchTooShortForThreads(places.map((at) => load(at))),
    measureIn: (pool) => async (at, mitigation) => {
      const { totals, summary, whyInvalid } = await pool.judge({ ...describeRun(at, mitigation.name), texts })
      const row: SweepRow = {
        ...figureRow({ mitigation, totals }, load(at)),
        model: SWEEP_MODEL,
        ...(whyInvalid.length === 0 ? {} : { why_invalid: whyInvalid }),
      }
      const isFull = variesLoad && summary.verdict === 'pass' && hasFullNode(row)
      return { ...row, run: isFull ? { ...summary, obstacles: ['full'], why: describeFullNode(row) } : summary }
    },
    writeCommand: (at, mitigation) => reproCommand(describeRun(at, mitigation)),
  }
}

/** V8 needs about this many jobs to optimize the code of a search, and would need them again in each thread. */
const SEARCHED_JOBS_IN_THIS_THREAD_MAX = 3_000

/**
 * Returns whether a sweep's search is too short to gain from threads. Only its first points count, because each later
 * point mostly has to wait for the result of the previous one.
 */
const isSearchTooShortForThreads = (firstPoints: readonly Scenario[]): boolean =>
  sumBy(firstPoints, estimateJobs) <= SEARCHED_JOBS_IN_THIS_THREAD_MAX

/** Turns `--stalls` into a setting, because `run` lacks that flag. */
function convertStalls(options: SubjectOptions): readonly Setting[] {
  const stalls = readStalls(options)
  if (stalls === undefined) return []
  const [every, add, time] = [stalls.every, stalls.add, stalls.for].map((one) => formatDuration(one))
  return convertFlag('lag.spikes', `{ every: ${every}, add: ${add}, for: ${time} }`, `--stalls ${options.stalls}`)
}

const listValues = (over: readonly Axis[], at: Coordinates): NonNullable<Place['values']> =>
  Object.fromEntries(
    over.map((axis) => {
      const value = at[axis.name] ?? 0
      return [axis.name, axis.kind === 'text' ? formatValue(axis, value) : value]
    }),
  )

/**
 * Throws UserError if the file is invalid at one of the `places`, or if a swept value would have no effect. Returns the
 * warnings about replaced values, and of the others only those that hold at all places, because a range may begin with
 * a useless value, such as 0 retries.
 */
function checkPoints(
  file: JudgedFile,
  over: readonly Axis[],
  places: readonly Coordinates[],
  mitigations: readonly Mitigation[],
): readonly string[] {
  const warnings: string[] = []
  const overrides: string[] = []
  const points = places.map((at) => {
    const own = new Set<string>()
    const scenario = file.load(at, (warning, { code }) =>
      code === 'replaced' ? overrides.push(warning) : own.add(warning),
    )
    warnings.push(...own)
    return { at, scenario }
  })
  if (new Set(points.map(({ scenario }) => scenario.clients.length === 0)).size > 1)
    throw new UserError('a value of --over leaves no `clients`: remove that value')
  if (over.some(({ name }) => name.startsWith('given'))) for (const { scenario } of points) checkGiven(scenario)
  for (const mitigation of mitigations)
    for (const { at, scenario } of points) {
      const changed = tryMitigation(mitigation, scenario)
      if (!('reason' in changed)) continue
      const values = file.listSettings(at).filter(([path]) => over.some(({ name }) => name === path))
      const place = values.map((setting) => setting.join('=')).join(', ')
      throw new UserError(
        `--only ${mitigation.name} does not apply at ${place} (${changed.reason}): remove one of them`,
      )
    }
  for (const axis of over) checkEffect(file, axis, places, mitigations)
  const common = [...groupBy(warnings, (text) => text)].filter(([, { length }]) => length === places.length)
  return [...overrides, ...common.map(([text]) => text)]
}

/** Throws UserError if a flag or a mitigation overrides the swept values, so that they all give the same scenario. */
function checkEffect(
  file: JudgedFile,
  axis: Axis,
  places: readonly Coordinates[],
  mitigations: readonly Mitigation[],
): void {
  const { name } = axis
  const { [name]: first = 0, ...others } = places[0] ?? {}
  const values = new Set(places.map((at) => at[name] ?? first))
  const along = Array.from(values, (value) => ({ ...others, [name]: value }))
  const countDifferent = (all: readonly unknown[]): number => new Set(all.map((one) => JSON.stringify(one))).size
  if (along.length > 1 && countDifferent(along.map(file.write)) === 1)
    throw new UserError(`--over ${name} has no effect, because another flag replaces its values: remove that flag`)
  // If the axis has only one value, that value is compared with the file's own.
  const scenarios = (along.length === 1 && mitigations.length > 0 ? [...along, others] : along).map((at) =>
    file.load(at),
  )
  for (const mitigation of mitigations)
    if (countDifferent(scenarios.map((one) => tryMitigation(mitigation, one))) < countDifferent(scenarios))
      throw new UserError(
        `--only ${mitigation.name} would replace the values of --over ${name}: remove it from --only, or vary another path`,
      )
}
