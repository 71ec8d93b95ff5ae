/**
 * Checks a real cluster before a run, for rate limit quotas and for the leftovers of other runs. It changes nothing on
 * the cluster.
 */

import { QUOTA_SHARE_KEPT, readCredentials, type Environment } from '@fourtwelve/real-cluster'
import { count, oneLine, shellQuote, UserError } from '@fourtwelve/text'
import { refuseAfterQuota, type Connection } from './remote/connect.ts'
import { listOtherRuns } from './remote/leftovers.ts'
import { Operator } from './remote/operator.ts'
import { findQuota, type Quota } from './remote/quotas.ts'

const RUNS_NAMED_MAX = 3
const RISK =
  'With a block_interval, one request too many locks out all clients with your source address. The first refusal stops the run.'

export interface Notice {
  readonly text: string
  readonly command?: string
}

/**
 * Returns notices for the user about the cluster's quotas and about leftovers of other runs. Unless the user gave
 * `--rate`, it also lowers `connection.rate` to fit the quotas, and throws UserError if a quota leaves no room for a
 * run. It also throws UserError if a quota has refused a request. Without a token, it does nothing.
 */
export async function surveyCluster(connection: Connection, env: Environment): Promise<readonly Notice[]> {
  const user = readCredentials(env, connection.server.product)
  if (user === null) return []
  const operator = new Operator(connection, user)
  const quota = await findQuota(operator)
  const runs = await listOtherRuns(operator)
  refuseAfterQuota(connection)
  const text = fitRate(connection, quota)
  return [...(text === null ? [] : [{ text }]), ...(runs.length === 0 ? [] : [describeOtherRuns(runs, connection)])]
}

function fitRate(connection: Connection, quota: Quota | 'none' | 'unknown'): string | null {
  if (quota === 'none') return null
  if (quota === 'unknown')
    return `The run could not read the rate limit quotas: check that they allow its rate. ${RISK}`
  // Divide the quota among all addresses, because the active node also counts the requests that the other nodes forward
  // to it.
  const addresses = connection.nodes.length
  const rate = Math.floor((quota.perSecond * (1 - QUOTA_SHARE_KEPT)) / addresses)
  if (connection.rate <= rate) return null
  const allowed = `quota ${oneLine(quota.name)} allows ${Number(quota.perSecond.toPrecision(3))} requests a second`
  const toEach = addresses === 1 ? '' : ` to each of ${addresses} addresses`
  if (connection.isRateGiven)
    return `The ${allowed}, and --rate ${connection.rate}${toEach} may use more than half of that. ${RISK}`
  if (rate < 1)
    throw new UserError(`the ${allowed}, which is too little for a run: raise it, or take the risk with --rate`)
  connection.rate = rate
  return `The ${allowed}, so the run sends at most ${rate}${toEach}.`
}

function describeOtherRuns(runs: readonly string[], connection: Connection): Notice {
  const named = [...runs.slice(0, RUNS_NAMED_MAX), ...(runs.length > RUNS_NAMED_MAX ? ['...'] : [])].join(', ')
  return {
    text: `This cluster has leftovers from ${count(runs.length, 'other run')} (${named}). To list and remove them:`,
    command: writeCleanupCommand(connection),
  }
}

export const writeCleanupCommand = ({ nodes }: Connection): string =>
  `npx fourtwelve cleanup ${nodes.map(({ endpoint }) => shellQuote(endpoint.address)).join(' ')}`
