/**
 * Every fault that can be injected into a cluster. Types, scenario files, the control API, `ctl`, the console, the test
 * fixture, the fuzzer, histories and the documentation derive from this table.
 *
 * To add a fault, add an entry. The compiler then asks for its two implementations:
 * `simulation/src/simulated-faults.ts`, and `live/src/node/node-faults.ts` or
 * `test-cluster/src/cluster/live-control.ts`. It also asks what `compare` does with the fault, in
 * `comparison/src/lag-limits/keys.ts`, and for the length of a delay in `comparison/src/workloads/worst-lag.ts`.
 */

import type { JsonValue, Micros } from '@fourtwelve/protocol'
import { MAX_LAG } from './lag/distributions.ts'
import type { LagModel } from './lag/lag-model.ts'

export const FAULTS = {
  lag: {
    help: 'set the replication lag',
    target: 'link',
    effect: { kind: 'delay' },
    parameters: { lag: { type: 'lag', required: true, help: '400ms, raft (up to 100ms), or a distribution' } },
    endedBy: 'lag',
    examples: [{ lag: '400ms' }, { lag: 'raft' }, { lag: { dist: 'lognormal', median: '20ms', sigma: 0.8 } }],
  },
  spike: {
    help: 'add a delay to the replication lag',
    target: 'link',
    effect: { kind: 'delay' },
    parameters: { add: { type: 'duration', required: true, help: 'added to the lag' } },
    endedBy: 'spike',
    examples: [{ add: '2s' }, { add: '100ms' }],
  },
  hold: {
    help: 'make a standby apply no writes until it is released',
    target: 'link',
    effect: { kind: 'delay' },
    parameters: {
      after: { type: 'count', required: false, help: 'apply this many more entries first; default: none' },
      rejections: {
        type: 'count',
        required: false,
        help: 'catch up after returning 412 (OpenBao: 429) this many times; default: wait for release',
      },
    },
    endedBy: 'release',
    examples: [{}, { after: 2 }],
  },
  release: {
    help: 'end a hold, so that the standby catches up',
    target: 'link',
    effect: { kind: 'delay' },
    parameters: {},
    endedBy: null,
    examples: [{}],
  },
  cut: {
    help: 'block all traffic between two nodes',
    target: 'link',
    effect: { kind: 'outage', stopsNode: false, refusesClients: false },
    parameters: { one_way: { type: 'boolean', required: false, help: 'block only what the first node sends' } },
    endedBy: 'heal',
    examples: [{}, { one_way: true }],
  },
  heal: {
    help: 'restore all traffic between two nodes',
    target: 'link',
    effect: { kind: 'outage', stopsNode: false, refusesClients: false },
    parameters: {},
    endedBy: null,
    examples: [{}],
  },
  pause: {
    help: 'freeze a node; it accepts connections but does not respond',
    target: 'process',
    effect: { kind: 'outage', stopsNode: true, refusesClients: false },
    parameters: {},
    endedBy: 'resume',
    examples: [{}],
  },
  resume: {
    help: 'unfreeze a node',
    target: 'process',
    effect: { kind: 'outage', stopsNode: false, refusesClients: false },
    parameters: {},
    endedBy: null,
    examples: [{}],
  },
  kill: {
    help: 'kill a node',
    target: 'node',
    effect: { kind: 'outage', stopsNode: true, refusesClients: true },
    parameters: {
      loses: {
        type: 'choice',
        values: ['unflushed', 'nothing'],
        required: false,
        help: 'which writes are lost',
      },
    },
    endedBy: 'restart',
    examples: [{}, { loses: 'nothing' }],
  },
  restart: {
    help: 'start a node from its disk; kill it first if it is running',
    target: 'node',
    effect: { kind: 'outage', stopsNode: true, refusesClients: true },
    parameters: {},
    endedBy: null,
    examples: [{}],
  },
  forwarding: {
    help: 'delay or fail the requests that a standby forwards',
    target: 'node',
    effect: { kind: 'outage', stopsNode: false, refusesClients: false },
    parameters: {
      delay: { type: 'duration', required: false, help: 'added to each forwarded request' },
      fails: { type: 'boolean', required: false, help: 'fail forwarded requests' },
    },
    endedBy: 'forwarding',
    examples: [{ delay: '200ms' }, { fails: true }],
  },
  'slow-disk': {
    help: 'make a node slower to flush writes to its disk',
    target: 'process',
    effect: { kind: 'delay' },
    parameters: { by: { type: 'duration', required: true, help: 'added to each flush' } },
    endedBy: 'slow-disk',
    examples: [{ by: '20ms' }, { by: '400ms' }],
  },
  'slow-apply': {
    help: 'make a node apply every log entry later',
    target: 'process',
    effect: { kind: 'delay' },
    parameters: { by: { type: 'duration', required: true, help: 'added to the lag of every entry' } },
    endedBy: 'slow-apply',
    examples: [{ by: '200ms' }, { by: '1s' }],
  },
  'clock-skew': {
    help: "shift a node's clock",
    target: 'process',
    effect: { kind: 'outage', stopsNode: false, refusesClients: false },
    parameters: { by: { type: 'offset', required: true, help: '5s is ahead of the other nodes, -5s behind' } },
    endedBy: 'clock-skew',
    examples: [{ by: '5s' }, { by: '-5s' }],
  },
  'shipper-buffer': {
    help: 'set how many log entries a node keeps for lagging standbys',
    target: 'process',
    effect: { kind: 'outage', stopsNode: false, refusesClients: false },
    parameters: { entries: { type: 'count', required: false, help: 'number of entries; default: as configured' } },
    endedBy: 'shipper-buffer',
    examples: [{ entries: 10 }, { entries: 1 }],
  },
  'step-down': {
    help: 'make the active node step down',
    target: 'leader',
    effect: { kind: 'outage', stopsNode: false, refusesClients: false },
    parameters: {},
    endedBy: null,
    examples: [{}],
  },
  promote: {
    help: 'fail over to the DR secondary',
    target: 'cluster',
    effect: { kind: 'outage', stopsNode: false, refusesClients: false },
    parameters: {},
    endedBy: null,
    examples: [{}],
  },
  backup: {
    help: 'save a snapshot',
    target: 'cluster',
    effect: { kind: 'outage', stopsNode: false, refusesClients: false },
    parameters: {},
    endedBy: null,
    examples: [{}],
  },
  restore: {
    help: 'restore the last snapshot; later writes are lost',
    target: 'cluster',
    effect: { kind: 'outage', stopsNode: false, refusesClients: false },
    parameters: {},
    endedBy: null,
    examples: [{}],
  },
  condition: {
    help: 'put a node into a state such as sealed or overloaded',
    target: 'process',
    effect: { kind: 'outage', stopsNode: false, refusesClients: true },
    parameters: {
      condition: {
        type: 'choice',
        values: ['normal', 'sealed', 'uninitialized', 'dr-secondary', 'plain-standby', 'overloaded'],
        required: true,
        help: 'what the node reports',
      },
    },
    endedBy: 'condition',
    examples: [{ condition: 'sealed' }, { condition: 'dr-secondary' }, { condition: 'plain-standby' }],
  },
} as const

export type FaultName = keyof typeof FAULTS

export interface FaultSpec {
  /** A one-line description for help texts and documentation. */
  readonly help: string
  readonly target: FaultTarget
  readonly effect: FaultEffect
  readonly parameters: Readonly<Record<string, Parameter>>
  /**
   * The fault that ends this fault, or null if this fault is a one-time action. If a fault names itself, it is ended by
   * injecting it again with parameters that have no effect, such as `by: 0s`.
   */
  readonly endedBy: FaultName | null
  /** Example parameters in the syntax of scenario files, for help texts and the fuzzer. */
  readonly examples: readonly [Example, ...Example[]]
}
type Example = Readonly<Record<string, JsonValue>>

/** What a fault does to jobs. A fault that ends another one has the same `kind`. */
type FaultEffect =
  /** A delay makes a standby lag. `compare` adds it to the worst lag. */
  | { readonly kind: 'delay' }
  /** An outage can harm a job without any lag. `compare` sends jobs through it to test a limit. */
  | {
      readonly kind: 'outage'
      /** Whether the target node stops running, so that it neither writes nor votes. */
      readonly stopsNode: boolean
      /** Whether the target node can refuse every request of a client at once. */
      readonly refusesClients: boolean
    }

export type DelayName = {
  [Name in FaultName]: (typeof FAULTS)[Name]['effect']['kind'] extends 'delay' ? Name : never
}[FaultName]

type FaultTarget =
  /** The target is the link from one node to another. */
  | 'link'
  /** The target is a node, whether or not it is running. */
  | 'node'
  /** The target is a running node, and the fault ends when the node restarts. */
  | 'process'
  /** The target is the active node, unless another node is named. */
  | 'leader'
  | 'cluster'

/** In the `ctl` command, a required parameter is a positional argument, and an optional parameter is a flag. */
export type Parameter = { readonly help: string; readonly required: boolean } & (
  | { readonly type: Exclude<keyof ParameterTypes, 'choice'> }
  /** The first value is the default. */
  | { readonly type: 'choice'; readonly values: readonly string[] }
)

/** Maps each parameter type to the type of its parsed value. */
export interface ParameterTypes {
  /** A duration is from 0 to DURATION_MAX, and defaults to 0. */
  readonly duration: Micros
  /** A duration that may be negative. Default 0. */
  readonly offset: Micros
  readonly boolean: boolean
  /** A count is from 1 to COUNT_MAX, or null if it was omitted. */
  readonly count: number | null
  readonly lag: LagModel
  readonly choice: string
}

export const DURATION_MAX: Micros = MAX_LAG
export const COUNT_MAX = 10_000_000

export const FAULT_NAMES = Object.keys(FAULTS) as readonly FaultName[]

/** Returns a fault's catalog entry without its literal types, for code that treats all faults alike. */
export const faultSpec = (name: FaultName): FaultSpec => FAULTS[name]

export const isDelay = <Given extends { readonly kind: FaultName }>(
  fault: Given,
): fault is Extract<Given, { readonly kind: DelayName }> => faultSpec(fault.kind).effect.kind === 'delay'

/** Returns whether a fault is an outage with this trait. A history names its faults with plain strings. */
export function isOutageThat(trait: 'stopsNode' | 'refusesClients', name: string): boolean {
  const known = FAULT_NAMES.find((each) => each === name)
  const effect = known && faultSpec(known).effect
  return effect?.kind === 'outage' && effect[trait]
}

const TARGET_KEYS = { link: 'link', node: 'node', process: 'node', leader: 'node', cluster: null } as const

/** The key of a fault's target in the control API; null for a fault of the whole cluster. */
export const targetKey = (name: FaultName): 'link' | 'node' | null => TARGET_KEYS[FAULTS[name].target]

/**
 * Returns whether the fault's target can be omitted. It then defaults to the active node, or to all links from that
 * node.
 */
export function isTargetOptional(name: FaultName): boolean {
  const { target } = faultSpec(name)
  return target === 'leader' || (target === 'link' && positionalKeys(name).length === 1)
}

/**
 * Returns the keys that `ctl` and the test fixture take as positional arguments, in order. Other keys are flags or
 * options.
 */
export function positionalKeys(name: FaultName): readonly string[] {
  const required = Object.entries(faultSpec(name).parameters).filter(([, parameter]) => parameter.required)
  return [targetKey(name) ?? [], ...required.map(([key]) => key)].flat()
}
