/** Why entities cannot be merged: both have an alias on the same mount (docs/vault/system.md#identity). */

import type { JsonObject } from '@fourtwelve/protocol'
import { errorList } from '@fourtwelve/vault-sdk/formats'
import type { Outcome } from '../messages/outcome.ts'
import { mountOfAlias, type Alias, type Entity } from '../records/entity.ts'
import type { NodeState } from '../state/node-state.ts'

const WHY = 'toEntity and at least one fromEntity have aliases with the same mount accessor'
const ADVICE = 'repeat the merge request specifying exactly one fromEntity, clashes: '

/** Returns an error that names each pair of conflicting aliases. Its `data` describes both aliases of each pair. */
export function clashOutcome(node: NodeState, to: Entity, from: readonly Entity[]): Outcome {
  const texts: string[] = []
  const data: JsonObject[] = []
  for (const entity of from) {
    for (const own of to.aliases) {
      for (const other of entity.aliases) {
        if (other.mountAccessor !== own.mountAccessor) continue
        const entities = `mountAccessor: ${own.mountAccessor}, toEntity ID: ${to.id}, fromEntity ID: ${entity.id}`
        texts.push(
          `${entities}, conflicting toEntity alias ID: ${own.id}, conflicting fromEntity alias ID: ${other.id}`,
        )
        data.push(describe(node, to, own), describe(node, entity, other))
      }
    }
  }
  return { kind: 'plain', status: 400, body: { errors: [errorList(`${WHY}, ${ADVICE}`, ...texts)], data } }
}

function describe(node: NodeState, { id, name }: Entity, alias: Alias): JsonObject {
  const { mount_path = '', mount_type = '' } = mountOfAlias(node, alias)
  return { alias: alias.name, entity: name, entity_id: id, mount: mount_type, mount_path }
}
