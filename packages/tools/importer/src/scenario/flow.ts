/**
 * Generates the flow of one client from the steps of its jobs, including its tokens, its pauses, and its dependencies
 * on other clients.
 */

import { asObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import type { Client } from '../jobs/clients.ts'
import { BEFORE_JOB, findLogin } from '../jobs/job.ts'
import type { TypicalStep } from '../jobs/kinds.ts'
import type { Link } from '../reads/links.ts'
import { createGrantedToken, GRANTED_TOKEN } from './access.ts'
import { writeDurations } from './durations.ts'
import type { FlowLine, Place, Use } from './flow-line.ts'
import { readsAfterToken } from './known-tokens.ts'
import { inNamespace, type Role } from './setup.ts'
import { makeSecretId, writeWrappedStep, type FlowState, type SecretIdUse } from './step.ts'

interface SharedState extends Pick<FlowState, 'setup' | 'isVersioned' | 'isApart' | 'isContested' | 'signingKeys'> {
  readonly hasRaftLag: boolean
}

/** Describes which write of another client a flow waits for, and which of its own writes other clients wait for. */
export interface Ties {
  /**
   * The `hand_over` name of the write that the flow waits for, and what that write stores, or null if the flow waits
   * for none.
   */
  readonly after: { readonly name: string; readonly place: Place | null } | null
  /** Maps the index of each step that other clients wait for to the name in its `hand_over` key. */
  readonly handOvers: ReadonlyMap<number, string>
  /**
   * The indexes of the writes that are sent directly to the active node. No standby forwarded them in the log, so no
   * standby delayed their responses either.
   */
  readonly onActive: ReadonlySet<number>
  /** Maps the index of each step that creates a secret ID to the login that uses the ID. */
  readonly secretIds: ReadonlyMap<number, SecretIdUse>
  /** Maps the index of each step that other jobs wait for to the requests of those jobs that need it. */
  readonly uses: ReadonlyMap<number, readonly Use[]>
}

export function writeFlow(client: Client, role: Role, ties: Ties, shared: SharedState): FlowLine[] {
  const { kind, pauses } = client
  const { steps, wait } = kind
  const { setup } = shared
  const login = findLogin(steps)
  const prefix = ties.after?.place?.token === undefined ? '' : `${client.name}-`
  const tokens = [login === null ? setup.addOldToken() : `${prefix}tok`]
  const namespace = login?.namespace ?? ''
  const state: FlowState = {
    ...shared,
    namespace,
    tokens,
    prefix,
    written: new Map(),
    newMounts: new Map(),
    usedUp: new Set(),
    passesTokenOn: steps.some(
      ({ operation: { action }, serves }) =>
        (action === 'login' || action.endsWith('child')) &&
        serves.some(({ need }) => need === 'token' || need === 'wrapping'),
    ),
    transitKeys: new Map(),
    hasLease: false,
  }
  const hasNewSecretId = login?.engine === 'approle' && steps[0]?.readsBack === BEFORE_JOB
  // A job can wait for only one write. If it needs several paths that one role writes in one mount, all those steps use
  // that one write.
  const findHanded = ({ follows }: TypicalStep, at: number): Place | null =>
    wait !== null && at >= wait.at && follows !== null && isAlike(follows, wait.link)
      ? (ties.after?.place ?? null)
      : null
  // A job that logs in after a policy change keeps its own service token. A standby that has that token also has the
  // earlier change.
  const logsInAfterWrite = login !== null && !role.isBatch && wait?.at === 0
  const grantedPolicies = new Set<string>()
  const lines = steps.map((step, at): FlowLine => {
    const handed = findHanded(step, at)
    const needed = state.written.get(step.readsBack ?? -1) ?? handed
    const wrappingToken = step.need === 'wrapping' ? needed?.wrappingToken : undefined
    const source = wrappingToken !== undefined && state.usedUp.has(wrappingToken) ? null : needed
    if (wrappingToken !== undefined) state.usedUp.add(wrappingToken)
    const ownUses = steps.flatMap(({ readsBack, need, operation }) =>
      readsBack === at && need !== null ? [{ need, operation }] : [],
    )
    const label = wait === null ? String(at + 1) : `${at + 1}-${client.name}`
    const tied = { step, at, label, handed, source, uses: [...ownUses, ...(ties.uses.get(at) ?? [])] }
    const isKnown = shared.hasRaftLag && step.need === 'path' && readsAfterToken(client, at, handed !== null)
    const isOtherJob = step.isLate && step.expected !== null
    const policy = step.need === 'policy' && !(logsInAfterWrite && handed !== null) ? source?.policy : undefined
    if (policy !== undefined) grantedPolicies.add(policy)
    const ownToken = isKnown || isOtherJob ? setup.addOldToken() : (tokens[step.token] ?? tokens[0])
    const written = writeWrappedStep(steps, tied, ties.secretIds.get(at), role, state)
    // A request that creates a token keeps the job's own token, because GRANTED_TOKEN is a batch token, which cannot
    // create tokens.
    const createsToken = written.request['post'] === inNamespace(namespace, 'auth/token/create')
    const token = written.token ?? (policy === undefined || createsToken ? ownToken : GRANTED_TOKEN)
    if (written.wrote !== undefined) state.written.set(at, written.wrote)
    const [verb = [], ...rest] = Object.entries(written.request)
    const after = wait?.at === at ? ties.after?.name : undefined
    const pause = at > 0 || hasNewSecretId || after !== undefined ? writeDurations(pauses[at] ?? []) : undefined
    const entries: readonly (readonly [string?, (JsonValue | undefined)?])[] = [
      verb,
      ['token', token],
      ['node', ties.onActive.has(at) ? 'n0' : undefined],
      ['after', after],
      ['pause', Array.isArray(pause) ? undefined : pause],
      ...rest,
      ['body', at === 0 && hasNewSecretId ? useSecretId(written.request) : undefined],
      ['hand_over', ties.handOvers.get(at)],
      // A list of pauses goes last, so that it does not push the other keys out of sight.
      ['pause', pause],
    ]
    const request = Object.fromEntries(entries.filter(([, value]) => value !== undefined)) as JsonObject
    const line = { ...written, request, at }
    if (step.isLate && !isOtherJob) return { ...line, comment: 'older tokens of this role do this' }
    const notes = [written.comment ?? '', isKnown ? "a standby that confirmed the write has the job's token" : '']
    return { ...line, comment: notes.filter(Boolean).join('; ') }
  })
  if (grantedPolicies.size > 0) {
    const comment = 'stands for an older token that has the policy'
    lines.unshift({ request: createGrantedToken([...grantedPolicies]), at: null, comment })
  }
  if (!hasNewSecretId || wait?.link.read.action === 'login') return lines
  // A job can wait for only one write. This job already waits for something else, so it creates its secret ID itself.
  const request = { ...makeSecretId(login, role.name, setup), token: setup.addOldToken() }
  return [{ request, at: null, comment: 'another program may do this for the job' }, ...lines]
}

const isAlike = (a: Link, b: Link): boolean =>
  a === b ||
  (a.need === 'path' &&
    b.need === 'path' &&
    a.writer === b.writer &&
    a.write.namespace === b.write.namespace &&
    a.write.mount === b.write.mount)

const useSecretId = ({ body }: JsonObject): JsonObject => ({ ...asObject(body), secret_id: '${id}' })
