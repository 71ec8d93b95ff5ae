/** Applies the mitigation `batch` to jobs that create their tokens instead of logging in. */

import { selectPrograms } from '@fourtwelve/client'
import { formatDuration, isSuccessStatus, micros, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { rejectionReason, type FlowRequest, type Scenario } from '@fourtwelve/scenario'
import { dryRun, hasStep } from '../measuring/dry-run.ts'
import type { CreatedToken } from '../measuring/job-steps.ts'
import { writeBatchCreationSnippet } from '../snippets/index.ts'
import { eachClient } from '../workloads/workload-changes.ts'
import { ALREADY_BATCH, describeBatchLeases } from './login-changes.ts'
import { EFFORT, type NotApplicable, type ChangeVariant } from './mitigation.ts'

const CREATION_PATH = /^(?<mount>(?:.+\/)?auth\/token\/)create(?:-orphan|\/(?<role>[^/]+))?\/?$/

/** These requests succeed with batch tokens too, but neither list nor revoke them. */
const STORED_TOKENS_PATH =
  /(?:^|\/)(?:auth\/token\/accessors|sys\/(?:leases\/)?(?:revoke-prefix|revoke-force|lookup)\/auth(?:\/token|\/?$))/

/** A dry run cannot show that a token needs these fields, because Vault often ignores them for a batch token. */
const SERVICE_FIELDS: readonly string[] = ['num_uses', 'period', 'explicit_max_ttl', 'id']

export const CREATED_BATCH_TOKENS: ChangeVariant = {
  isFor: (scenario) => listCreations(scenario).length > 0 && !hasStep(scenario, 'login'),
  parts: ['jobs'],
  programs: selectPrograms(({ needsServiceToken, startsBeforeJob }) => !needsServiceToken && !startsBeforeJob),
  effort: EFFORT.variable,
  line: 'type=batch',
  code: (scenario) => listServiceCreations(scenario).map(writeBatchCreationSnippet),
  instructions: () => 'With a client library, add "type": "batch" to the request that creates the token.',
  cost: describeCost,
  apply: createBatchTokens,
}

/** Lists the requests that create a token in the dry run, including those whose response is wrapped. */
const listCreations = (scenario: Scenario): readonly FlowRequest[] =>
  scenario.clients.flatMap(({ flow }, nth) =>
    flow.filter(
      ({ path }, at) =>
        CREATION_PATH.test(path) && isSuccessStatus(dryRun(scenario).exchanges[nth]?.[at]?.reply.status ?? 0),
    ),
  )

const listServiceCreations = (scenario: Scenario): readonly FlowRequest[] =>
  listCreations(scenario).filter(({ body }) => body?.['type'] !== 'batch')

const listTokens = (scenario: Scenario): readonly CreatedToken[] =>
  dryRun(scenario).jobs.flatMap((steps) => steps.filter((step) => step.kind === 'child'))

export const createsOnlyOrphans = (scenario: Scenario): boolean =>
  listTokens(scenario).filter(({ isOrphan }) => isOrphan).length >= listCreations(scenario).length

function createBatchTokens(scenario: Scenario): Scenario | NotApplicable {
  if (listTokens(scenario).filter(({ isBatch }) => isBatch).length >= listCreations(scenario).length)
    return ALREADY_BATCH
  const creations = listServiceCreations(scenario)
  const changed = eachClient(scenario, (client) => ({
    ...client,
    flow: client.flow.map((one) => (creations.includes(one) ? { ...one, body: { ...one.body, type: 'batch' } } : one)),
  }))
  const reason = findStatedNeed(scenario, creations) ?? findChangedReply(scenario, changed)
  if (reason !== null) return { reason }
  if (listTokens(changed).some(({ isBatch }) => !isBatch))
    return { reason: 'Vault still gives the jobs service tokens' }
  return creations.length === 0 ? ALREADY_BATCH : changed
}

/** Returns why the file rules out batch tokens even if every job would succeed with them, or null. */
function findStatedNeed(scenario: Scenario, creations: readonly FlowRequest[]): string | null {
  const { given, steps, clients } = scenario
  // A client with `observed` comes from an audit log, even if the file does not mark it as imported.
  const imported = clients.filter(({ isImported, observed }) => isImported === true || observed !== undefined)
  if (imported.some(({ flow }) => flow.some((one) => creations.includes(one))))
    return 'imported jobs lack the settings and the later uses of the tokens that they create'
  const requests = [
    ...steps.flatMap((step) => (step.kind === 'request' ? [step.request] : [])),
    ...clients.flatMap(({ flow }) => flow),
  ]
  for (const { path, body, save } of creations) {
    const field = findServiceField(body ?? {})
    if (field !== undefined) return `jobs create tokens with ${field}, which a batch token cannot have`
    if (save.some((one) => one.from === 'body' && /^auth\.accessor$|wrapped_accessor$/.test(one.path.join('.'))))
      return 'jobs save the accessor of their token, and a batch token has none'
    for (const role of [...given.requests, ...requests].filter((one) => isRoleOf(path, one.path))) {
      if (role.body?.['token_type'] === 'service') return `${role.path} allows only service tokens`
      const ofRole = findServiceField(role.body ?? {})
      if (ofRole !== undefined) return `${role.path} sets ${ofRole}, which a batch token cannot have`
    }
  }
  const listing = requests.find(({ path }) => STORED_TOKENS_PATH.test(path))
  return listing === undefined ? null : `${listing.path} covers only service tokens`
}

/** Returns whether `path` is the token role of a creation. A name with a placeholder can stand for any role. */
function isRoleOf(creation: string, path: string): boolean {
  const { mount, role } = CREATION_PATH.exec(creation)?.groups ?? {}
  if (role === undefined) return false
  return `${creation}${path}`.includes('${') ? path.includes('auth/token/roles/') : path === `${mount}roles/${role}`
}

const findServiceField = (body: JsonObject): string | undefined =>
  Object.keys(body).find((key) => SERVICE_FIELDS.includes(key.replace(/^token_/, '')) && isSet(body[key]))

const isSet = (value: JsonValue | undefined): boolean =>
  typeof value === 'string' ? !/^(?:0[a-z]?)*$/.test(value) : Boolean(value)

/** Compares each response of two dry runs, because a job that tolerates an error would hide a failed revocation. */
function findChangedReply(scenario: Scenario, changed: Scenario): string | null {
  const [before, after] = [dryRun(scenario), dryRun(changed)]
  const differences = scenario.clients.flatMap(({ flow }, nth) =>
    flow.flatMap(({ path }, at) => {
      const exchange = after.exchanges[nth]?.[at] ?? null
      if (exchange === null || exchange.reply.status === before.exchanges[nth]?.[at]?.reply.status) return []
      const { reply, served } = exchange
      const error = isSuccessStatus(reply.status) ? '' : ` ${rejectionReason(reply, served)}`
      return `with a batch token, ${path} returns ${reply.status}${error}`
    }),
  )
  const isBroken = before.error === null && after.error !== null
  return differences[0] ?? (isBroken ? `with a batch token, jobs fail with ${after.error}` : null)
}

function describeCost(scenario: Scenario): string {
  const longest = Math.max(0, ...listTokens(scenario).map(({ ttl }) => ttl))
  const ttl = longest === 0 ? 'TTL' : `TTL of up to ${formatDuration(micros(longest))}`
  const hasOrphans = listTokens(scenario).some(({ isOrphan }) => isOrphan)
  return [
    `A batch token cannot be revoked or renewed. These tokens keep their ${ttl}.`,
    hasOrphans ? 'A leaked orphan is valid until it expires.' : 'To stop a leaked one, revoke its parent.',
    ...(createsOnlyOrphans(scenario)
      ? []
      : ['A standby that lacks a new parent returns 403, which no client retries.']),
    describeBatchLeases(scenario),
  ].join(' ')
}
