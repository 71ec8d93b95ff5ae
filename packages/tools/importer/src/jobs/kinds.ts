/**
 * Groups similar jobs. A `Kind` is a group of jobs that have the same role and program, and that lag can hurt in the
 * same ways.
 */

import { groupBy } from '@fourtwelve/protocol'
import type { ProgramName } from '@fourtwelve/client'
import type { Link } from '../reads/links.ts'
import { addObserved, NOT_OBSERVED, type Observed } from '../reads/observed.ts'
import { findLogin, listTraits, PLAIN_STEP, type Job, type LoggedStep, type Trait, type Wait } from './job.ts'
import { addDelays, createDelays, Times, type Delays } from './pauses.ts'
import { addCount, nameStep, type RequestCounts } from './request-counts.ts'

/** The number of groups of jobs after which each further group gets the role `other`. This limits memory use. */
const KINDS_MAX = 5_000
/** The most distinct sequences of steps that are tracked for one group of jobs. */
const SHAPES_MAX = 32
/**
 * The size, relative to another group of the same role, up to which a group of jobs is merged into that group if it
 * does nothing that the other does not. Its jobs are assumed to be the same jobs, ended early.
 */
const CUT_SHORT_SHARE = 0.25
/**
 * If at least this share of a group's jobs may have given up early, the group can be merged into a group of complete
 * jobs even if it is larger than CUT_SHORT_SHARE allows.
 */
const GIVEN_UP_SHARE = 0.75
/**
 * The limits for adding steps for errors that lag did not cause and that the typical job does not get. An error is
 * added to the flow if it occurs at least `shareMin` times per job on average. At most `stepsMax` such steps are added.
 */
const EXPECTED_ERRORS = { shareMin: 0.1, stepsMax: 4 }

/**
 * A step that represents the same step of many similar jobs. Its `pathWrites` is the mean over those jobs, and its
 * `serves` is the union.
 */
export interface TypicalStep extends LoggedStep {
  /** Whether the jobs use different paths in this step. */
  readonly varies: boolean
  /**
   * Whether the step was appended to the typical sequence of steps, because only other jobs of the role send this
   * request, or the job's own token sends it much later.
   */
  readonly isLate: boolean
}

/** A group of jobs that have the same role and program, and that lag can hurt in the same ways. */
export interface Kind {
  readonly role: string
  readonly isBatch: boolean
  /** The TTL of the token that the jobs get from their login, in seconds, or 0 if it is unknown. */
  readonly ttl: number
  readonly program: ProgramName | null
  readonly traits: readonly Trait[]
  /** The start time of each job, in milliseconds since 1970. The list is not sorted. */
  readonly starts: readonly number[]
  readonly steps: readonly TypicalStep[]
  readonly wait: Wait | null
  /**
   * The logged pauses of the jobs that have exactly the typical steps, with one column for each step that is not
   * `isLate`. One more column at the end has each job's `lead`, which is how long the job had been running when the
   * write that it waits for was answered.
   */
  readonly columns: readonly Times[]
  /**
   * The logged times between a write or a new token and its use, for all jobs of this group. Each group that was merged
   * into this one adds an item.
   */
  readonly delays: readonly Delays[]
  readonly observed: Observed
  /** The number of logged requests of all jobs in this group, for each name from `nameStep`. */
  readonly requests: ReadonlyMap<string, number>
}

interface Shape extends Pick<Kind, 'wait' | 'columns'> {
  readonly steps: { -readonly [Key in keyof TypicalStep]: TypicalStep[Key] }[]
  jobs: number
  /** The number of jobs with these steps that show no sign of having given up early. */
  finished: number
}

interface Group extends Pick<Kind, 'role' | 'isBatch' | 'ttl' | 'program' | 'traits'> {
  /** A key made of the role, its login mount and its token type. Only groups with the same key can be merged. */
  readonly owner: string
  readonly link: Link | null
  starts: number[]
  delays: readonly [Delays, ...Delays[]]
  observed: Observed
  cutShort: number
  readonly requests: RequestCounts
  /** Maps each name from `nameStep` to an example of a refused request that was not blamed on lag. */
  readonly errors: Map<string, LoggedStep>
  readonly shapes: Map<string, Shape>
}

/** Creates a made-up group of jobs with the given steps. It has no logged jobs. */
export const createKind = (role: string, steps: readonly LoggedStep[]): Kind => ({
  role,
  isBatch: false,
  ttl: 0,
  program: null,
  traits: listTraits({ steps, wait: null }),
  starts: [],
  steps: steps.map((step) => ({ ...step, varies: false, isLate: false })),
  wait: null,
  columns: [],
  delays: [],
  observed: NOT_OBSERVED,
  requests: new Map(),
})

export class Kinds {
  readonly #groups = new Map<string, Group>()

  add(job: Job): void {
    const { began, caller, steps, wait } = job
    // A refused login also counts here, so that its job is grouped with the jobs of the role that could log in.
    const login = steps[0]?.operation.action === 'login' ? steps[0].operation : null
    const isUnwrapping = steps[0]?.hasWrappingToken === true
    const traits = listTraits(job)
    // A program with Go's default User-Agent is assumed to be the Vault CLI if it asks for the version of a KV mount,
    // as the CLI does before each KV request. Otherwise the program is unknown.
    const asksFirst = steps.some(({ operation }) => operation.action === 'preflight')
    const program = caller.program === 'bare-go' ? (asksFirst ? 'cli' : null) : caller.program
    const findOwner = (role: string): string =>
      `${login?.namespace} ${login?.mount} ${role} ${caller.isBatch} ${isUnwrapping}`
    const findKey = (role: string): string => `${findOwner(role)} ${program} ${traits.join()} ${wait?.link.id}`
    const role = this.#groups.size < KINDS_MAX || this.#groups.has(findKey(caller.role)) ? caller.role : 'other'
    const key = findKey(role)
    const { isBatch, ttl } = caller
    const group: Group = this.#groups.get(key) ?? {
      role,
      isBatch,
      ttl,
      program,
      traits,
      owner: findOwner(role),
      link: wait?.link ?? null,
      starts: [],
      delays: [createDelays()],
      observed: NOT_OBSERVED,
      cutShort: 0,
      requests: new Map(),
      errors: new Map(),
      shapes: new Map(),
    }
    if (this.#groups.size < 2 * KINDS_MAX) this.#groups.set(key, group)
    group.starts.push(began)
    group.observed = addObserved(group.observed, job.observed)
    group.cutShort += Number(job.isCutShort)
    for (const [name, requests] of job.requests) addCount(group.requests, name, requests)
    for (const step of steps)
      if (step.expected !== null && group.requests.has(nameStep(step))) group.errors.set(nameStep(step), step)
    addDelays(group.delays[0], job)
    addShape(group.shapes, job)
  }

  /**
   * Returns the groups of similar jobs, the largest first. A group whose jobs seem to have ended early is merged into a
   * group of the same role that does everything that they do, if there is one.
   */
  list(): readonly Kind[] {
    const hasGivenUp = ({ cutShort, starts }: Group): boolean => cutShort >= GIVEN_UP_SHARE * starts.length
    const kept: Group[] = []
    const groups = [...this.#groups.values()].toSorted(bySize)
    for (const group of [...groups.filter((one) => !hasGivenUp(one)), ...groups.filter(hasGivenUp)]) {
      const whole = kept.find(
        ({ owner, starts, traits, program, link }) =>
          owner === group.owner &&
          (group.starts.length <= CUT_SHORT_SHARE * starts.length || hasGivenUp(group)) &&
          (group.program === null || group.program === program) &&
          (group.link === null || group.link === link) &&
          group.traits.every((trait) => traits.includes(trait)),
      )
      if (whole === undefined) kept.push({ ...group, requests: new Map(group.requests), errors: new Map(group.errors) })
      else {
        whole.starts = whole.starts.concat(group.starts)
        whole.delays = [...whole.delays, ...group.delays]
        whole.observed = addObserved(whole.observed, group.observed)
        for (const [name, requests] of group.requests) addCount(whole.requests, name, requests)
        for (const [name, step] of group.errors) whole.errors.set(name, step)
      }
    }
    return addLateSteps(kept.toSorted(bySize).map(toKind))
  }
}

const bySize = (a: Group, b: Group): number => b.starts.length - a.starts.length || (a.owner < b.owner ? -1 : 1)

function addShape(shapes: Map<string, Shape>, { steps, wait, lead, isCutShort }: Job): void {
  const words = steps.map(
    ({ operation: { action, mount, variant, isWrapped }, isOnNewMount, expected, token, readsBack, follows }) =>
      `${action} ${variant} ${isWrapped} ${isOnNewMount || mount} ${expected} ${token} ${readsBack} ${follows?.id}`,
  )
  const key = `${wait?.at} ${words.join()}`
  const shape = shapes.get(key) ?? {
    steps: steps.map((step) => ({ ...step, varies: false, isLate: false })),
    wait,
    columns: Array.from({ length: steps.length + 1 }, () => new Times()),
    jobs: 0,
    finished: 0,
  }
  if (shapes.size < SHAPES_MAX) shapes.set(key, shape)
  shape.jobs += 1
  shape.finished += Number(!isCutShort)
  shape.columns.at(-1)?.add(lead, false)
  for (const [at, typical] of shape.steps.entries()) {
    const { pause, isHeld, operation, serves, pathWrites } = steps[at] ?? typical
    shape.columns[at]?.add(pause, isHeld)
    typical.varies ||= operation.key !== typical.operation.key
    typical.pathWrites += (pathWrites - typical.pathWrites) / shape.jobs
    if (serves.some((link) => !typical.serves.includes(link)))
      typical.serves = [...new Set([...typical.serves, ...serves])]
  }
}

function toKind(group: Group): Kind {
  const { role, isBatch, ttl, program, traits, starts, delays, observed, requests, shapes } = group
  const {
    steps: typical,
    wait,
    columns,
  } = [...shapes.values()].reduce((a, b) => ((b.finished - a.finished || b.jobs - a.jobs) > 0 ? b : a))
  const steps = [...typical, ...listOtherErrors(group, typical)]
  return { role, isBatch, ttl, program, traits, starts, steps, wait, columns, delays, observed, requests }
}

/** Returns steps for the errors that many jobs of a group get, and the typical job does not. */
function listOtherErrors({ errors, requests, starts }: Group, typical: readonly LoggedStep[]): readonly TypicalStep[] {
  const known = typical.map(nameStep)
  return [...errors]
    .filter(([name]) => !known.includes(name) && (requests.get(name) ?? 0) >= EXPECTED_ERRORS.shareMin * starts.length)
    .slice(0, EXPECTED_ERRORS.stepsMax)
    .map(([, { operation, expected }]) => ({ ...PLAIN_STEP, operation, expected, varies: false, isLate: true }))
}

/**
 * The requests that a batch token cannot send, each with the behavior that it represents. `addLateSteps` appends them
 * to a job if older tokens of its role send them.
 */
const LATE_STEPS: readonly (readonly [Trait, LoggedStep['operation']])[] = [
  ['renews', { action: 'renew', namespace: '', engine: 'token', mount: 'auth/token', key: 'renew-self' }],
  ['children', { action: 'child', namespace: '', engine: 'token', mount: 'auth/token', key: 'create' }],
  ['batch-children', { action: 'batch-child', namespace: '', engine: 'token', mount: 'auth/token', key: 'create' }],
  ['cubbyhole', { action: 'update', namespace: '', engine: 'cubbyhole', mount: 'cubbyhole', key: 'example' }],
  ['revokes', { action: 'revoke', namespace: '', engine: 'token', mount: 'auth/token', key: 'revoke-self' }],
]
/**
 * The pause before the first step that `addLateSteps` appends, in milliseconds. The real pause can be many minutes,
 * which would hide how much a mitigation slows the job down.
 */
const LATE_PAUSE = 5_000

/**
 * Appends steps to the jobs that log in, for things that only older tokens of the same role do and that batch tokens
 * cannot do. For example, an Agent renews its token many minutes after its login. Without that step, `compare` would
 * wrongly offer batch tokens for the role.
 */
function addLateSteps(kinds: readonly Kind[]): readonly Kind[] {
  const kindsOfRole = groupBy(kinds, ({ role }) => role)
  return kinds.map((kind) => {
    if (kind.isBatch || findLogin(kind.steps) === null) return kind
    const ofRole = kindsOfRole.get(kind.role) ?? []
    const seenIn = (logsIn: boolean): readonly Trait[] =>
      ofRole.flatMap(({ steps, traits }) => ((findLogin(steps) !== null) === logsIn ? traits : []))
    const late = LATE_STEPS.filter(([trait]) => seenIn(false).includes(trait) && !seenIn(true).includes(trait))
    const steps = late.map(([, operation], at): TypicalStep => {
      return { ...PLAIN_STEP, operation, pause: at === 0 ? LATE_PAUSE : 0, varies: false, isLate: true }
    })
    return { ...kind, traits: [...kind.traits, ...late.map(([trait]) => trait)], steps: [...kind.steps, ...steps] }
  })
}
