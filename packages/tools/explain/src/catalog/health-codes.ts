/** The HTTP statuses with which sys/health reports the role or the condition of a node, as `explain` describes them. */

import type { KnownError } from './known-error.ts'

const HEALTH_CHECK = /sys\/health|health.?check|(?:[Ll]iveness|[Rr]eadiness|[Ss]tartup) probe|Layer7 wrong status/

/**
 * Maps each query parameter of sys/health that overrides a status, such as `standbycode`, to the default status that it
 * overrides.
 */
const PARAMETERS: ReadonlyMap<string, number> = new Map([
  ['standbycode', 429],
  ['drsecondarycode', 472],
  ['performancestandbycode', 473],
  ['haunhealthycode', 474],
  ['uninitcode', 501],
  ['sealedcode', 503],
  ['removedcode', 530],
])

/**
 * Returns whether the query of a sys/health request changes what the status means. For example, `?standbycode=503`
 * changes the meaning of both 503 and 429.
 */
export const isMovedByQuery = (status: number, request: string): boolean =>
  [...request.matchAll(/(?<=[?&;]|u0026)([a-z]{1,20}code)=(\d{3})/g)].some(
    ([, name = '', code]) => (PARAMETERS.get(name) === status) !== (Number(code) === status),
  )

const NOT_LAG: KnownError['lag'] = ['no', 'The status of sys/health does not depend on the lag.']

const describe = (status: number, name: string, title: string, meaning: string): KnownError => ({
  name,
  title,
  status,
  explainsStatus: true,
  meaning,
  lag: NOT_LAG,
  retry: ['useless', 'The status changes only with the state of the node.'],
  scenario: null,
  page: 'docs/vault/system.md#health',
})

/**
 * The known statuses of sys/health. The statuses 429, 501, 503 and 530 have other uses too, so they match only if the
 * nearby text mentions a health check.
 */
export const HEALTH_CODES: readonly KnownError[] = [
  {
    ...describe(
      429,
      'standby-health',
      'standby',
      'This is neither an error nor a rate limit: sys/health says that the node is a standby. With ?standbyok=true it returns 200.',
    ),
    near: HEALTH_CHECK,
  },
  {
    ...describe(
      429,
      'standby-reported',
      'Vault in standby',
      'A health check reports that the node is a standby. That is a normal role, not a failure.',
    ),
    status: null,
    pattern: /Vault in (?:performance )?standby(?! mode)/,
    near: /\b(?:state|status)\b/,
  },
  describe(
    472,
    'dr-secondary-health',
    'disaster recovery secondary',
    'sys/health says that the node is in a disaster recovery secondary, which serves no clients until it is promoted.',
  ),
  {
    name: 'performance-standby-health',
    title: 'performance standby',
    status: 473,
    explainsStatus: true,
    meaning: 'This is not an error: sys/health says that the node is a performance standby.',
    lag: ['no', 'A standby returns it whether it lags or not. With ?perfstandbyok=true it returns 200.'],
    retry: ['useless', 'The status changes only with the role of the node.'],
    scenario: '29-health-check-drops-standbys',
    page: 'docs/vault/system.md#health',
  },
  describe(
    474,
    'cut-off-health',
    'standby without a connection to the active node',
    'sys/health says that this standby gets no answer from the active node, so it cannot forward requests. If that outlasts a failover, check cluster_addr and the cluster port, 8201 by default.',
  ),
  {
    ...describe(
      501,
      'uninitialized-health',
      'not initialized',
      'sys/health says that the node is not initialized: it is new, has not joined its cluster, or has lost its storage.',
    ),
    near: HEALTH_CHECK,
  },
  {
    ...describe(
      503,
      'sealed-health',
      'sealed',
      'From a node itself, this status says that it is sealed. From a load balancer, it can mean that no node is healthy.',
    ),
    near: HEALTH_CHECK,
  },
  {
    ...describe(
      530,
      'removed-health',
      'removed from the cluster',
      'sys/health says that the node was removed from its Raft cluster. It can join again only after its old Raft data is deleted.',
    ),
    near: HEALTH_CHECK,
  },
]
