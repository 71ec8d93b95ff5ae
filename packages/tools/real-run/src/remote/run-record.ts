/**
 * Writes and reads the record that a run leaves for `cleanup`, as comments in its first policy. The record has the
 * run's deadline, which distinguishes a killed run from one that is still going. It also has the accessor of the run's
 * token, because searching all tokens would take one request for each.
 */

/**
 * The first line of a run's record, which distinguishes it from the comments in a user's policy. Do not change it, or
 * `cleanup` will not recognize the runs of earlier releases.
 */
const FIRST_LINE =
  '# Temporary: if `fourtwelve run --against` was killed, `fourtwelve cleanup` removes all that it created.\n'

export interface RunRecord {
  /** The time by which the run must have ended, or null if the policy has no valid record. */
  readonly endsBy: Date | null
  /** The accessor of the run's first token, or null if the record has none. */
  readonly accessor: string | null
}

export const writeRunRecord = ({ endsBy, accessor }: RunRecord): string =>
  [
    FIRST_LINE,
    endsBy === null ? '' : `# ends by: ${endsBy.toISOString()}\n`,
    accessor === null ? '' : `# accessor: ${accessor}\n`,
  ].join('')

export function readRunRecord(policy: string): RunRecord {
  const time = Date.parse(/^# ends by: (\S+)$/m.exec(policy)?.[1] ?? '')
  if (!policy.startsWith(FIRST_LINE) || Number.isNaN(time)) return { endsBy: null, accessor: null }
  return {
    endsBy: new Date(time),
    accessor: /^# accessor: ([\w.]+)$/m.exec(policy)?.[1] ?? null,
  }
}
