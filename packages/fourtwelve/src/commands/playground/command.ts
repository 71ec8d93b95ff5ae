/** `fourtwelve playground` */

import { WORKLOADS, writeWorkload, type WorkloadName } from '@fourtwelve/comparison'
import { encodeScenario, formatSeconds, getHandleLag, type PlaygroundData } from '@fourtwelve/page'
import { shellQuote, UserError } from '@fourtwelve/text'
import { Option, type Command } from 'commander'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { readYamlDocuments } from '@fourtwelve/text/yaml'
import { platformOption } from '../../inputs/platform-option.ts'
import type { CommandContext } from '../../terminal/command.ts'
import { dialectOption, type DialectFlag } from '../../inputs/dialect-option.ts'
import { checkGiven, listFlags, loadWorkload } from '../../inputs/workload.ts'
import { EXIT, type ExitCode } from '../../terminal/exit-codes.ts'
import { readScenario } from '../../inputs/shipped-scenarios.ts'
import type { Io } from '../../terminal/io.ts'
import { openBrowser } from './open-browser.ts'
import { pageText, readPlayground } from '../../page/write-page.ts'

interface PlaygroundOptions extends DialectFlag {
  readonly flow?: WorkloadName
  readonly platform?: string
  readonly out?: string
}

const EXAMPLES = `
Examples:
  $ fourtwelve playground
  $ fourtwelve playground mine.yaml --out playground.html
`

export function addPlaygroundCommand(program: Command, { io, finish }: CommandContext): void {
  program
    .command('playground')
    .argument('[file]', 'a scenario file with clients; the printed URL contains it')
    .description(
      'Writes a page and opens it in the browser. Drag the lag, choose a mitigation, and see which jobs fail and why. It works offline.',
    )
    .addOption(dialectOption())
    .addOption(platformOption())
    .addOption(
      new Option('--flow <name>', 'built-in workload (default: "job"; for OpenBao: "write-and-read")').choices(
        Object.keys(WORKLOADS),
      ),
    )
    .option('--out <file>', 'write the page to this file, and do not open it')
    .addHelpText('after', EXAMPLES)
    .action(async (scenario: string | undefined, options: PlaygroundOptions) =>
      finish(await playground(scenario, options, io)),
    )
}

async function playground(scenario: string | undefined, options: PlaygroundOptions, io: Io): Promise<ExitCode> {
  const { dialect = 'vault', flow = 'job', platform, out } = options
  const own =
    (scenario ?? platform) === undefined && flow === 'job' && dialect === 'vault'
      ? {}
      : await packWorkload(scenario, options, io)
  const path = out ?? join(tmpdir(), 'fourtwelve-playground.html')
  if (io.results.write(path, pageText({ ...readPlayground(), ...own })) !== null) return EXIT.badInput
  const address = pathToFileURL(path).href + (own.hash ?? '')
  io.stdout.write(`${address}\n`)
  if (out === undefined) openBrowser(address, io)
  return EXIT.pass
}

/** Returns the URL hash that opens a file or a built-in workload, and the parsed file. Throws UserError. */
async function packWorkload(
  file: string | undefined,
  options: PlaygroundOptions,
  { readText, stderr }: Io,
): Promise<Pick<PlaygroundData, 'hash' | 'file' | 'source'>> {
  const { name, scenario, written } = loadWorkload(file, options, readText, (warning) => stderr.write(`${warning}\n`))
  checkGiven(scenario)
  const read = file === undefined ? { text: name } : readScenario(file, readText)
  if ('error' in read) throw new UserError(`${name}: ${read.error}`)
  const text = options.platform === undefined ? read.text : addPlatform(read.text, written === null, options)
  const encoded = await encodeScenario(text)
  if (encoded === null) throw new UserError(`${name} is too long for an address: remove its comments`)
  const isOpenBao = scenario.server.dialect === 'openbao'
  const isUsual = written === null && (options.flow ?? options.platform) === undefined
  const lag = getHandleLag(scenario.lag).time
  const parts = [
    ...(isOpenBao ? ['dialect=openbao'] : []),
    `lag=${formatSeconds(lag)}`,
    ...(isUsual ? [] : [`scenario=${encoded}`]),
  ]
  const words = [
    ...(file === undefined ? [] : [file]),
    ...(options.flow === undefined ? [] : ['--flow', options.flow]),
    ...(options.platform === undefined ? [] : ['--platform', options.platform]),
  ].map(shellQuote)
  return {
    hash: `#${parts.join('&')}`,
    source: { text, lag, words },
    ...(written === null ? {} : { file: { text, written } }),
  }
}

/**
 * Adds the key `platform` to a scenario's text, where the page reads it. A built-in workload is first written as text.
 */
function addPlatform(text: string, isBuiltIn: boolean, options: PlaygroundOptions): string {
  const [read] = readYamlDocuments(isBuiltIn ? writeWorkload(text as WorkloadName, listFlags(options)) : text)
  if (read === undefined || 'excess' in read || read.document.errors.length > 0)
    throw new UserError('--platform: add the key `platform` to this file instead')
  const { document } = read
  document.set('platform', options.platform)
  return document.toString({ lineWidth: 0 })
}
