/** Loads the file of a sweep over a path. At each point, the file is run as `run --set PATH=VALUE` would run it. */

import { tryMitigation, type Axis, type Coordinates, type Mitigation } from '@fourtwelve/comparison'
import { getOrCreate, groupBy } from '@fourtwelve/protocol'
import { reproCommand } from '@fourtwelve/report'
import { readScenarioValue, type ReadText, type Scenario, type Setting } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { loadRun } from '../../inputs/load-run.ts'
import { applyCoordinates } from '../../inputs/over-option.ts'
import { readScenario } from '../../inputs/shipped-scenarios.ts'
import { checkGiven, listFlags, type WorkloadOptions } from '../../inputs/workload.ts'
import type { PointTask } from '../../runners/judge-point.ts'

interface JudgedFile {
  /** Reads a file. It returns the same text whenever it reads the same path. */
  readonly readText: ReadText
  /** Loads the scenario with the values of a point. Throws UserError if `run` would refuse those values. */
  readonly load: (at: Coordinates, warn?: (warning: string) => void) => Scenario
  /** Returns the file as JSON text, with the values of a point. */
  readonly write: (at: Coordinates) => string
  readonly listSettings: (at: Coordinates) => readonly Setting[]
  readonly createTask: (at: Coordinates, mitigation: Mitigation) => PointTask
  readonly writeCommand: (at: Coordinates, mitigation: string) => string
}

/** Opens the file of a sweep over a path. `path` is the swept path that error messages name. */
export function openJudgedFile(
  file: string | undefined,
  path: string,
  options: WorkloadOptions & { readonly over: readonly Axis[] },
  read: ReadText,
): JudgedFile {
  if (file === undefined)
    throw new UserError(
      `--over ${path} needs a scenario file, because the built-in jobs vary only in lag, standbys and rate: name a file, or write one with \`fourtwelve init\``,
    )
  if (options.stalls !== undefined)
    throw new UserError(
      `--stalls cannot be used with --over ${path}, because \`run\` judges each value: state the stalls in the file, under lag.spikes`,
    )
  const texts = new Map<string, ReturnType<ReadText>>()
  const readText: ReadText = (name, ...rest) => getOrCreate(texts, name, () => read(name, ...rest))
  const listSettings = (at: Coordinates): readonly Setting[] => {
    const here = applyCoordinates(options, options.over, at)
    return [...(here.set ?? []), ...listFlags(here)]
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
  return {
    readText,
    load,
    listSettings,
    write(at) {
      const source = readScenario(file, readText)
      return JSON.stringify('text' in source ? readScenarioValue(source.text, listSettings(at)) : null)
    },
    createTask: (at, { name }) => ({ ...describeRun(at, name), texts }),
    writeCommand: (at, mitigation) => reproCommand(describeRun(at, mitigation)),
  }
}

/**
 * Checks the points in `places` before a sweep starts. Throws UserError if the file is invalid at one of them, or if a
 * swept value would have no effect. `warn` gets only the warnings that hold at all points, because a range may begin
 * with a useless value, such as 0 retries.
 */
export function checkPathSweep(
  file: JudgedFile,
  over: readonly Axis[],
  places: readonly Coordinates[],
  mitigations: readonly Mitigation[],
  warn: (warning: string) => void,
): void {
  const warnings: string[] = []
  const points = places.map((at) => {
    const own = new Set<string>()
    const scenario = file.load(at, (warning) => own.add(warning))
    warnings.push(...own)
    if (scenario.clients.length === 0) throw new UserError('a value of --over leaves no `clients`: remove that value')
    return { at, scenario }
  })
  for (const [warning, { length }] of groupBy(warnings, (text) => text)) if (length === places.length) warn(warning)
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
