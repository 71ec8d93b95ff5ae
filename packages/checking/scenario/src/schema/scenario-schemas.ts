/**
 * Caches the schemas of scenario files, because creating a schema costs more than validating a file with it.
 *
 * A schema depends only on the file's topology, and reads everything else from the context of the current file. That is
 * safe because validation is synchronous, so files are validated one at a time.
 */

import type { z } from 'zod'
import type { SchemaContext } from './context.ts'
import type { Scenario } from '../model/scenario.ts'
import { scenarioSchema } from './scenario-file.ts'

interface CachedSchema {
  readonly schema: z.ZodType<Scenario>
  /** The file that is being validated. */
  current: SchemaContext
}

/** The cached schemas, keyed by the JSON of their topology. */
const schemas = new Map<string, CachedSchema>()
/** The cache needs a limit, because clusters can have any names, so there is any number of topologies. */
const SCHEMAS_MAX = 32

/** Returns the schema for one file. Use it before the next call, which may point it at another file. */
export function schemaFor(context: SchemaContext): z.ZodType<Scenario> {
  const key = JSON.stringify(context.topology)
  const cached = schemas.get(key) ?? createSchema(context)
  cached.current = context
  if (schemas.size >= SCHEMAS_MAX && !schemas.has(key)) schemas.clear()
  schemas.set(key, cached)
  return cached.schema
}

function createSchema(context: SchemaContext): CachedSchema {
  const { topology, nodes, standbysKey } = context
  const file = { current: context }
  const schema = scenarioSchema({
    topology,
    nodes,
    standbysKey,
    get name() {
      return file.current.name
    },
    placeOf: (path) => file.current.placeOf(path),
    traces: (path, column) => file.current.traces(path, column),
  })
  return Object.assign(file, { schema })
}
