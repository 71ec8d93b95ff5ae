/** `fourtwelve playground` */

import { clampLag, encodeScenario, LAG_MAX } from '@fourtwelve/page'
import type { Command } from 'commander'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { CommandContext } from '../command.ts'
import { loadWorkload } from '../compare/workload.ts'
import { EXIT, UserError, type ExitCode } from '../exit-codes.ts'
import type { Io } from '../terminal/io.ts'
import { lagOf } from './comparison-data.ts'
import { openBrowser } from './open-browser.ts'
import { pageText, readPlayground } from './write-page.ts'

export function addPlaygroundCommand(program: Command, { io, finish }: CommandContext): void {
  program
    .command('playground')
    .argument('[file]', 'a scenario file with clients; the printed address has it inside')
    .summary('open a page in which you drag the lag and see the 412s')
    .description(
      'Writes a page and opens it in the browser. Drag the lag, choose a mitigation, and see which jobs fail and why. It works offline.',
    )
    .option('--out <file>', 'write the page to this file, and do not open it')
    .action(async (scenario: string | undefined, options: { readonly out?: string }) =>
      finish(await playground(scenario, options.out, io)),
    )
}

async function playground(scenario: string | undefined, out: string | undefined, io: Io): Promise<ExitCode> {
  const state = scenario === undefined ? '' : await stateOf(scenario, io)
  const path = out ?? join(tmpdir(), 'fourtwelve-playground.html')
  const file = io.createFile(path, 'replace')
  file.write(pageText(readPlayground()))
  file.close()
  const address = pathToFileURL(path).href + state
  io.stdout.write(`${address}\n`)
  if (out === undefined) openBrowser(address, io)
  return EXIT.pass
}

/** The part of the address that shows a scenario. Throws UserError. */
async function stateOf(file: string, { readText, stderr }: Io): Promise<string> {
  const { scenario } = loadWorkload(file, {}, readText)
  const read = readText(file)
  const encoded = await encodeScenario('text' in read ? read.text : '')
  if (encoded === null) throw new UserError(`${file} is too long for an address: remove its comments`)
  const { time } = lagOf(scenario)
  const lag = clampLag(time)
  if (time > LAG_MAX || (time > 0 && lag === 0))
    stderr.write(
      `${file}: the playground shows a lag of ${time / 1000}s as ${lag / 1000}s. For your lag, use \`compare --report\`.\n`,
    )
  return `#lag=${lag / 1000}s&scenario=${encoded}`
}
