/** Loads the scenario of `fuzz FILE` as plain data, which can be sent to worker threads and modified by the fuzzer. */

import { prepareFile } from '@fourtwelve/fuzzer'
import { isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import {
  findIgnoredFeatures,
  findProgramWarnings,
  findStorageWarnings,
  readScenarioValue,
  type ReadText,
  type Scenario,
  type Setting,
} from '@fourtwelve/scenario'
import { GivenError, startRun } from '@fourtwelve/scenario/simulated'
import { UserError } from '@fourtwelve/text'
import { dirname, resolve } from 'node:path'
import { loadScenario } from '../../inputs/load-scenario.ts'
import { readScenario } from '../../inputs/shipped-scenarios.ts'
import type { Io } from '../../terminal/io.ts'

interface LoadedFile {
  /** The scenario's name, in a form that is safe in a file name. */
  readonly name: string
  readonly file: JsonObject
  /** The file's `lag` is kept apart from `file`, because the fuzzer chooses other lags. */
  readonly ownLag: JsonValue | undefined
  /** `parsed` is the scenario with the file's own lag. */
  readonly parsed: Scenario
  /**
   * The file with the user's own thresholds, even if they check nothing. The digest of a saved part is computed from
   * it, so that parts from earlier releases still match.
   */
  readonly stated: JsonObject
}

/** Throws UserError if the file cannot be read or is invalid. */
export function loadFile(path: string, set: readonly Setting[], io: Io): LoadedFile {
  // Read the file once and reuse its text, because the path may be a pipe.
  const read = readScenario(path, io.readText)
  const readText: ReadText = (other, limit) => (other === path ? read : io.readText(other, limit))
  const warn = (warning: string): void => io.stderr.write(`${warning}\n`)
  const loaded = loadScenario(path, {
    set,
    seed: null,
    readText,
    warn,
    findWarnings: [findProgramWarnings, findIgnoredFeatures, findStorageWarnings],
  })
  if ('problems' in loaded) throw new UserError(loaded.problems.join('\n'))
  const { scenario } = loaded
  try {
    // Apply the `given` data once now, so that an error in it is reported with its line in the user's file. The worker
    // threads do not have those line numbers.
    startRun({ ...scenario, crypto: 'fake' }, { warn, realCrypto: null })
  } catch (error) {
    throw error instanceof GivenError ? new UserError(error.message) : error
  }
  const value = readScenarioValue('text' in read ? read.text : '', set)
  const { lag: ownLag, ...file } = resolveTraces(prepareFile(value, scenario), dirname(path))
  const stated = scenario.expect.thresholds.length === 0 ? file : { ...file, expect: value['expect'] ?? null }
  return { name: scenario.name.replaceAll(/[^\w-]+/g, '-'), file, ownLag, parsed: scenario, stated }
}

/**
 * Makes the paths of lag trace files absolute, so that they still work in the shrunk scenario, which is written to
 * another directory.
 */
function resolveTraces(mapping: JsonObject, directory: string): JsonObject {
  const { dist, file } = mapping
  if (dist === 'trace' && typeof file === 'string') return { ...mapping, file: resolve(directory, file) }
  const visit = (value: JsonValue): JsonValue =>
    isJsonObject(value) ? resolveTraces(value, directory) : Array.isArray(value) ? value.map(visit) : value
  const isData = (key: string): boolean => ['given', 'clients', 'body', 'expect'].includes(key)
  return Object.fromEntries(Object.entries(mapping).map(([key, value]) => [key, isData(key) ? value : visit(value)]))
}
