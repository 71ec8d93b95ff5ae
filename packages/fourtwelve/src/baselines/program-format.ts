/** Names what `bench --json -- COMMAND` saves for a later comparison. */

/** Only the result of a program has this number, in `program_format`. */
export const PROGRAM_FORMAT = 1

/** The runs of a program are the jobs of this one client. */
export const PROGRAM_CLIENT = 'command'
