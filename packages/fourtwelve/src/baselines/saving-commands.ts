/** Names the commands whose `--json` can be a baseline. */

export const SAVING_COMMANDS = { run: 'run FILE', bench: 'bench FILE', against: 'run FILE --against ADDRESS' } as const

export type SavingCommand = keyof typeof SAVING_COMMANDS
