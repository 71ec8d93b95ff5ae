/** Lists the writes of a run field by field, and traces their values to the responses that they were copied from. */

import { groupBy, isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { isEmpty } from '../effects/compare-fields.ts'
import { TRACED_LENGTH_MIN } from '../effects/origins.ts'
import { listSecretLeaves } from '../effects/printed-secrets.ts'
import { isExecuted, listLeaves, type Leaf, type Recording, type Scalar, type Transfer } from '../effects/recording.ts'
import { findDataPath } from '../effects/written-data.ts'
import { fieldOf } from '../gateway/exchanges.ts'

/** Maps the name of each field, such as `db.password`, to its values. Only a list has several. */
export type Fields = ReadonlyMap<string, readonly Scalar[]>

export interface Write {
  readonly transfer: Transfer
  readonly path: string
  /** The fields that were sent. A delete has none. */
  readonly fields: Fields
}

export function listFields(data: JsonValue): Fields {
  const groups = groupBy(data === null ? [] : listLeaves(data), ({ keys }) => keys.join('.'))
  return new Map(Array.from(groups, ([name, leaves]) => [name, leaves.map(({ value }) => value)]))
}

/** Lists the writes and deletes that Vault has executed, including those that a later one has replaced. */
export function listWrites({ transfers }: Recording): readonly Write[] {
  return transfers
    .filter((transfer) => transfer.exchange.kind === 'write' && isExecuted(transfer))
    .map((transfer) => {
      const { exchange, path, sent, status } = transfer
      if (exchange.method === 'DELETE' || Array.isArray(fieldOf(sent, 'versions')))
        return { transfer, path: findDataPath(path), fields: listFields(null) }
      const isKv2 = status === 200 && isJsonObject(fieldOf(sent, 'data'))
      return { transfer, path, fields: listFields(isKv2 ? fieldOf(sent, 'data') : sent) }
    })
}

/** Returns the paths of the earlier responses in the run from which a field of this write has its value. */
export function findSources({ transfers }: Recording, write: Write, field: string): readonly string[] {
  const isOrigin = ({ keys, value: received }: Leaf, path: string, value: Scalar): boolean => {
    if (typeof received === 'string' && received.length >= TRACED_LENGTH_MIN) return String(value).includes(received)
    // A short value can be equal by chance, so it must also have kept its name.
    if (keys.at(-1) !== field.split('.').at(-1)) return false
    const isCounter = path === write.path && [received, value].every((each) => /^\d+$/.test(String(each)))
    return isCounter || String(received) === String(value)
  }
  const values = write.fields.get(field) ?? []
  return transfers
    .slice(0, transfers.indexOf(write.transfer))
    .filter((each) => listSecretLeaves(each).some((leaf) => values.some((value) => isOrigin(leaf, each.path, value))))
    .map(({ path }) => path)
}

/** Returns the paths at which the run itself has stored a field's value earlier, so that it need not read the value. */
export function findOwnCopies(run: Recording, write: Write, field: string): readonly string[] {
  const values = (write.fields.get(field) ?? []).filter(
    (value) => !isEmpty(value) && String(value).length >= TRACED_LENGTH_MIN,
  )
  return listWrites({ ...run, transfers: run.transfers.slice(0, run.transfers.indexOf(write.transfer)) })
    .filter(({ fields }) => [...fields.values()].flat().some((value) => values.includes(value)))
    .map(({ path }) => path)
}
