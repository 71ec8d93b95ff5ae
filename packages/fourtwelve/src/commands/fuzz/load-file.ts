/** Loads the scenario of `fuzz FILE` as plain data, which can be sent to worker threads and modified by the fuzzer. */

import { asObject, isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import {
  expandFile,
  findIgnoredFeatures,
  findProgramWarnings,
  findStorageWarnings,
  readScenarioValue,
  type ReadText,
  type Scenario,
  type Setting,
  type Warn,
} from '@fourtwelve/scenario'
import { GivenError, startRun } from '@fourtwelve/scenario/simulated'
import { UserError } from '@fourtwelve/text'
import { dirname, resolve } from 'node:path'
import { type Finding } from '@fourtwelve/checker'
import { loadScenario } from '../../inputs/load-scenario.ts'
import { readScenario } from '../../inputs/shipped-scenarios.ts'

interface LoadedFile {
  /** The scenario's name, in a form that is safe in a file name. */
  readonly name: string
  readonly file: JsonObject
  /** The file's `lag` is kept apart from `file`, because the fuzzer chooses other lags. */
  readonly ownLag: JsonValue | undefined
  /** `parsed` is the scenario with the file's own lag. */
  readonly parsed: Scenario
  /** The digest of a saved part is computed from this file, which spells out the implied threshold. */
  readonly stated: JsonObject
  readonly findings: readonly Finding[]
}

/** Throws UserError if the file cannot be read or is invalid. */
export function loadFile(path: string, set: readonly Setting[], readText: ReadText): LoadedFile {
  const read = readScenario(path, readText)
  const findings: Finding[] = []
  const warn: Warn = (_, finding) => void findings.push(finding)
  const loaded = loadScenario(path, {
    set,
    seed: null,
    readText,
    warn,
    findWarnings: [
      (one, written) =>
        findProgramWarnings(
          one,
          written,
          set.some(([key]) => key === 'client'),
        ),
      findIgnoredFeatures,
      findStorageWarnings,
    ],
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
  // The fuzzer chooses the node of each request and removes requests, so each needs an entry of its own.
  const value = asObject(expandFile(readScenarioValue('text' in read ? read.text : '', set)).plain)
  // The runs use fake cryptography.
  const { lag: ownLag, crypto: _, ...file } = resolveTraces(value, dirname(path))
  const name = scenario.name.replaceAll(/[^\w-]+/g, '-')
  return { name, file, ownLag, parsed: scenario, stated: writeImpliedThreshold(file, scenario), findings }
}

function writeImpliedThreshold(file: JsonObject, { clients, expect }: Scenario): JsonObject {
  if (clients.length === 0 || expect.thresholds.length > 0) return file
  return { ...file, expect: { ...asObject(file['expect']), thresholds: { wrong_jobs: ['count==0'] } } }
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
