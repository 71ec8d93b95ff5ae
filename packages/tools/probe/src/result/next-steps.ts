/** The commands that follow from a probe. */

import { DIALECTS } from '@fourtwelve/protocol'
import { STANDBYS_MAX } from '@fourtwelve/scenario'
import { shellQuote } from '@fourtwelve/text'
import { EXACT_RATE, findWideMargin, listCutOff, type Measured } from './probe-result.ts'

export interface NextStep {
  readonly purpose: string
  /** Gives the purpose in a few words, so that it fits into a hint with the command. */
  readonly label: string
  readonly command: string
}

const join = (...words: readonly string[]): string => words.map(shellQuote).join(' ')

/** `savedAs` is the file of `--save`. */
export function listNextSteps(result: Measured, savedAs: string | null): readonly NextStep[] {
  const { product, key, outcome, method, lag } = result
  const { program } = DIALECTS[product]
  const probe = ['npx', 'fourtwelve', 'probe', ...result.addresses.map(({ address }) => address)]
  const steps: NextStep[] = []
  if (key?.removed === false)
    steps.push({
      purpose: 'Remove the key',
      label: 'remove the key',
      command: join(program, 'delete', key.removal_path),
    })
  if (outcome === 'no-standby' || outcome === 'no-active')
    steps.push({
      purpose: 'List the API address of every node',
      label: 'list the addresses of the nodes',
      command: join(program, 'operator', 'members'),
    })
  if (method === 'index' && (outcome === 'no-writes' || outcome === 'no-index'))
    steps.push({
      purpose: 'Measure with a key below a KV path',
      label: 'measure with a key',
      command: join(...probe, '--write', 'secret/data/canary'),
    })
  const isRough = findWideMargin(result) !== null && !result.slowed_by_quota
  if (isRough || outcome === 'rate-limited')
    steps.push({
      purpose: 'List the rate limit quotas',
      label: 'list the quotas',
      command: join(program, 'list', 'sys/quotas/rate-limit'),
    })
  if (isRough)
    steps.push({
      purpose: `If there is none, or each has room for ${EXACT_RATE} more requests a second, measure exactly`,
      label: `if they have room for ${EXACT_RATE} more requests a second, measure exactly`,
      command: join(
        ...probe,
        ...(key === null ? [] : ['--write', key.path.slice(0, key.path.lastIndexOf('/'))]),
        '--rate',
        String(EXACT_RATE),
        ...(savedAs === null ? [] : ['--save', savedAs]),
      ),
    })
  if (lag === null) return steps
  const standbys = countStandbys(result)
  const flags = [
    ...(product === 'vault' ? [] : ['--dialect', product]),
    '--lag',
    lag,
    ...(result.stalls === undefined ? [] : ['--stalls', result.stalls]),
    ...(standbys === null ? [] : ['--standbys', String(standbys)]),
  ]
  const purpose = `Find ${product === 'vault' ? 'the' : "OpenBao's"} mitigation for ${outcome === 'never-catches-up' ? 'the lag of the other standbys' : 'this lag'}`
  steps.push({
    purpose,
    label: outcome === 'never-catches-up' ? 'find a fix for the other standbys' : 'find a fix',
    command: join('npx', 'fourtwelve', 'compare', ...flags),
  })
  if (savedAs !== null)
    steps.push({
      purpose: 'Or make a scenario of it, with your audit log and configuration',
      label: 'or simulate your own jobs',
      command: join('npx', 'fourtwelve', 'import', 'audit.log', `${product}.hcl`, savedAs, '--output', 'mine.yaml'),
    })
  return steps
}

/**
 * Counts the standbys that serve reads, within the limits of a scenario, or returns null if an address may hide several
 * nodes. A node that is down or cut off counts, because it will come back.
 */
export function countStandbys({ addresses, standbys }: Measured): number | null {
  if (addresses.length === 1 || standbys.some(({ balancer }) => balancer)) return null
  const active = addresses.some(({ role }) => role === 'active') ? 1 : 0
  const cutOff = listCutOff({ addresses })
  const forwarding = standbys.filter(({ address, state }) => state === 'serves-no-reads' && !cutOff.includes(address))
  return Math.max(1, Math.min(STANDBYS_MAX, addresses.length - active - forwarding.length))
}
