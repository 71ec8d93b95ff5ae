/** `fourtwelve export HISTORY` */

import type { RegisterEnd } from '@fourtwelve/checker'
import { explainMistakeIn } from '@fourtwelve/files'
import { readHistory, registerLines, type RegisterRun } from '@fourtwelve/files/history'
import { count } from '@fourtwelve/text'
import type { Command } from 'commander'
import type { CommandContext } from '../../terminal/command.ts'
import { EXIT, type ExitCode } from '../../terminal/exit-codes.ts'
import type { Io } from '../../terminal/io.ts'
import { showActivity } from '../../terminal/activity.ts'

const EXAMPLES = `
Examples:
  $ fourtwelve run scenario.yaml --history run.ndjson
  $ fourtwelve export run.ndjson -o registers.ndjson
  $ fourtwelve export run.ndjson | head

Each KV v2 secret is a register; its value is the current version. Registers are linearizable if every read is forwarded to \
the active node. docs/reference/histories.md describes the format, and test/simulated/oracle in the repository has a program that checks it with Porcupine.

Exit codes: 0 written, 2 no operations on secrets, 4 invalid history or output file.
`

interface ExportOptions {
  readonly output?: string
}

export function addExportCommand(program: Command, { io, finish }: CommandContext): void {
  program
    .command('export')
    .description('Exports reads and writes of secrets for linearizability checkers such as Porcupine.')
    .argument('<history>', 'file from `run --history` or `ctl history`')
    .option('-o, --output <file>', 'write to this file and print the number of operations')
    .addHelpText('after', EXAMPLES)
    .action(async (file: string, options: ExportOptions) =>
      finish(await showActivity(`exporting ${file}`, io, (shown) => exportFile(file, options, shown))),
    )
}

function exportFile(file: string, { output }: ExportOptions, io: Io): ExitCode {
  const records = explainMistakeIn(file, io.readChunks(file), (chunks) =>
    readHistory(file, chunks, (line) => io.stderr.write(`fourtwelve: ${line}\n`)),
  )
  const sink = output === undefined ? null : io.results.open(output)
  const write = sink === null ? (line: string) => io.stdout.write(line) : (line: string) => sink.write(line)
  let operations = 0
  for (const run of registerLines(records, write)) {
    operations += run.operations
    if (sink !== null) io.stdout.write(`${nameOf(run)}: ${describeCount(run)}\n`)
    const why = STOPPED[run.through]
    if (why !== null) io.stderr.write(`fourtwelve: ${nameOf(run)}: the export ends early, because ${why}\n`)
  }
  sink?.close()
  if (operations > 0) return EXIT.pass
  io.stderr.write(`fourtwelve: ${file} has no operations on KV v2 secrets\n`)
  return EXIT.inconclusive
}

/** Why the export ends before the history, or null. */
const STOPPED: Readonly<Record<RegisterEnd, string | null>> = {
  end: null,
  restore: 'a backup was restored',
  mounts: 'a mount was removed or moved',
  promotion: 'another cluster may have become the primary',
}

const nameOf = ({ scenario, seed }: RegisterRun): string => `${scenario}, seed ${seed}`

const describeCount = ({ operations, open }: RegisterRun): string =>
  `${count(operations, 'operation')}, ${open} without a response`
