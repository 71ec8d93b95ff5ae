/** Reads the file or directory that `--baseline` names, and finds the counterpart of each scenario file in it. */

import { isMapping } from '@fourtwelve/protocol'
import type { ReadText } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { normalizePath, pairFiles, skipComparison, type Compared, type NamedFile } from '@fourtwelve/verdict'
import { describeEarlierFile, isDirectory, listEarlierFiles, type EarlierFile } from './earlier-files.ts'
import { readJsonValues } from './json-values.ts'
import type { SavedFile } from './saved-results.ts'
import { SAVING_COMMANDS, type SavingCommand } from './saving-commands.ts'

export type Partner = EarlierFile | SavedFile

interface NewFile extends NamedFile {
  readonly hasClients: boolean
}

const BASELINE_BYTES_MAX = 64 * 1024 * 1024

/**
 * Returns whether the baseline must be a saved result. An earlier scenario cannot stand in for the measurement of a
 * real cluster or a real program.
 */
const needsResult = (command: SavingCommand): boolean => command === 'against' || command === 'program'

/** Reads a baseline that is a file. Returns null if an older release saved it without samples. */
async function readBaseline(
  path: string,
  command: SavingCommand,
  readText: ReadText,
): Promise<readonly Partner[] | null> {
  const refuse = (problem: string): never => {
    const advice = needsResult(command) ? 'Save' : 'Name the earlier scenario or its directory, or save'
    throw new UserError(
      `--baseline ${path} ${problem}. ${advice} a result: npx fourtwelve ${SAVING_COMMANDS[command]} > baseline.json`,
    )
  }
  const read = readText(path, BASELINE_BYTES_MAX)
  if ('error' in read) return refuse(`cannot be read: ${read.error}`)
  const { text } = read
  if (text.trim() === '')
    return refuse("is empty. If this command's output is redirected to it, the shell has emptied it")
  const isJson = /\.(?:nd)?json$/i.test(path) ? true : !/\.ya?ml$/i.test(path) && /^[{[]/m.test(text)
  const json = isJson ? readJsonValues(text) : null
  if (json !== null && 'problem' in json) return refuse(json.problem)
  if (json === null || isScenario(json.values))
    return needsResult(command)
      ? refuse(
          `is no saved result, and only a result has the figures of ${command === 'program' ? 'a command' : 'a real cluster'}`,
        )
      : [describeEarlierFile(path, path, readText)]
  // This module is loaded on demand, because its schemas are not needed if the baseline is a scenario file.
  const { readSavedResult } = await import('./saved-results.ts')
  const saved = new Map<string, SavedFile>()
  for (const value of json.values) {
    const one = readSavedResult(value, command)
    if (one === null) return null
    if ('problem' in one) return refuse(one.problem)
    const key = normalizePath(one.path)
    if (saved.has(key)) return refuse(`has two results for ${one.path}, as after saving it twice with >> instead of >`)
    saved.set(key, one)
  }
  return [...saved.values()]
}

/**
 * Returns whether a JSON file is a scenario. A result of `run` also has `clients` and `steps`, but names a `scenario`.
 */
const isScenario = ([only, ...rest]: readonly unknown[]): boolean =>
  rest.length === 0 && isMapping(only) && ('clients' in only || 'steps' in only) && !('scenario' in only)

/**
 * Returns each file's counterpart in the baseline, or the outcome for a file that cannot be compared. `readText` must
 * return the same text whenever it reads a path. Throws UserError if the baseline is neither a scenario nor a result of
 * the command.
 */
export async function findPartners(
  path: string,
  command: SavingCommand,
  files: readonly NewFile[],
  readText: ReadText,
): Promise<readonly (Partner | Compared)[]> {
  const isFolder = !needsResult(command) && isDirectory(path)
  const earlier = isFolder
    ? await listEarlierFiles(
        path,
        files.map((file) => file.path),
        readText,
      )
    : await readBaseline(path, command, readText)
  if (earlier === null)
    return files.map(() => skipComparison(`${path} has no samples, because an older release saved it. Save it again.`))
  const [only] = earlier
  // A single file is paired with a single baseline whatever their paths are, if the baseline is a scenario file or a
  // result without a name, such as one that `bench` of release 2.0.0 has saved.
  const isOnlyPair =
    !isFolder &&
    files.length === 1 &&
    earlier.length === 1 &&
    only !== undefined &&
    ('location' in only || only.name === null)
  const { partners, leftOver } = isOnlyPair
    ? { partners: new Map(files.map((file) => [normalizePath(file.path), only])), leftOver: [] }
    : pairFiles(files, earlier)
  const findPartner = (file: NewFile): Partner | undefined => partners.get(normalizePath(file.path))
  const gone = leftOver.filter(({ hasClients }) => hasClients).toSorted((a, b) => (a.path < b.path ? -1 : 1))
  const hasPair = files.some((file) => file.hasClients && findPartner(file)?.hasClients === true)
  const skip = (why: string): Compared =>
    hasPair
      ? skipComparison(why, 'note')
      : skipComparison(
          `${why} No other file was compared either, so run all your scenarios, or check --baseline ${path}.`,
        )
  return files.map((file) => {
    const partner = findPartner(file)
    if (partner?.hasClients === true)
      return file.hasClients ? partner : skipComparison('The file has lost all its `clients`.')
    if (!file.hasClients) return skip('The file has no `clients`.')
    if (partner !== undefined) return skip('The earlier file has no `clients`.')
    const [first] = gone
    if (first === undefined) return skip(`The baseline has no ${file.path}.`)
    const others = gone.length === 1 ? '' : ` and ${gone.length - 1} more`
    return skipComparison(
      `The baseline has no ${file.path}, and nothing matches its ${first.path}${others}. If the file was renamed, give it the earlier ${first.name === null ? '`name`' : `\`name: ${first.name}\``}. Otherwise, add and remove files in separate changes.`,
    )
  })
}
