/**
 * The source of a scenario is what `--json` saves to simulate it again: the text of its file, its traces and its flags.
 * The parsed scenario is not saved, so that its shape is free to change between releases.
 */

import { micros, type JsonObject } from '@fourtwelve/protocol'
import { findProblemPlace } from '@fourtwelve/report'
import { readScenarioValue, type ReadText, type Scenario, type Setting, type TraceSource } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import type { Definition, Sample, Samples } from '@fourtwelve/verdict'
import { loadMitigation } from '../inputs/load-mitigation.ts'
import { loadRun } from '../inputs/load-run.ts'
import { openTraces } from '../inputs/load-scenario.ts'
import { readScenario } from '../inputs/shipped-scenarios.ts'

/**
 * The format number of a saved result. The results of release 2.0.0 have no number, and count as format 1. Format 3 has
 * placeholders for the secrets of `--set`, and adds `flags.masked`.
 */
export const BASELINE_FORMAT = 3

interface SavedTrace {
  readonly file: string
  readonly column: string
  readonly values_us: readonly number[]
}

export interface Source {
  readonly text: string
  readonly traces: readonly SavedTrace[]
}

export interface SourceFlags {
  readonly set: readonly Setting[]
  readonly seed: number | null
  readonly mitigation: string | null
  /**
   * This field is present if `set` has placeholders. `changes_result` says whether the scenario needs the real values,
   * and `result` is a digest of its simulation with them.
   */
  readonly masked?: { readonly changes_result: boolean; readonly result: string | null } | undefined
}

interface GivenFlags {
  readonly set: readonly Setting[]
  readonly seed?: number | undefined
  readonly mitigation?: string | undefined
}

export const pickFlags = ({ set, seed, mitigation }: GivenFlags): SourceFlags => ({
  set: set.map(([path, value]) => [path, value]),
  seed: seed ?? null,
  mitigation: mitigation ?? null,
})

/**
 * Starts recording a file's source. Pass `traces` to the file's loader, so that each trace it reads is added to
 * `source`.
 */
export function recordSource(
  file: string,
  set: readonly Setting[],
  readText: ReadText,
): { readonly source: Source; readonly traces: TraceSource } {
  const read = readScenario(file, readText)
  const readTrace = openTraces(file, set, readText)
  const saved: SavedTrace[] = []
  return {
    source: { text: 'text' in read ? read.text : '', traces: saved },
    traces(path, column) {
      const trace = readTrace(path, column)
      if ('values' in trace && !saved.some((one) => one.file === path && one.column === column))
        saved.push({ file: path, column, values_us: trace.values })
      return trace
    },
  }
}

/** Describes a scenario for a comparison. The flags must already be applied to `scenario`. */
export function createDefinition(
  scenario: Scenario,
  { text, traces }: Source,
  { set, mitigation }: SourceFlags,
): Definition {
  const written: JsonObject = {
    ...readScenarioValue(text, set),
    seed: scenario.seed,
    ...(mitigation !== null && { '--mitigation': mitigation }),
    traces: Object.fromEntries(traces.map(({ file, column, values_us }) => [`${column} of ${file}`, values_us])),
  }
  return { scenario, written }
}

/**
 * The loaded scenario, or a `problem`. The problem quotes nothing from the file, because it is published in Markdown
 * and JUnit.
 */
export type LoadedDefinition = Definition | { readonly problem: string }

async function load(
  file: string,
  flags: SourceFlags,
  readText: ReadText,
  { source, traces }: ReturnType<typeof recordSource>,
): Promise<LoadedDefinition> {
  const { set, seed, mitigation } = flags
  const loaded = loadRun(file, { set, traces, ...(seed !== null && { seed }) }, readText)
  if ('problems' in loaded) {
    const [problem = ''] = loaded.problems
    const place = findProblemPlace(problem)
    return { problem: place === null ? problem : `it has an error at ${place}. Run it to see the error.` }
  }
  try {
    const mitigate = await loadMitigation(mitigation ?? undefined)
    return createDefinition(mitigate(loaded.scenario), source, flags)
  } catch (error) {
    if (error instanceof UserError) return { problem: error.message }
    throw error
  }
}

export const loadEarlierFile = (file: string, flags: SourceFlags, readText: ReadText): Promise<LoadedDefinition> =>
  load(file, flags, readText, recordSource(file, flags.set, readText))

/** Loads a scenario from its saved source, without reading a file. `file` is the path that it had when it was saved. */
export const loadSavedSource = (file: string, source: Source, flags: SourceFlags): Promise<LoadedDefinition> =>
  load(file, flags, () => ({ text: source.text }), {
    source,
    traces(path, column) {
      const saved = source.traces.find((one) => one.file === path && one.column === column)
      return saved === undefined ? { error: 'was not saved' } : { values: saved.values_us.map(micros) }
    },
  })

export const listClientSamples = (samples: Samples): Readonly<Record<string, Sample>> =>
  Object.fromEntries([...samples].flatMap(([client, sample]) => (client === null ? [] : [[client, sample]])))

/** Escapes all characters beyond ASCII in a JSON text, because the `>` of Windows PowerShell 5.1 garbles them. */
export const escapeNonAscii = (json: string): string =>
  json.replaceAll(/[\u0080-\uFFFF]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
