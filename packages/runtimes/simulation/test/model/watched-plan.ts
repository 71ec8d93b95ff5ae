/** Runs a plan, and records what each node had applied when it handled a request. */

import type { NodeId, ServerConfig, VaultRequest } from '@fourtwelve/protocol'
import type { Effect, NodeEvent } from '@fourtwelve/vault-node'
import type * as fc from 'fast-check'
import { configOf, type Plan } from '../plan.ts'
import { simulatePlan, type SimulatedPlan } from '../simulate-plan.ts'
import { plans, plansWithNodeFaults } from '../random-plans.ts'
import type { Moment } from './token-validity.ts'
import { createKnownLogs } from './known-logs.ts'
import { observeNodes } from './node-observer.ts'

/** A node that handles a request, or a part of it. */
export interface Handling {
  readonly node: NodeId
  readonly moment: Moment
  readonly how: 'own' | 'forwarded' | 'call'
  /** Null for a call, which has only a part of the request. */
  readonly request: VaultRequest | null
  /** The salted id of the parent, in a call that creates a token. */
  readonly parent: string | null
  /** It stepped down before it handled the request, so its role is unknown. */
  readonly resigns: boolean
}

export interface WatchedPlan extends SimulatedPlan {
  readonly config: ServerConfig
  readonly handled: ReadonlyMap<number, readonly Handling[]>
}

/** Replaces an effect of a node, to simulate a bug. */
export type ChangeEffect = (effect: Effect, role: Moment['role']) => Effect

export function watchPlan(plan: Plan, change: ChangeEffect = (effect) => effect): WatchedPlan {
  const config = configOf(plan)
  const logs = createKnownLogs()
  const handled = new Map<number, Handling[]>()
  let cluster = ''
  observeNodes({
    started: logs.started,
    stepped(node, event, now, crypto, run) {
      const handling = handlingOf(event)
      const { id, role } = node
      const prefix = logs.appliedBy(id)
      const effects = run().map((effect) => change(effect, role))
      logs.stepped(id, effects)
      if (handling !== null) {
        const resigns = effects.some(({ kind }) => kind === 'resign')
        const moment = { state: logs.stateOf(prefix), index: prefix.index, role, now, config, cluster, crypto }
        handled.set(handling.id, [...(handled.get(handling.id) ?? []), { node: id, moment, resigns, ...handling }])
      }
      return effects
    },
  })
  try {
    const result = simulatePlan(plan, {
      stopWhenAnswered: true,
      watch(record) {
        if (record.kind === 'run') cluster = record.cluster
        logs.observe(record)
      },
    })
    return { ...result, config, handled }
  } finally {
    observeNodes(null)
  }
}

type EventHandling = Pick<Handling, 'how' | 'request' | 'parent'> & { readonly id: number }

function handlingOf(event: NodeEvent): EventHandling | null {
  if (event.kind === 'request') return { id: event.id, how: 'own', request: event.request, parent: null }
  if (event.kind !== 'message') return null
  const { message } = event
  if (message.kind === 'forward') return { id: message.id, how: 'forwarded', request: message.request, parent: null }
  if (message.kind !== 'call') return null
  const parent = message.what.kind === 'create-token' ? message.what.parent : null
  return { id: message.id, how: 'call', request: null, parent }
}

/** Plans with only those switches that the model supports. */
function modeled(plan: Plan): Plan {
  const { standby_writes, token_create, lease_entry, forwarded_reply_wait, index_on_revoke, epoch_on_restore } =
    plan.switches ?? {}
  const known = { standby_writes, token_create, lease_entry, forwarded_reply_wait, index_on_revoke, epoch_on_restore }
  const switches = Object.fromEntries(Object.entries(known).filter(([, value]) => value !== undefined))
  // A node counts failed logins in memory, not in the log. The model has no requests that wait for a failover.
  return { ...plan, switches: { ...switches, user_lockout: 'off', failover: 'quick' } }
}

export const modeledPlans: fc.Arbitrary<Plan> = plans.map(modeled)
export const modeledPlansWithNodeFaults: fc.Arbitrary<Plan> = plansWithNodeFaults.map(modeled)
