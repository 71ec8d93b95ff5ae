/**
 * Faults in scenario files: rows of `faults:`, at a time or repeated, and steps of a script. Derived from the fault
 * catalog.
 *
 *   faults:  { at: 3s, for: 1s, do: kill, target: active, loses: nothing }
 *            { every: 3s, for: 1s, do: [kill, cut], target: random }
 *   steps:   { kill: active, loses: nothing, for: 1s }
 *            { slow_disk: { node: n1, by: 20ms } }
 *
 * A file may write `crash` for `kill`, because `fuzz` and `anyConditions` use that name.
 */

import { FAULT_NAMES, faultSpec, type FaultName } from '@fourtwelve/runtime-contract'
import { isMapping, micros, milliseconds, type JsonObject, type Micros } from '@fourtwelve/protocol'
import { z } from 'zod'
import type {
  FaultRow,
  LinkTarget,
  NodeTarget,
  PlannedFault,
  RepeatedFault,
  Step,
  TimedFault,
} from '../model/scenario.ts'
import { duration, positiveDuration } from './durations.ts'
import { parameterShape, plannedFault, type ParameterShape } from './fault-parameters.ts'
import { lagModel } from './lag.ts'
import type { SchemaContext } from './context.ts'
import { addIssue, jsonValue, strictObject } from './strict-object.ts'
import { linkTarget, nodeTarget } from './targets.ts'
import { parseWith, union, unionByTag, type UnionError } from './union.ts'

export interface FaultFields {
  readonly name: FaultName
  readonly help: string
  /** The target's schema, or null for a fault of the whole cluster. */
  readonly target: z.ZodType<LinkTarget | NodeTarget | undefined> | null
  readonly parameters: ParameterShape
  /** The schema of the key `for`. The shape is empty if the fault is a one-time action. */
  readonly lasting: z.ZodRawShape
}

const FOREVER = z.literal('forever')
const CRASH = 'crash'

/** Returns the fields of `kill`, as a fault that is written `crash`. */
function findCrash(all: readonly FaultFields[]): FaultFields {
  const kill = all.find(({ name }) => name === 'kill')
  if (kill === undefined) throw new Error('the fault catalog has no kill')
  return { ...kill, help: 'another name for kill' }
}

/** Creates the schemas of all faults. Call this only once for a file, because the schema of a lag is large. */
export function faultFields(context: SchemaContext): readonly FaultFields[] {
  const lag = lagModel(context)
  const link = linkTarget(context).describe(
    'n0->n1, active->n1 or random. Either end may be active, standby or random.',
  )
  const node = nodeTarget(context).describe('n1, active, standby, random or random-standby.')
  const leader = node.optional().describe('The active node, unless another is named.')
  const targets = { link, node, process: node, leader, cluster: null }
  const lasting = { for: positiveDuration.optional().describe('How long. Default: to the end of the run.') }
  const ofKill = union<Micros | 'forever'>([positiveDuration, FOREVER], (value) =>
    value === 'forever' ? FOREVER : positiveDuration,
  )
  const killLasting = {
    for: ofKill
      .optional()
      .describe('How long. Default: to the end of the run. With forever, through the cooldown too.'),
  }
  return FAULT_NAMES.map((name) => {
    const { help, target, endedBy } = faultSpec(name)
    const parameters = parameterShape(name, lag)
    const lastingOfFault = name === 'kill' ? killLasting : lasting
    return { name, help, target: targets[target], parameters, lasting: endedBy === null ? {} : lastingOfFault }
  })
}

/**
 * Returns the error for a `for` on a fault that ends another, as `restart` ends `kill`, or null for any other fault.
 */
function refuseLength(name: unknown, write: (fault: FaultName) => string): UnionError | null {
  const ended = FAULT_NAMES.find((other) => faultSpec(other).endedBy === name)
  const ending = FAULT_NAMES.find((known) => known === name && faultSpec(known).endedBy === null)
  if (ended === undefined || ending === undefined) return null
  return {
    error: `\`${ending}\` has no \`for\`: write \`${write(ended)}\`, which is undone after that time`,
  }
}

/**
 * A parsed fault mapping. The type is written out because the keys depend on the fault, so TypeScript cannot infer it.
 */
interface Parsed {
  readonly at: Micros
  readonly for?: Micros | 'forever'
  readonly note?: string
  readonly target?: LinkTarget | NodeTarget
  readonly [key: string]: unknown
}

const mapping = <T>(shape: z.ZodRawShape, read: (parsed: Parsed) => T): z.ZodType<T> =>
  strictObject(shape).transform((parsed) => read(parsed as Parsed))

const lastingIn = (parsed: Parsed): Pick<TimedFault, 'for' | 'forever'> =>
  parsed.for === 'forever' ? { for: null, forever: true } : { for: parsed.for ?? null }

const bodyOf = ({ target, parameters }: FaultFields): z.ZodRawShape =>
  target === null ? parameters : { target, ...parameters }

/** A missing target defaults to `active`, which matters only for `step-down`. */
const faultIn = ({ name }: FaultFields, parsed: Parsed): PlannedFault =>
  plannedFault(name, parsed.target ?? 'active', parsed)

export function faultRow(fields: readonly FaultFields[]): z.ZodType<FaultRow> {
  const timed = unionByTag<FaultRow>('do', Object.fromEntries(fields.map((each) => [each.name, timedRow(each)])))
  const repeated = repeatedRow(fields)
  const crash = timedRow(findCrash(fields), CRASH)
  return union<FaultRow>([timed, crash, repeated], (value) => {
    if (isMapping(value) && Object.hasOwn(value, 'every')) return repeated
    if (isMapping(value) && value['do'] === CRASH) return crash
    const refusal =
      isMapping(value) && Object.hasOwn(value, 'for') ? refuseLength(value['do'], (name) => `do: ${name}`) : null
    if (refusal !== null) return refusal
    const isList = isMapping(value) && Array.isArray(value['do'])
    return isList ? { error: '`do` can be a list only with `every`: add it, or use one fault' } : timed
  })
}

const timedRow = (fields: FaultFields, word: string = fields.name): z.ZodType<FaultRow> =>
  mapping(
    {
      at: duration.describe('When, from the start of the run.'),
      ...fields.lasting,
      do: z.literal(word).describe(fields.help),
      ...bodyOf(fields),
    },
    (parsed) => ({ kind: 'once', at: parsed.at, fault: faultIn(fields, parsed), ...lastingIn(parsed) }),
  )

const EVERY_MIN: Micros = milliseconds(1)

function repeatedRow(all: readonly FaultFields[]): z.ZodType<FaultRow> {
  const faults = new Map(
    all.map((fields) => {
      const shape = bodyOf(fields)
      return [fields.name, { keys: Object.keys(shape), schema: mapping(shape, (parsed) => faultIn(fields, parsed)) }]
    }),
  )
  const parameters = unparsedParameters(all)
  return strictObject({
    every: positiveDuration.describe('The mean interval between faults. Each interval is 0.5 to 1.5 times as long.'),
    from: duration.optional().describe('The first fault comes one interval after this time. Default 0s.'),
    until: positiveDuration.optional().describe('No fault begins after this time. Default: the duration of the run.'),
    for: durationRange.optional().describe('How long each lasts: 1s, or {min: 500ms, max: 3s}.'),
    do: oneOrMore(faultName).describe('One of these is chosen each time.'),
    target: z.string().optional().describe('As for a single fault. Default random.'),
    keep_quorum: z
      .boolean()
      .optional()
      .describe('Never kill or pause more than a minority of the nodes at once. Default true.'),
    ...parameters,
  }).transform((raw, zod): FaultRow => {
    const row: Readonly<Record<string, unknown>> = { ...raw, target: raw.target ?? 'random' }
    const fail = (key: string, message: string): never => {
      zod.issues.push({ code: 'custom', message, input: row[key], path: [key], params: {} })
      return z.NEVER
    }
    const from = raw.from ?? micros(0)
    if (raw.every < EVERY_MIN) return fail('every', 'must be at least 1ms')
    if (raw.until !== undefined && raw.until <= from) return fail('until', 'must be later than `from`')
    const chosen = raw.do.flatMap((name) => faults.get(name) ?? [])
    const unused = Object.keys(parameters).find(
      (key) => row[key] !== undefined && !chosen.some(({ keys }) => keys.includes(key)),
    )
    if (unused !== undefined) return fail(unused, `not a parameter of ${raw.do.join(', ')}: remove it`)
    const lasting = raw.do.find((name) => faultSpec(name).endedBy !== null)
    if (lasting !== undefined && raw.for === undefined)
      return addIssue(zod, raw, `missing \`for\`: how long each ${lasting} lasts`)
    return {
      kind: 'repeated',
      every: raw.every,
      from,
      until: raw.until ?? null,
      for: lasting === undefined ? null : (raw.for ?? null),
      faults: chosen.map(({ keys, schema }) =>
        parseWith(
          schema,
          Object.fromEntries(keys.flatMap((key) => (row[key] === undefined ? [] : [[key, row[key]]]))),
          zod,
        ),
      ),
      keepsQuorum: raw.keep_quorum ?? true,
    }
  })
}

/**
 * Returns a shape that accepts the parameters of all faults unchecked. They are validated later, against the faults
 * that `do` names.
 */
function unparsedParameters(all: readonly FaultFields[]): z.ZodRawShape {
  const keys = new Set(all.flatMap(({ parameters }) => Object.keys(parameters)))
  const unparsed = (key: string): z.ZodType =>
    union<unknown>(
      all.flatMap(({ parameters }) => parameters[key] ?? []),
      () => jsonValue,
    )
  return Object.fromEntries(Array.from(keys, (key) => [key, unparsed(key).optional()]))
}

/** Accepts either one duration, or a range `{min, max}` from which a duration is drawn uniformly. */
const durationRange: z.ZodType<NonNullable<RepeatedFault['for']>> = (() => {
  const one = positiveDuration.transform((time) => ({ min: time, max: time }))
  const range = strictObject({ min: positiveDuration, max: positiveDuration }).transform((raw, zod) =>
    raw.min <= raw.max ? raw : addIssue(zod, raw, '`min` must not be longer than `max`'),
  )
  return union<NonNullable<RepeatedFault['for']>>([one, range], (value) => (isMapping(value) ? range : one))
})()

const faultName: z.ZodType<FaultName> = (() => {
  const name = z.enum(FAULT_NAMES)
  const crash = z.literal(CRASH).transform((): FaultName => 'kill')
  return union<FaultName>([name, crash], (value) => (value === CRASH ? crash : name))
})()

function oneOrMore(name: z.ZodType<FaultName>): z.ZodType<readonly FaultName[]> {
  const one = name.transform((found): readonly FaultName[] => [found])
  const many: z.ZodType<readonly FaultName[]> = z.array(name).min(1)
  return union<readonly FaultName[]>([many, one], (value) => (Array.isArray(value) ? many : one))
}

/**
 * Returns the schemas of fault steps, keyed by the fault's name with underscores. The next step does not wait
 * for the end of `for`.
 */
export const faultSteps = (all: readonly FaultFields[]): Readonly<Record<string, z.ZodType<Step>>> =>
  Object.fromEntries(
    all.map((fields) => {
      const [step, refusal] = [faultStep(fields), refuseLength(fields.name, stepKey)]
      const checked =
        refusal === null
          ? step
          : union([step], (value) => (isMapping(value) && Object.hasOwn(value, 'for') ? refusal : step))
      return [stepKey(fields.name), checked]
    }),
  )

/** Returns the schema of a step such as `crash: n1`, by its key. */
export const crashStep = (all: readonly FaultFields[]): Readonly<Record<string, z.ZodType<Step>>> => ({
  [CRASH]: faultStep(findCrash(all), CRASH),
})

const stepKey = (name: FaultName): string => name.replaceAll('-', '_')

export const FAULT_STEP_KEYS: readonly string[] = [...FAULT_NAMES.map(stepKey), CRASH]

/**
 * Returns what a fault's key holds in a step: `true` in `backup: true`, the target in `kill: n1`, a parameter in
 * `lag: 1s`, or a mapping in `slow_disk: {node: n1, by: 20ms}`.
 */
function stepValue(name: FaultName): 'true' | 'target' | 'parameter' | 'mapping' {
  const { target, parameters, endedBy } = faultSpec(name)
  if (target === 'cluster') return 'true'
  if (target !== 'link') return endedBy === name ? 'mapping' : 'target'
  return Object.hasOwn(parameters, name) ? 'parameter' : 'target'
}

/** Writes a fault as a step of a scenario file. `parameters` must already be in the file's syntax. */
export function faultStepRow(name: FaultName, target: string, parameters: JsonObject): JsonObject {
  const key = stepKey(name)
  switch (stepValue(name)) {
    case 'true':
      return { [key]: true }
    case 'target':
      return { [key]: target, ...parameters }
    case 'parameter':
      return { ...parameters, link: target }
    case 'mapping':
      return { [key]: { node: target, ...parameters } }
  }
}

function faultStep(fields: FaultFields, key: string = stepKey(fields.name)): z.ZodType<Step> {
  const { name, help, target, parameters, lasting } = fields
  const common = { ...lasting, note: z.string().optional().describe('Explains the step.') }
  const step = (shape: z.ZodRawShape, read: (parsed: Parsed) => PlannedFault): z.ZodType<Step> =>
    mapping({ ...shape, ...common }, (parsed) => ({
      kind: 'fault',
      fault: read(parsed),
      ...lastingIn(parsed),
      note: parsed.note ?? null,
    }))
  /** A step has its target under the key `from`, whereas `faultIn` expects it under `target`. */
  const faultAt = (from: string, parsed: Parsed): PlannedFault =>
    faultIn(fields, { ...parsed, target: parsed[from] as LinkTarget | NodeTarget })

  const value = stepValue(name)
  if (target === null || value === 'true')
    return step({ [key]: z.literal(true).describe(help) }, (parsed) => faultIn(fields, parsed))
  switch (value) {
    case 'target':
      return step({ [key]: target.describe(help), ...parameters }, (parsed) => faultAt(key, parsed))
    case 'parameter':
      return step({ ...parameters, link: target }, (parsed) => faultAt('link', parsed))
    case 'mapping': {
      const inside = mapping({ node: target, ...parameters }, (parsed) => faultAt('node', parsed))
      return step({ [key]: inside.describe(help) }, (parsed) => parsed[key] as PlannedFault)
    }
  }
}
