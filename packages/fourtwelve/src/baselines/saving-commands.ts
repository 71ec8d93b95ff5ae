/** Names the commands whose `--json` can be a baseline. */

export const SAVING_COMMANDS = {
  run: 'run FILE --json',
  bench: 'bench FILE --json',
  against: 'run FILE --against ADDRESS --json',
  program: 'bench --json -- COMMAND',
} as const

export type SavingCommand = keyof typeof SAVING_COMMANDS
