/**
 * Defines the mitigation `writers-index`, for jobs that read what another job has written. The writer passes the
 * X-Vault-Index of its write to the reader, which sends it with its requests.
 */

import { DIALECT_NAMES } from '@fourtwelve/protocol'
import { hasHandOver, type ClientLoad, type FlowRequest } from '@fourtwelve/scenario'
import { SNIPPETS, type Snippet } from '../snippets/index.ts'
import { EFFORT, type Change, type NotApplicable } from './mitigation.ts'
import { PER_CLIENT_CHANGES } from './per-client-changes.ts'
import { listPrograms } from '../workloads/situation.ts'
import { eachClient } from '../workloads/workload-changes.ts'
import type { Workload } from '../workloads/workload.ts'

const RETRIES = PER_CLIENT_CHANGES['retry-per-client']

/**
 * The sentence of advice about tools that take the writer's index from a Vault event. docs/mitigations.md#writers-index
 * has the sources.
 */
const INDEX_FROM_EVENTS =
  "With Vault 1.20+, Proxy 1.21+ sends an event's vault_index. So does Secrets Operator 1.6+ (not run)."

const isOpenBao = ({ server }: Workload): boolean => server.dialect === 'openbao'
const hasOperator = (workload: Workload): boolean => listPrograms(workload).includes('operator')
const nameIndex = (handOver: string): string => `index of ${handOver}`

function passIndex(client: ClientLoad, asksToForward: boolean): ClientLoad {
  const waitsAt = client.flow.findIndex(({ after }) => after !== undefined)
  const awaited = client.flow[waitsAt]?.after
  const saveIndex = (request: FlowRequest): FlowRequest =>
    request.handOver === undefined
      ? request
      : { ...request, save: [...request.save, { name: nameIndex(request.handOver), from: 'index' }] }
  const sendIndex = (request: FlowRequest, at: number): FlowRequest =>
    awaited === undefined || at < waitsAt
      ? request
      : {
          ...request,
          index: [...request.index, nameIndex(awaited)],
          inconsistent: asksToForward ? ['forward-active-node'] : request.inconsistent,
        }
  return { ...client, flow: client.flow.map(saveIndex).map(sendIndex) }
}

function findRefusal(workload: Workload): NotApplicable | null {
  if (!hasHandOver(workload.clients)) return { reason: "no job reads another job's write" }
  return hasOperator(workload) && isOpenBao(workload)
    ? { reason: 'the Secrets Operator needs the events of Vault Enterprise 1.20 or later' }
    : null
}

export const WRITERS_INDEX: Change = {
  dialects: DIALECT_NAMES,
  phrase: "pass the writer's index to the reader",
  // The Secrets Operator learns the writer's index only from an event.
  needs: (workload) => (hasOperator(workload) ? 'event-index' : 'index'),
  parts: ['jobs'],
  programs: ['hvac', 'curl', 'go', 'operator', 'spring', 'other'],
  isListed: ({ clients }) => hasHandOver(clients),
  effort: EFFORT.indexCode + EFFORT.retryCode,
  decides: 'retries',
  line: "the writer's X-Vault-Index",
  code: (workload) => (isOpenBao(workload) ? [] : RETRIES.code(workload)),
  instructions(workload) {
    const send = "Send the X-Vault-Index of the writer's response with the reader's requests"
    if (isOpenBao(workload)) return `${send}, and X-Vault-Inconsistent: forward-active-node. We have no tested code.`
    if (listPrograms(workload).join() === 'operator')
      return `${INDEX_FROM_EVENTS} Set syncConfig.instantUpdates. We have not run that.`
    return `${send}, and retry a 412. ${INDEX_FROM_EVENTS} ${RETRIES.instructions?.(workload) ?? ''}`.trimEnd()
  },
  cost(workload) {
    if (hasOperator(workload)) return 'This needs Secrets Operator 1.6.0 or later. The CSI provider is not covered.'
    return isOpenBao(workload) ? '' : 'A reader waits until its standby has the write.'
  },
  apply(workload) {
    const changed = findRefusal(workload) ?? eachClient(workload, (client) => passIndex(client, isOpenBao(workload)))
    return 'reason' in changed || isOpenBao(workload) ? changed : RETRIES.apply(changed)
  },
}

const KEEPING_WITH_HVAC = [SNIPPETS.hvacReadYourWrites, SNIPPETS.baoHvacForward, SNIPPETS.baoHvacAwait]

/** Returns `writers-index` as an addition to `own`, which then decides what a client does about a standby that lags. */
export function addWritersIndex(own: Change): Change {
  const code = (workload: Workload): readonly Snippet[] =>
    own.code(workload).some((snippet) => KEEPING_WITH_HVAC.includes(snippet)) ? [SNIPPETS.hvacPassIndex] : []
  return {
    ...WRITERS_INDEX,
    effort: EFFORT.indexCode,
    decides: "the writer's index",
    code,
    instructions(workload) {
      if (workload.clients.every(({ program }) => program === 'hvac') && code(workload).length > 0) return ''
      const pass =
        "Pass the X-Vault-Index of the writer's response to the reader, which sends the newer of that index and its own. We have tested code for that only with hvac."
      return hasOperator(workload) ? `${pass} ${INDEX_FROM_EVENTS}` : pass
    },
    apply: (workload) =>
      findRefusal(workload) ??
      eachClient(workload, (client) => ({ ...passIndex(client, false), sendsHigherIndex: true })),
  }
}
