/**
 * The command `vault` of the container image. It implements only `status`, the usual health check of a dev server, and
 * imports no package, because a health check starts it every few seconds.
 */

import { fetchStatus } from './fetch-status.ts'
import { FLAGS, readOptions } from './options.ts'
import { formatTable } from './status-table.ts'

/** These are the exit codes of Vault's CLI. */
const EXIT = { success: 0, error: 1, sealed: 2, unknownCommand: 127 } as const

const NOT_THE_CLI = `vault: this is not Vault's CLI: fourtwelve's image has only \`vault status\`
hint: run other commands in a container of Vault's image. For the recipe, see
      "Replace a dev server" in /opt/fourtwelve/docs/guides/installation.md`

async function printStatus(words: readonly string[]): Promise<number> {
  if (words.some((word) => /^--?h(?:elp)?$/.test(word))) {
    console.log(`Usage: vault status [FLAGS]\nFlags: ${FLAGS}\nExit codes: 0 unsealed, 1 error, 2 sealed`)
    return EXIT.success
  }
  try {
    const options = readOptions(words, process.env)
    const status = await fetchStatus(options)
    console.log(options.format === 'json' ? JSON.stringify(status, null, 2) : formatTable(status))
    return status['sealed'] === true ? EXIT.sealed : EXIT.success
  } catch (error) {
    console.error(`vault status: ${error instanceof Error ? error.message : String(error)}`)
    return EXIT.error
  }
}

const [command, ...words] = process.argv.slice(2)
if (command === 'status') process.exitCode = await printStatus(words)
else {
  console.error(NOT_THE_CLI)
  process.exitCode = EXIT.unknownCommand
}
