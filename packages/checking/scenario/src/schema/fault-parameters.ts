/** Parameters of faults, as scenario files and the control API write them. Derived from the fault catalog. */

import {
  COUNT_MAX,
  createFault,
  defaultValue,
  DURATION_MAX,
  faultSpec,
  type FaultName,
  type LagModel,
  type Parameter,
  type ParameterValue,
  type ParameterValues,
} from '@fourtwelve/runtime-contract'
import { formatDuration, type Micros } from '@fourtwelve/protocol'
import { z } from 'zod'
import type { LinkTarget, NodeTarget, PlannedFault } from '../model/scenario.ts'
import { duration, signedDuration } from './durations.ts'
import { addIssue } from './strict-object.ts'

/** The schema of each of a fault's parameters, by its key. */
export type ParameterShape = Readonly<Record<string, z.ZodType<ParameterValue | undefined>>>

/** `lag` is the schema of the lag of one link. */
export const parameterShape = (name: FaultName, lag: z.ZodType<LagModel>): ParameterShape =>
  Object.fromEntries(
    Object.entries(faultSpec(name).parameters).map(([key, parameter]) => {
      const schema = parameterSchema(parameter, lag)
      return [key, (parameter.required ? schema : schema.optional()).describe(parameter.help)]
    }),
  )

function parameterSchema(parameter: Parameter, lag: z.ZodType<LagModel>): z.ZodType<ParameterValue> {
  switch (parameter.type) {
    case 'duration':
      return atMost(duration)
    case 'offset':
      return atMost(signedDuration)
    case 'boolean':
      return z.boolean()
    case 'count':
      return z.int().min(1).max(COUNT_MAX)
    case 'lag':
      return lag
    case 'choice':
      return z.enum(parameter.values)
  }
}

const atMost = (schema: z.ZodType<Micros>): z.ZodType<Micros> =>
  schema.transform((time, context) =>
    Math.abs(time) <= DURATION_MAX ? time : addIssue(context, time, `must be at most ${formatDuration(DURATION_MAX)}`),
  )

/** Every parameter of the fault from a parsed mapping. One that is missing has its default. */
export const parametersIn = (name: FaultName, parsed: Readonly<Record<string, unknown>>): ParameterValues =>
  Object.fromEntries(
    Object.entries(faultSpec(name).parameters).map(([key, parameter]) => [
      key,
      (parsed[key] ?? defaultValue(parameter)) as ParameterValue,
    ]),
  )

export const plannedFault = (
  name: FaultName,
  target: LinkTarget | NodeTarget | '',
  parsed: Readonly<Record<string, unknown>>,
): PlannedFault => createFault<NodeTarget, LinkTarget>(name, target, parametersIn(name, parsed))
