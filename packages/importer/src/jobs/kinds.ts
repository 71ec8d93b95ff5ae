/** Groups jobs into kinds: those of one role and program that lag can hurt in the same ways. */

import type { ProgramName } from '@fourtwelve/client'
import { measureDelays, shortenDelays } from './delays.ts'
import { findLogin, listTraits, type Job, type Step, type Trait } from './job.ts'

/** Jobs of further roles count as those of one. */
const KINDS_MAX = 5_000
/** Of each kind, as many orders of steps are told apart. */
const SHAPES_MAX = 32
/** A kind with up to this share of another's jobs, and no trait of its own, has jobs that ended early. */
const CUT_SHORT_SHARE = 0.25
/** Short pauses meet the lag, so a step gets a pause that 99 of 100 jobs exceed. */
const PAUSE_QUANTILE = 0.01

export interface TypicalStep extends Step {
  /** Whether other jobs have another path here. */
  readonly varies: boolean
  /** Whether other tokens of the role do this, or the job's own token much later. */
  readonly isLate: boolean
}

export interface Kind {
  readonly role: string
  readonly isBatch: boolean
  /** In seconds. */
  readonly ttl: number
  readonly program: ProgramName | null
  readonly traits: readonly Trait[]
  /** When each job began, in no order. */
  readonly starts: readonly number[]
  readonly steps: readonly TypicalStep[]
}

interface Shape {
  readonly steps: readonly Step[]
  /** Those of each job, one after the other. */
  readonly pauses: number[]
  readonly varying: Set<number>
}

interface Group extends Omit<Kind, 'steps'> {
  /** It is the same for the kinds of one role. */
  readonly owner: string
  starts: number[]
  firstUses: number[]
  readBacks: number[]
  readonly shapes: Map<string, Shape>
}

export class Kinds {
  readonly #groups = new Map<string, Group>()

  add({ began, caller, steps }: Job): void {
    const login = findLogin(steps)
    const traits = listTraits(steps)
    // The vault command asks for the version of a KV mount first. Other programs with Go's User-Agent stay unknown.
    const asksFirst = steps.some(({ operation }) => operation.action === 'preflight')
    const program = caller.program === 'bare-go' ? (asksFirst ? 'cli' : null) : caller.program
    const findOwner = (role: string): string => `${login?.namespace} ${login?.mount} ${role} ${caller.isBatch}`
    const findKey = (role: string): string => `${findOwner(role)} ${program} ${traits.join()}`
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
      starts: [],
      firstUses: [],
      readBacks: [],
      shapes: new Map(),
    }
    if (this.#groups.size < 2 * KINDS_MAX) this.#groups.set(key, group)
    group.starts.push(began)
    const { firstUse, readBack } = measureDelays(steps)
    if (firstUse !== Infinity) group.firstUses.push(firstUse)
    if (readBack !== Infinity) group.readBacks.push(readBack)
    addShape(group.shapes, steps)
  }

  /** Returns the largest first. */
  list(): readonly Kind[] {
    const kept: Group[] = []
    for (const group of [...this.#groups.values()].toSorted(bySize)) {
      const whole = kept.find(
        ({ owner, starts, traits, program }) =>
          owner === group.owner &&
          group.starts.length <= CUT_SHORT_SHARE * starts.length &&
          (group.program === null || group.program === program) &&
          group.traits.every((trait) => traits.includes(trait)),
      )
      if (whole === undefined) kept.push({ ...group })
      else for (const key of ['starts', 'firstUses', 'readBacks'] as const) whole[key] = whole[key].concat(group[key])
    }
    return addLateSteps(kept.toSorted(bySize).map(toKind))
  }
}

const bySize = (a: Group, b: Group): number => b.starts.length - a.starts.length || (a.owner < b.owner ? -1 : 1)

function addShape(shapes: Map<string, Shape>, steps: readonly Step[]): void {
  const key = steps
    .map(({ operation: { action, mount }, token, readsBack }) => `${action} ${mount} ${token} ${readsBack}`)
    .join()
  const shape = shapes.get(key) ?? { steps, pauses: [], varying: new Set() }
  if (shapes.size < SHAPES_MAX) shapes.set(key, shape)
  for (const [at, { pause, operation }] of steps.entries()) {
    shape.pauses.push(pause)
    if (operation.key !== shape.steps[at]?.operation.key) shape.varying.add(at)
  }
}

function toKind({ role, isBatch, ttl, program, traits, starts, firstUses, readBacks, shapes }: Group): Kind {
  const countJobs = ({ pauses, steps }: Shape): number => pauses.length / steps.length
  const { steps, pauses, varying } = [...shapes.values()].reduce((a, b) => (countJobs(b) > countJobs(a) ? b : a))
  const typical = steps.map((step, at): TypicalStep => {
    const pause = chooseShort(pauses.filter((_, nth) => nth % steps.length === at)) ?? 0
    return { ...step, pause, varies: varying.has(at), isLate: false }
  })
  const delays = { firstUse: chooseShort(firstUses) ?? Infinity, readBack: chooseShort(readBacks) ?? Infinity }
  return { role, isBatch, ttl, program, traits, starts, steps: shortenDelays(typical, delays) }
}

function chooseShort(times: readonly number[]): number | undefined {
  const sorted = Float64Array.from(times.filter((time) => !Number.isNaN(time))).toSorted()
  return sorted[Math.floor(PAUSE_QUANTILE * sorted.length)]
}

/** A batch token cannot do these. */
const LATE_STEPS: readonly (readonly [Trait, Step['operation']])[] = [
  ['renews', { action: 'renew', namespace: '', engine: 'token', mount: 'auth/token', key: 'renew-self' }],
  ['children', { action: 'child', namespace: '', engine: 'token', mount: 'auth/token', key: 'create' }],
  ['batch-children', { action: 'batch-child', namespace: '', engine: 'token', mount: 'auth/token', key: 'create' }],
  ['cubbyhole', { action: 'update', namespace: '', engine: 'cubbyhole', mount: 'cubbyhole', key: 'example' }],
  ['revokes', { action: 'revoke', namespace: '', engine: 'token', mount: 'auth/token', key: 'revoke-self' }],
]
/** In milliseconds. The real pause would hide how long a mitigation makes jobs wait. */
const LATE_PAUSE = 5_000

/** An Agent renews its token after many minutes. Without that step, `compare` would offer its role batch tokens. */
function addLateSteps(kinds: readonly Kind[]): readonly Kind[] {
  const kindsOfRole = new Map<string, Kind[]>()
  for (const kind of kinds) kindsOfRole.set(kind.role, [...(kindsOfRole.get(kind.role) ?? []), kind])
  return kinds.map((kind) => {
    if (kind.isBatch || findLogin(kind.steps) === null) return kind
    const ofRole = kindsOfRole.get(kind.role) ?? []
    const seenIn = (logsIn: boolean): readonly Trait[] =>
      ofRole.flatMap(({ steps, traits }) => ((findLogin(steps) !== null) === logsIn ? traits : []))
    const late = LATE_STEPS.filter(([trait]) => seenIn(false).includes(trait) && !seenIn(true).includes(trait))
    const steps = late.map(([, operation], at): TypicalStep => {
      return { operation, token: 0, pause: at === 0 ? LATE_PAUSE : 0, readsBack: null, varies: false, isLate: true }
    })
    return { ...kind, traits: [...kind.traits, ...late.map(([trait]) => trait)], steps: [...kind.steps, ...steps] }
  })
}
