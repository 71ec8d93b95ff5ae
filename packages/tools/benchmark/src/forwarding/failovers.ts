/** Detects a change of the active node, after which requests no longer take the way that their row names. */

import { UserError } from '@fourtwelve/text'
import { sendOne, type Server } from '../measuring/load.ts'

export const FAILOVER_WARNING =
  'The active node changed during the measurement, so the figures are not valid. Measure again.'

/** Resolves with true if the node has stopped being active since the watch began, even if it is active again. */
type FailoverWatch = () => Promise<boolean>

async function readActiveTime(node: Server): Promise<string | null> {
  const body = await sendOne(node, { path: 'sys/leader', body: null })
  const leader = JSON.parse(body) as { readonly is_self: boolean; readonly active_time: string }
  return leader.is_self ? leader.active_time : null
}

async function watchFailover(active: Server): Promise<FailoverWatch> {
  const since = await readActiveTime(active)
  return async () => since === null || since !== (await readActiveTime(active))
}

const hasAnyFailedOver = async (watches: readonly FailoverWatch[]): Promise<boolean> =>
  (await Promise.all(watches.map((hasFailedOver) => hasFailedOver()))).includes(true)

/** Adds `hasFailedOver` to the measured rows. If a failover makes the measurement fail, the error names that cause. */
export async function markFailover<Row>(
  actives: readonly Server[],
  measure: () => Promise<readonly Row[]>,
): Promise<readonly Row[]> {
  const watches = await Promise.all(actives.map(watchFailover))
  const rows = await measure().catch(async (error: unknown) => {
    throw (await hasAnyFailedOver(watches).catch(() => false)) ? new UserError(FAILOVER_WARNING) : error
  })
  const hasFailedOver = await hasAnyFailedOver(watches)
  return rows.map((row) => ({ ...row, hasFailedOver }))
}
