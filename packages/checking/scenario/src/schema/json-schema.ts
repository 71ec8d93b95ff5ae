/**
 * The JSON Schema of scenario files, for completion and validation in editors. It is derived from the schema of the
 * parser. The parser rejects more, because it also checks references between values.
 */

import { getOrCreate, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { z } from 'zod'
import { oneCluster } from '@fourtwelve/runtime-contract'
import { nodesIn } from './context.ts'
import { scenarioSchema } from './scenario-file.ts'
import { STANDBYS_MAX } from './topology.ts'
import { unionMembers } from './union.ts'

/** Returns the schema as JSON Schema draft 7, which the language servers of all editors support. */
export function scenarioJsonSchema(): JsonObject {
  const schema = scenarioSchema({
    name: 'scenario',
    ...nodesIn(oneCluster(STANDBYS_MAX)),
    standbysKey: 'topology.standbys',
    placeOf: () => '',
    traces: () => ({ error: 'a JSON Schema reads no files' }),
  })
  const title = { title: 'fourtwelve scenario', description: 'A scenario of a Vault cluster with lagging standbys.' }
  return { ...jsonSchemaOf(schema, new Map()), ...title }
}

/** Converts a zod schema to JSON Schema. `converted` caches the alternatives of unions, which many keys share. */
function jsonSchemaOf(schema: z.ZodType, converted: Map<z.ZodType, JsonObject>): JsonObject {
  const convert = (kind: z.ZodType): JsonObject =>
    getOrCreate(converted, kind, () => withoutDialect(jsonSchemaOf(kind, converted)))
  const made = z.toJSONSchema(schema, {
    io: 'input',
    target: 'draft-7',
    unrepresentable: 'any',
    override: ({ zodSchema, jsonSchema }) => {
      const kinds = unionMembers(zodSchema)
      if (kinds !== null) jsonSchema.anyOf = kinds.map(convert)
    },
  })
  const plain: JsonValue = JSON.parse(JSON.stringify(made))
  return plain as JsonObject
}

/** Removes `$schema` from a nested schema, because only the root may have it. */
function withoutDialect(schema: JsonObject): JsonObject {
  const { $schema: _, ...rest } = schema
  return rest
}
