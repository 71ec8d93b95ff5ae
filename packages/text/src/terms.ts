/**
 * Sentences that commands print to define this project's terms for users who know only Vault. Each sentence fits on one
 * line.
 */

export const JOB_TERM = "A job is one client's series of requests."

export const JOB_TERMS: string = `${JOB_TERM} A stale read misses an earlier write.`

export const HOLD_TERM = 'A standby on hold applies no writes until it is released.'
