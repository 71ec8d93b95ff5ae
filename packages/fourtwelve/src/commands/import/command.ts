/** `fourtwelve import FILE...` */

import {
  CLIENTS_DEFAULT,
  CLIENTS_MAX,
  describeImport,
  importFiles,
  toImportJson,
  type Imported,
  type Input,
} from '@fourtwelve/importer'
import { sum } from '@fourtwelve/protocol'
import { tryOr, UserError } from '@fourtwelve/text'
import type { Command } from 'commander'
import { statSync, type Stats } from 'node:fs'
import { dialectOption, type DialectFlag } from '../../inputs/dialect-option.ts'
import type { CommandContext } from '../../terminal/command.ts'
import { EXIT } from '../../terminal/exit-codes.ts'
import type { Io } from '../../terminal/io.ts'
import { startActivity } from '../../terminal/activity.ts'
import { progressBar, textStyle } from '../../terminal/output.ts'
import { readInteger } from '../../terminal/read-integer.ts'

interface ImportOptions extends DialectFlag {
  readonly output?: string
  readonly force?: true
  readonly clients: number
  readonly verbose?: true
  readonly json?: true
}

const STANDARD_INPUT = '-'

const DESCRIPTION = `Writes a scenario for compare and run from the files of your real cluster. It recognizes each file by its content. It takes the jobs from audit logs or their exports, and the server settings from a configuration file, Helm values or a Kubernetes manifest. It takes the lag from the file of probe --save, and the share of 412s from a load balancer's access log. It detects OpenBao from the probe's file or from the settings; with audit logs alone, add --dialect openbao.

It counts the errors that lag has caused: requests that standbys refused although the active node accepts such requests. It also counts the stale reads, which it finds by the version numbers of KV 2. --verbose lists the kinds of jobs (a job is one client's short series of requests), and the hand-overs in which one job reads what another has just written.

Pass the audit logs of all nodes, each as a file of its own, plain or gzipped. The log of the active node alone shows no lag. Paths and names are copied into the scenario, so read it before you share it.`

const EXAMPLES = `
Examples:
  $ fourtwelve import node*/audit.log vault.hcl lag.json --output mine.yaml
  $ fourtwelve compare mine.yaml
  $ fourtwelve import node*/audit.log.gz --clients 30 --output all.yaml
  $ kubectl logs vault-0 | fourtwelve import - > mine.yaml
`

export function addImportCommand(program: Command, { io, finish }: CommandContext): void {
  program
    .command('import')
    .description(DESCRIPTION)
    .argument('<files...>', "audit logs, configurations and a probe's file; - is standard input")
    .option('-o, --output <file>', 'write the scenario there, instead of to standard output')
    .option('--force', 'overwrite an existing file')
    .option(
      '--clients <n>',
      'how many kinds of jobs become clients in the scenario, not counting the clients whose writes they wait for',
      readClients,
      CLIENTS_DEFAULT,
    )
    .addOption(dialectOption())
    .option('--verbose', 'also print the clients, the hand-overs, and how each count was found')
    .option('--json', 'print JSON')
    .addHelpText('after', EXAMPLES)
    .action(async (paths: readonly string[], options: ImportOptions) => {
      const ifExists = checkOutput(options)
      const imported = await importWithProgress([...new Set(paths)], options, io)
      const output = options.output === STANDARD_INPUT ? null : (options.output ?? null)
      if (output !== null && io.results.write(output, imported.text, ifExists) !== null) return
      print(imported, output, options, io)
      finish(EXIT.pass)
    })
}

const readClients = (text: string): number => readInteger(text, { min: 1, max: CLIENTS_MAX })

/** An error is ignored, because the later attempt to read or write the file reports it. */
const findStats = (path: string): Stats | null => (path === STANDARD_INPUT ? null : tryOr(null, () => statSync(path)))

/** Refuses an existing file without `--force`, before a long log is read. */
function checkOutput({ output, force }: ImportOptions): 'replace' | 'refuse' {
  const existing = output === undefined ? null : findStats(output)
  if (existing === null) return 'refuse'
  if (existing.isFile() && force !== true)
    throw new UserError(`${output} exists: choose another file, or overwrite it with --force`)
  return 'replace'
}

async function importWithProgress(
  paths: readonly string[],
  { clients, dialect }: ImportOptions,
  io: Io,
): Promise<Imported> {
  const progress = startActivity(io)
  const sizes = paths.map((path) => findStats(path)?.size ?? 0)
  const total = sizes.includes(0) ? null : sum(sizes)
  let read = 0
  async function* readChunks(path: string): AsyncIterable<Uint8Array> {
    for await (const chunk of path === STANDARD_INPUT ? io.readInputChunks() : io.readChunks(path)) {
      read += chunk.length
      progress.show(
        'importing',
        () => `${total === null ? '' : `${progressBar(Math.min(1, read / total))} `}${Math.round(read / 1e6)} MB read`,
      )
      yield chunk
    }
  }
  const inputs = paths.map((path): Input => ({
    name: path === STANDARD_INPUT ? 'standard input' : path,
    chunks: readChunks(path),
  }))
  try {
    return await importFiles(inputs, clients, dialect)
  } finally {
    progress.end()
  }
}

function print(imported: Imported, output: string | null, options: ImportOptions, { stdout, stderr, env }: Io): void {
  if (options.json === true) return stdout.write(`${JSON.stringify(toImportJson(imported, output), null, 2)}\n`)
  if (output === null) stdout.write(imported.text)
  const target = output === null ? stderr : stdout
  target.write(describeImport(imported, { output, isVerbose: options.verbose === true }, textStyle(target, env)))
}
