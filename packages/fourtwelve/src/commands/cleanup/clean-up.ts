/**
 * Implements `fourtwelve cleanup`: lists what earlier runs of `run --against` have left on a real cluster, asks for
 * confirmation, and removes it.
 */

import {
  connect,
  describeRemains,
  findPrefix,
  prepareCleanup,
  writeCleanupCommand,
  type Cleanup,
  type LeftRun,
} from '@fourtwelve/real-run'
import { countOutOf, formatHint, oneLine, textWidth, UserError, wrapLines } from '@fourtwelve/text'
import { EXIT, type ExitCode } from '../../terminal/exit-codes.ts'
import type { Io } from '../../terminal/io.ts'
import { textStyle } from '../../terminal/output.ts'

export interface CleanupFlags {
  readonly run?: string
  readonly yes?: true
  readonly rate?: number
}

const NEVER = new AbortController().signal

export async function cleanUp(addresses: readonly string[], flags: CleanupFlags, io: Io): Promise<ExitCode> {
  if (flags.run !== undefined && findPrefix(flags.run) !== flags.run)
    throw new UserError('--run takes the prefix of a run, such as fourtwelve-5d1c07a2be: leave it out to list them')
  const print = (text: string): void => io.stdout.write(`${wrapLines(text, textWidth(io.stdout))}\n`)
  const connection = await connect(addresses, io.env, flags.rate ?? null, NEVER)
  try {
    const cleanup = await prepareCleanup(connection, io.env, NEVER)
    const runs = cleanup.runs.filter(({ prefix }) => prefix === (flags.run ?? prefix))
    if (runs.length === 0) {
      print(`No mount, policy, entity or lockout of ${flags.run ?? 'a run'} is here.`)
      print("cleanup does not search for tokens. A run's tokens expire by themselves.")
      return EXIT.pass
    }
    for (const run of runs) print(`${describeRun(run)}\n`)
    const ended = runs.filter(({ hasEnded }) => hasEnded || flags.run !== undefined)
    const kept = runs.filter((run) => !ended.includes(run))
    for (const { prefix, endsBy } of kept) {
      const condition = endsBy === null ? 'all of it is from a run that has ended' : 'it has ended'
      print(`${prefix} is kept. If you know that ${condition}:`)
      io.stdout.write(`  ${writeCleanupCommand(connection)} --run ${prefix}\n\n`)
    }
    const code = ended.length === 0 ? EXIT.pass : await remove(cleanup, ended, flags, io, print)
    if (kept.length > 0) print(`Kept ${countOutOf(kept.length, runs.length, 'run')}, which may not have ended.`)
    return code === EXIT.pass && kept.length > 0 ? EXIT.inconclusive : code
  } finally {
    connection.close()
  }
}

function writeTitle({ prefix, endsBy, hasEnded }: LeftRun): string {
  if (endsBy === null)
    return `${prefix} has no record of a run. It may be a run of release 1.1.0, or something that a person created with such a name. It has:`
  if (hasEnded) return `${prefix} has left:`
  return `${prefix} may run until ${endsBy.toISOString().slice(0, 19).replace('T', ' ')} UTC, and has:`
}

const describeRun = (run: LeftRun): string =>
  [
    writeTitle(run),
    ...run.found.map(({ what }) => `  - ${oneLine(what)}`),
    ...(run.tokenDoubt === null
      ? []
      : [`If the run still has a token, that token is left to expire, because ${oneLine(run.tokenDoubt)}.`]),
  ].join('\n')

async function remove(
  cleanup: Cleanup,
  runs: readonly LeftRun[],
  { yes }: CleanupFlags,
  io: Io,
  print: (text: string) => void,
): Promise<ExitCode> {
  const prefixes = runs.map(({ prefix }) => prefix)
  const isAgreed =
    yes ?? /^y(?:es)?$/i.test((await io.ask?.(`Remove all of ${prefixes.join(', ')}? [y/N] `))?.trim() ?? '')
  if (!isAgreed) {
    if (io.ask === undefined) print(`${formatHint('add --yes to remove it', textStyle(io.stdout, io.env))}\n`)
    print('Nothing was removed.')
    return EXIT.fail
  }
  const error = await cleanup.remove(prefixes)
  const remains = cleanup.listRemains()
  if (remains.length > 0) {
    io.stderr.write(describeRemains(remains, error))
    return EXIT.fail
  }
  if (error !== null) {
    io.stderr.write(`fourtwelve: what was listed is removed, but the check for anything newer failed: ${error}\n`)
    io.stderr.write('Run cleanup again.\n')
    return EXIT.fail
  }
  const exception = runs.some(({ tokenDoubt }) => tokenDoubt !== null) ? ', except what is left to expire' : ''
  print(`All that ${prefixes.join(', ')} had left is removed${exception}.`)
  return EXIT.pass
}
