/**
 * A parsed scenario, with all defaults filled in.
 * It is valid: its nodes, links and metrics exist, and its names are saved before they are used.
 */

import type { ClientPreset, ProgramName } from '@fourtwelve/client'
import type { Distribution, Fault, LagPlan, Topology } from '@fourtwelve/runtime-contract'
import type { ClusterName, JsonObject, LinkId, Micros, NodeId, ServerConfig } from '@fourtwelve/protocol'
import type { Threshold, CountCondition } from './metric-expression.ts'
import type { FlowRequest, RequestTemplate } from './request-template.ts'

export interface Scenario {
  readonly version: 1
  readonly name: string
  readonly question: string | null
  readonly answer: string | null
  readonly seed: number
  /** How long clients send requests. Null only without clients: then the run ends after its steps. */
  readonly duration: Micros | null
  /** How long the run continues after the last request, so that the standbys can catch up. */
  readonly cooldown: Micros
  readonly topology: Topology
  readonly lag: LagPlan
  readonly network: NetworkDelays
  readonly disk: { readonly flush: Distribution }
  readonly server: ServerConfig
  readonly serviceTime: ServiceTimes
  /** `simulation`: it needs exact times, which a live cluster does not have. */
  readonly runtime: 'any' | 'simulation'
  readonly crypto: 'fake' | 'real'
  readonly given: Given
  /** Saved names that exist from the start, in the steps and in every flow. */
  readonly values: Readonly<Record<string, string>>
  readonly steps: readonly Step[]
  readonly clients: readonly ClientLoad[]
  /** In the order of the file, not by time. */
  readonly faults: readonly FaultRow[]
  readonly expect: Expectation
  /** Absent if the file does not describe one. Only `compare` and `sweep` read it. */
  readonly situation?: Situation
  /** What the access log of a real cluster shows. Only `compare` reads it. */
  readonly observed?: { readonly requests: number; readonly http412: number }
  /**
   * The lag errors in the real cluster's audit logs. `compare` and `run --against` check whether the simulation
   * reproduces them.
   */
  readonly lagErrors?: readonly LoggedLagError[]
  readonly unsimulatedReads?: readonly UnsimulatedRead[]
  /** The number of samples that the probed lag rests on. It is absent if there were enough. */
  readonly lagSamples?: number
}

/** Describes logged reads that standbys answered after a change by the same token, if no flow simulates that pair. */
export interface UnsimulatedRead {
  readonly client: string
  /** The method and the path of the read. `after` has those of the change. */
  readonly request: string
  readonly after: string
  /** The shortest time between the change and the read. At a longer lag, the read may be stale. */
  readonly pause: Micros
}

/** The errors that lag has caused for one client in one kind of request. */
export interface LoggedLagError {
  readonly client: string
  /** A method and a path, as in `GET pki/cert/*`. */
  readonly request: string
  readonly errors: number
  /** The errors that the client retried with success. */
  readonly retried?: number | undefined
  readonly requests: number
  /** False if the log does not prove that lag is the cause. */
  readonly isCertain: boolean
  /** True if standbys accepted the requests, but may have lost them or returned stale data. */
  readonly isSilent: boolean
  /** The requests of flows that stand for those of the log. */
  readonly simulatedAs: readonly { readonly client: string; readonly request: string }[]
}

/** The places in which a user can change something. */
export const PARTS = ['servers', 'balancer', 'role', 'jobs', 'sidecar'] as const
export type Part = (typeof PARTS)[number]

export const PLATFORMS = ['kubernetes', 'haproxy', 'nginx', 'aws', 'hcp'] as const
export type Platform = (typeof PLATFORMS)[number]

/**
 * What `import` may have to guess, because the user's files do not settle it. `nodes` means that the audit log of
 * some node is missing, so that nothing is known about that node's responses.
 */
export const GUESSES = ['edition', 'storage', 'nodes'] as const
export type Guess = (typeof GUESSES)[number]

export interface Situation {
  /** The programs that run the flows which name none. Empty if they are not known. */
  readonly programs: readonly ProgramName[]
  readonly canChange: readonly Part[]
  /** For what the load balancer picks a node. Null leaves the routing of each client as it is. */
  readonly balancing: 'request' | 'connection' | null
  /** The share of its time that the active node spends on other traffic. */
  readonly activeBusy: number
  /** Absent unless it is stated, so that the digests in saved parts stay the same. */
  readonly platform?: Platform
  /** The address of the Kubernetes Service for the active node. */
  readonly activeAddress?: string
  /** `server.version`, if the file states it. The default version says nothing about the user's servers. */
  readonly version?: string
  readonly guessed?: readonly Guess[]
  /** The number of CPU cores of each server. */
  readonly cores?: number
}

export interface NetworkDelays {
  /** One way, client to node. */
  readonly client: Distribution
  /** One way, active node to standby, for log entries. */
  readonly replication: Distribution
  /** One way, standby to active node, for forwarded requests and RPC. */
  readonly forwarding: Distribution
}

/** How long a simulated node works on a request. */
export interface ServiceTimes {
  readonly read: Micros
  readonly write: Micros
  readonly login: Micros
}

/** State that every node has before the run starts. */
export interface Given {
  readonly policies: readonly (GivenRow & { readonly name: string; readonly hcl: string })[]
  /** `fields` is the body of the request to `auth/userpass/users/<name>`. */
  readonly users: readonly (GivenRow & { readonly name: string; readonly fields: JsonObject })[]
  readonly secrets: readonly (GivenRow & { readonly path: string; readonly fields: JsonObject })[]
  /** Other writes, in order. */
  readonly requests: readonly (GivenRow & { readonly path: string; readonly body: JsonObject })[]
}

/** Only a node can validate a row, so a row has its place for the error message. */
interface GivenRow {
  /** `file:line:column`, or `--set a.b=c` if the row comes from there. */
  readonly place: string
}

/** A step starts when the previous one has ended. */
export type Step =
  | {
      readonly kind: 'request'
      readonly client: string
      /** A role is resolved for each attempt. */
      readonly node: NodeId | LeaderRole
      readonly request: RequestTemplate
      readonly mitigation: ClientPreset
      readonly note: string | null
    }
  | { readonly kind: 'wait'; readonly for: Micros; readonly note: string | null }
  /** Until the node has applied everything that was committed when the step started. */
  | { readonly kind: 'wait-until-applied'; readonly node: NodeId | LeaderRole; readonly note: string | null }
  /** Until this node is active. Null: any node. */
  | { readonly kind: 'wait-until-active'; readonly node: NodeId | null; readonly note: string | null }
  /** The next step starts immediately, even if the fault lasts. */
  | {
      readonly kind: 'fault'
      readonly fault: PlannedFault
      readonly for: Micros | null
      /** The killed node stays down when all other faults end. */
      readonly forever?: true
      readonly note: string | null
    }

/** Sessions that repeat the same flow of requests. */
export interface ClientLoad {
  readonly name: string
  /** A copy of a client names its sessions after the original, because paths may contain `${session}`. */
  readonly sessionName?: string
  /** Null: a new session for each flow. */
  readonly sessions: number | null
  readonly arrival: Arrival
  /** No flow starts after so many. Null: no limit but the duration. */
  readonly flowsMax: number | null
  /** Where it sends requests, unless one names another. */
  readonly cluster: ClusterName
  /** Within a cluster. */
  readonly routing: Routing
  /** The program that runs the flow. Absent if it is not known. */
  readonly program?: ProgramName
  readonly mitigation: ClientPreset
  /** Overrides of the preset. */
  readonly retry: RetryOverride
  /** At least one. */
  readonly flow: readonly FlowRequest[]
  readonly observed?: Observed | undefined
}

/** What the audit log of a real cluster shows of the reads of KV version 2 in so many jobs of a client. */
export interface Observed {
  readonly jobs: number
  readonly oldReads: number
  readonly missingReads: number
}

/**
 * When a flow starts.
 * `constant-rate`: `count` flows in each `per`, at even intervals, whether or not earlier flows have ended.
 * `poisson`: the same on average, at random times.
 * `closed`: each session starts its next flow when the last has ended.
 * `per-hand-over`: `count` flows for each job of the writer that the flow waits for, one of `ahead` before that job.
 */
export type Arrival =
  | {
      readonly kind: 'constant-rate' | 'poisson'
      readonly count: number
      readonly per: Micros
      /** So many flows start together. The rate stays the same. */
      readonly burst?: number
    }
  | { readonly kind: 'closed'; readonly think: Micros }
  | { readonly kind: 'once' }
  | { readonly kind: 'per-hand-over'; readonly count: number; readonly ahead: readonly Micros[] }

export type Routing =
  | { readonly kind: 'sticky' | 'round-robin' | 'random' | 'active-only' }
  | { readonly kind: 'node'; readonly node: NodeId }

/** Null: as in the preset. */
export interface RetryOverride {
  /** Retries of a request. */
  readonly max: number | null
  /** Shortest wait before a retry. */
  readonly min: Micros | null
  /** Longest wait before a retry. */
  readonly maxWait: Micros | null
}

/** `standby`: the first running node that is not active. */
export const LEADER_ROLES: readonly ['active', 'standby'] = ['active', 'standby']
export type LeaderRole = RoleIn<(typeof LEADER_ROLES)[number]>

/** `random`: any running node. `random-standby`: any running node that is not active. */
export const NODE_ROLES: readonly ['active', 'standby', 'random', 'random-standby'] = [
  ...LEADER_ROLES,
  'random',
  'random-standby',
]
type NodeRole = RoleIn<(typeof NODE_ROLES)[number]>

/** `active` is a role in the first cluster, `west/active` in another. */
export type RoleIn<Role extends string> = Role | `${string}/${Role}`

export type NodeTarget = NodeId | NodeRole

/** Between two nodes, or the name of the link between two clusters. */
export type LinkTarget = { readonly from: NodeTarget; readonly to: NodeTarget } | LinkId

/** A fault whose target may be a role, which is resolved when the fault is injected. */
export type PlannedFault = Fault<NodeTarget, LinkTarget>

export type FaultRow = TimedFault | RepeatedFault

/** A fault at one time. It ends after `for`. */
export interface TimedFault {
  readonly kind: 'once'
  readonly at: Micros
  readonly fault: PlannedFault
  readonly for: Micros | null
  /** The killed node stays down when all other faults end. */
  readonly forever?: true
}

/** How long a fault lasts. Null means until all faults end, and `forever` through the cooldown too. */
export type Lasting = Micros | 'forever' | null

export const lastingOf = (planned: Pick<TimedFault, 'for' | 'forever'>): Lasting =>
  planned.forever === true ? 'forever' : planned.for

/** Random faults, one at a time. */
export interface RepeatedFault {
  readonly kind: 'repeated'
  /** Mean interval between their starts. Each interval is between half of it and one and a half. */
  readonly every: Micros
  /** The first starts one interval after this. */
  readonly from: Micros
  /** None starts at this time or later. Null: until the duration of the run. */
  readonly until: Micros | null
  /** How long each lasts. Null if none of them lasts. */
  readonly for: { readonly min: Micros; readonly max: Micros } | null
  /** One of these is chosen each time. At least one. */
  readonly faults: readonly PlannedFault[]
  /** Never kill or pause more than a minority of the nodes at once. */
  readonly keepsQuorum: boolean
}

export interface Expectation {
  /** Names of invariants that this scenario may violate. */
  readonly ignoredInvariants: readonly string[]
  readonly thresholds: readonly Threshold[]
  /** Thresholds of a live run. Null: the same. */
  readonly liveThresholds: readonly Threshold[] | null
  /** If one of these does not hold, the run is inconclusive. */
  readonly mustHappen: readonly CountCondition[]
}

/** It is not beside its schema, because the script of a page would then contain zod. */
export const USUAL_SITUATION: Situation = { programs: [], canChange: PARTS, balancing: null, activeBusy: 0 }
