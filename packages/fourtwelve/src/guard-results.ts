/**
 * Checks every flag that names a file to write, before its command starts. A result replaces only an empty file or an
 * earlier result of its kind, and never an input or another result of the same command.
 */

import { followLinks, holdsOtherContent, STAT_OPTIONS, type ResultKind } from '@fourtwelve/files'
import { systemError, tryOr, UserError } from '@fourtwelve/text'
import type { Command, Option } from 'commander'
import { accessSync, constants, fstatSync, statSync, type BigIntStats } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import type { Io } from './terminal/io.ts'
import { findStream, namesDirectory } from './terminal/result-file.ts'

interface Result {
  /** This is null if the command itself decides about an existing file, by resuming from it or with `--force`. */
  readonly kind: ResultKind | null
  /** The file is renamed into place, which would remove a pipe or a device. */
  readonly isRenamed?: true
}

/** Maps the names of the files that a command may write into a directory to their kinds. */
type Directory = Readonly<Record<string, ResultKind>>

/**
 * The flags that name a file to write. A key without a command applies to all commands. Every other flag with the
 * value `<file>` counts as an input, and so does every argument.
 */
const FILE_FLAGS: Readonly<Record<string, Result>> = {
  '--junit': { kind: 'JUnit report' },
  '--report': { kind: 'page' },
  '--history': { kind: 'history' },
  '--ready-file': { kind: 'ready file', isRenamed: true },
  '--save': { kind: null, isRenamed: true },
  'probe --save': { kind: 'probe result' },
  'playground --out': { kind: 'page' },
  'export --output': { kind: 'export' },
  'import --output': { kind: null },
}

/** The flags that name a directory to write into. */
const DIRECTORY_FLAGS: Readonly<Record<string, (command: Command) => Directory | Promise<Directory>>> = {
  'bench --out': ({ args }) => {
    const name = args.length === 0 ? 'forwarding' : 'jobs'
    return {
      ...(args.length === 0 && { 'forwarding.json': 'benchmark result' }),
      [`${name}.txt`]: 'benchmark table',
      [`${name}.svg`]: 'benchmark chart',
    }
  },
  // `fuzz` chooses a name that no file has.
  'fuzz --out': () => ({}),
  'mutants --out': async () => {
    const { ALL_MUTANTS } = await import('@fourtwelve/mutants')
    const names = ['baseline', ...ALL_MUTANTS.map(({ name }) => name)]
    return Object.fromEntries(names.map((name) => [`${name}.yaml`, 'failing scenario']))
  },
}

/** `import` takes this word for standard input and for standard output. */
const STANDARD_STREAM = '-'

interface Target extends Result {
  readonly flag: string
  readonly path: string
}

/** Throws UserError if a result of the parsed command cannot be written, or would destroy a file. */
export async function guardResults(command: Command, io: Io): Promise<void> {
  const inputs = command.processedArgs.flat().filter((word) => typeof word === 'string')
  const targets: Target[] = []
  for (const option of command.options) {
    const path: unknown = command.getOptionValue(option.attributeName())
    if (typeof path !== 'string' || (path === STANDARD_STREAM && command.name() === 'import')) continue
    const listed = await listTargets(command, option, path, io)
    if (listed !== null) targets.push(...listed)
    else if (option.flags.endsWith('<file>')) inputs.push(path)
  }
  if (targets.length === 0) return
  const uses = new Map(inputs.map((path) => [identify(path), 'an input of this command']))
  for (const target of targets) {
    const problem = findProblem(target, uses, io)
    if (problem !== null) throw new UserError(`${target.flag} ${target.path} ${problem}`)
    uses.set(identify(target.path), `also the file of ${target.flag}`)
  }
}

/** Returns null for a flag that writes nothing. */
async function listTargets(command: Command, option: Option, path: string, io: Io): Promise<readonly Target[] | null> {
  const flag = `--${option.name()}`
  const key = `${command.name()} ${flag}`
  const result = FILE_FLAGS[key] ?? FILE_FLAGS[flag]
  if (result !== undefined) return [{ ...result, flag, path }]
  const files = await DIRECTORY_FLAGS[key]?.(command)
  if (files === undefined) return null
  const problem = io.dirError(path)
  if (problem !== null) throw new UserError(`${flag} ${path} ${problem}`)
  return Object.entries(files).map(([name, kind]) => ({ kind, flag, path: join(path, name) }))
}

const findStats = (path: string): BigIntStats | null => tryOr(null, () => statSync(path, STAT_OPTIONS))

/** Returns the same text for all paths of a file, also through links, and even if the file does not exist yet. */
function identify(path: string): string {
  const stats = path === STANDARD_STREAM ? tryOr(null, () => fstatSync(0, STAT_OPTIONS)) : findStats(path)
  if (stats !== null) return `${stats.dev}:${stats.ino}`
  const reached = followLinks(path)
  return dirname(reached) === reached ? reached : join(identify(dirname(reached)), basename(reached))
}

function findProblem({ path, kind, isRenamed }: Target, uses: ReadonlyMap<string, string>, io: Io): string | null {
  if (path === STANDARD_STREAM) return 'names no file: name a file, or /dev/stdout'
  const stats = findStats(path)
  if (namesDirectory(path) || stats?.isDirectory() === true) return 'is a directory: name a file'
  // Writing to a pipe, a device or the command's own redirected output replaces nothing.
  if (stats !== null && (!stats.isFile() || findStream(stats) !== undefined))
    return isRenamed === true ? "is a pipe, a device or this command's output: name a file of its own" : null
  const use = uses.get(identify(path))
  if (use !== undefined) return `is ${use}: choose another file`
  if (stats === null) {
    const problem = io.dirError(dirname(path))
    return problem === null ? findNameError(path) : `cannot be written: ${dirname(path)} ${problem}`
  }
  try {
    if (kind !== null && holdsOtherContent(path, kind))
      return `would replace a file that is no ${kind} of fourtwelve: name a new file right after the flag`
    if (isRenamed !== true) accessSync(path, constants.W_OK)
    return null
  } catch (error) {
    return `cannot be replaced: ${systemError(error instanceof UserError ? error.cause : error)}`
  }
}

/** Returns the error for a path whose name is too long, or that leads into a loop of links. Otherwise returns null. */
function findNameError(path: string): string | null {
  try {
    statSync(path, { throwIfNoEntry: false })
    return null
  } catch (error) {
    return `cannot be written: ${systemError(error)}`
  }
}
