/** An area of the API, as random steps. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import type { Step, StepRequest } from '../sequence.ts'

export interface Area {
  readonly name: string
  /** What most sequences of this area begin with: mounts, policies and tokens to work with. */
  readonly opening: Sequence
  readonly steps: fc.Arbitrary<Step>
  /**
   * Its part of the registry: each key is the start of registered paths, and its value what a request has there.
   * The longest key of all areas decides. `registered-steps.ts` draws every operation of these paths.
   */
  readonly paths: Readonly<Record<string, string>>
  /** Values of parameters, by the end of the path up to them: `role/:role_name`. The default is `${run}-x`. */
  readonly parameters?: Readonly<Record<string, readonly string[]>>
  /** What a request needs in order to succeed, by the end of its registered path. After `?`, it is the query. */
  readonly bodies?: Readonly<Record<string, JsonObject>>
  /** The token of a request, by the end of its registered path. The default is `root`. */
  readonly tokens?: Readonly<Record<string, string>>
  /** Values of fields, in place of those that their types suggest. */
  readonly values?: Readonly<Record<string, readonly JsonObject[string][]>>
}

type Sequence = readonly Step[]

/** A step, by default with the root token. */
export const step = (
  method: string,
  path: string,
  body?: JsonObject,
  more: Partial<Pick<StepRequest, 'token' | 'headers' | 'raw'>> & Pick<Step, 'save'> = {},
): Step => {
  const { save, token = 'root', ...rest } = more
  const request: StepRequest = { method, path, token, ...rest, ...(body === undefined ? {} : { body }) }
  return save === undefined ? { request } : { request, save }
}

/** One of several steps, each with its weight. */
export const oneOf = (
  ...weighted: readonly (readonly [weight: number, steps: fc.Arbitrary<Step>])[]
): fc.Arbitrary<Step> => fc.oneof(...weighted.map(([weight, arbitrary]) => ({ weight, arbitrary })))

/** Each of these names is used by many steps, so that later steps find what earlier ones wrote. */
export const NAME = fc.constantFrom('x', 'y', 'd/x')

/** Any combination of fields, each present or absent. */
export const fields = (model: Readonly<Record<string, fc.Arbitrary<JsonObject[string]>>>): fc.Arbitrary<JsonObject> =>
  fc.record(model, { requiredKeys: [] }) as fc.Arbitrary<JsonObject>

/** A token that most requests can be made with: `root`, rarely others. `names` are saved by the area's steps. */
export const tokenOf = (...names: readonly string[]): fc.Arbitrary<string | null> =>
  fc.oneof(
    { weight: 12, arbitrary: fc.constant('root') },
    { weight: 4, arbitrary: fc.constantFrom(...(names.length === 0 ? ['root'] : names)) },
    { weight: 1, arbitrary: fc.constantFrom(null, 'unknown') },
  )

export const DURATION: fc.Arbitrary<JsonObject[string]> = fc.oneof(
  { weight: 8, arbitrary: fc.constantFrom('1h', '90m', 600, '1200', '2d', '36h') },
  { weight: 1, arbitrary: fc.constantFrom('0', 0, '', -5, 'soon', '1h30', true, null, 1.5, '800h', '99999h') },
)

export const FLAG: fc.Arbitrary<JsonObject[string]> = fc.oneof(
  { weight: 8, arbitrary: fc.boolean() },
  { weight: 1, arbitrary: fc.constantFrom('true', 'false', 1, 0, 'maybe', null, '') },
)
