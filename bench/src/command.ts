/** The command line of a benchmark. */

import { stopProcesses } from '@fourtwelve/benchmark/servers/processes'
import { Command, InvalidArgumentError, type OptionValues } from 'commander'
import { showProgress } from './result.ts'

/** Parses the options and runs a benchmark. `isComplete` is true if no option was given, so the result can be saved. */
export async function run<Options extends OptionValues>(
  script: string,
  define: (command: Command) => Command,
  measure: (options: Options, isComplete: boolean) => Promise<void>,
): Promise<void> {
  const command = define(new Command(`npm run ${script} --`)).parse()
  try {
    await measure(command.opts<Options>(), process.argv.length === 2)
    await stopProcesses()
  } catch (error) {
    showProgress('')
    command.error(`error: ${error instanceof Error ? error.message : String(error)}`)
  }
}

export function origin(text: string): string {
  if (!/^https?:\/\//.test(text) || !URL.canParse(text))
    throw new InvalidArgumentError('Give an address such as http://127.0.0.1:8200.')
  return new URL(text).origin
}
