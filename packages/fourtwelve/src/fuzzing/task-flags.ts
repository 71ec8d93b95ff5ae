/** The flags of `fourtwelve fuzz` that decide what a seed does. */

import type { FuzzTask } from '@fourtwelve/fuzzer'

export type TaskFlags = Pick<FuzzTask, 'mutant' | 'failover' | 'dialect' | 'wide' | 'liveness' | 'skipIdleTime'>

/** Leaves out the command's other options, because the task is copied to a thread. */
export function pickTaskFlags({
  mutant,
  failover,
  dialect = 'vault',
  wide,
  liveness,
  skipIdleTime,
}: TaskFlags): TaskFlags {
  return { mutant, failover, dialect, wide, liveness, skipIdleTime }
}

/** Returns the flags as text to append to a command, with a space before each flag. */
export const formatTaskFlags = ({ mutant, failover, dialect, wide, liveness, skipIdleTime }: TaskFlags): string =>
  [
    wide === true ? ' --wide' : '',
    liveness === true ? ' --liveness' : '',
    dialect === 'openbao' ? ' --dialect openbao' : '',
    mutant === null ? '' : ` --mutant ${mutant}`,
    failover === 'real' || (wide === true && failover !== undefined) ? ` --failover ${failover}` : '',
    skipIdleTime === false ? ' --no-skip-idle-time' : '',
  ].join('')
