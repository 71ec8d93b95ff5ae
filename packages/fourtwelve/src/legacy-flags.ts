/** The flags, verbs and arguments of release 0.1.0. No help shows them. */

import { Option, type Command } from 'commander'
import { EventEmitter } from 'node:events'

/** @deprecated Use the flags to which this table maps the old flags of each command. */
const FLAGS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  serve: { '--data <dir>': 'data-dir', '--no-served-headers': 'no-debug-headers' },
  check: { '--laws': 'list' },
  mutants: { '--clean-seeds <n>': 'baseline-seeds' },
}

export const isLegacyFlag = (command: Command, { flags }: Option): boolean => flags in (FLAGS[command.name()] ?? {})

export function addLegacyFlags(command: Command): void {
  for (const [flag, current] of Object.entries(FLAGS[command.name()] ?? {})) {
    const option = new Option(flag).hideHelp()
    // Commander parses and stores a value in its listener of this event.
    command.addOption(option).on(`option:${option.name()}`, (value: unknown) => {
      if (command instanceof EventEmitter) command.emit(`option:${current}`, value)
    })
  }
  if (command.name() === 'ctl') acceptEntriesArgument(command)
}

/** `ctl shipper-buffer n0 100` means `--entries 100`. Commander has no hidden arguments. */
function acceptEntriesArgument(ctl: Command): void {
  const verb = ctl.commands.find((command) => command.name() === 'shipper-buffer')
  verb?.allowExcessArguments().hook('preAction', () => {
    const [, entries, ...excess] = verb.args
    if (entries === undefined) return
    if (excess.length > 0 || verb.getOptionValue('entries') !== undefined)
      verb.error("error: too many arguments for 'shipper-buffer': give a node, and the number with --entries")
    verb.setOptionValue('entries', entries)
  })
}

/** `ctl state` means `ctl status`. An alias of commander would appear in the help. */
export function upgradeVerbs(argv: readonly string[]): readonly string[] {
  const at = argv.findIndex(
    (word, nth) => nth > 0 && word !== 'help' && !word.startsWith('-') && argv[nth - 1] !== '--address',
  )
  return argv[0] === 'ctl' && argv[at] === 'state' ? argv.with(at, 'status') : argv
}
