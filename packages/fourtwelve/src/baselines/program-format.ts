/** Names what `bench --json -- COMMAND` saves for a later comparison. */

/** The format number of a program's saved result. It is stored in `program_format`, which no other result has. */
export const PROGRAM_FORMAT = 1

/** The runs of a program are the jobs of this one client. */
export const PROGRAM_CLIENT = 'command'
