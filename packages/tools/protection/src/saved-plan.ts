/** Reads a file of `terraform plan -out`. Applying the plan uses its backend and its targets, not the current ones. */

import { bytesField, numberField, readFields } from '@fourtwelve/protocol/protobuf'
import { unpack } from 'msgpackr'
import { readFileSync, statSync } from 'node:fs'
import { inflateRawSync } from 'node:zlib'
import { resolvePath } from './file-snapshot.ts'
import { removeKeys } from './state-resources.ts'
import { toBackend, type Backend } from './terraform-backend.ts'
import { listOperands, type TerraformCall } from './terraform-calls.ts'
import { findKind } from './user-commands.ts'

interface SavedPlan {
  readonly backend: Backend
  /** The addresses, as the state has them, of the existing resources that the plan changes. */
  readonly changed: readonly string[]
}

const PLAN_BYTES_MAX = 256 * 2 ** 20
/** The numbers of the Protocol Buffers fields that lead from a plan to its backend, and to its resources. */
const FIELDS = { type: [13, 1], settings: [13, 2, 1], resource: 3 }
const RESOURCE_FIELDS = { address: 13, addressBeforeMove: 14, change: 9, actionOfChange: 1 }
/** The actions with lower numbers leave, create or read a resource. */
const UPDATE_ACTION = 3
/** The layout of the header that precedes each file in a ZIP archive. */
const ZIP_HEADER = { signature: 'PK\x03\x04', nameLengthAt: 26, extraLengthAt: 28, bytes: 30 }

/** Returns the plan that a call applies, or null if the call names no existing file. */
export function readSavedPlan(call: TerraformCall): SavedPlan | 'unreadable' | null {
  const [subcommand, name] = listOperands(call)
  const path = resolvePath(call.directory, name ?? '')
  if (subcommand !== 'apply' || findKind(path) !== 'file') return null
  try {
    const plan = statSync(path).size <= PLAN_BYTES_MAX ? unzip(readFileSync(path), 'tfplan') : null
    const fields = plan && readFields(plan)
    if (plan === null || fields === null) return 'unreadable'
    const type = Buffer.from(readNestedField(plan, FIELDS.type)).toString()
    const settings = type === 'local' ? unpack(readNestedField(plan, FIELDS.settings)) : null
    const changed = fields.flatMap((each) =>
      each.field === FIELDS.resource && each.kind === 'bytes' ? listChangedAddress(each.value) : [],
    )
    return { backend: toBackend(type, settings, call.directory), changed }
  } catch {
    return 'unreadable'
  }
}

function listChangedAddress(resource: Uint8Array): readonly string[] {
  const { address, addressBeforeMove, change, actionOfChange } = RESOURCE_FIELDS
  const read = (field: number): Buffer => Buffer.from(readNestedField(resource, [field]))
  if (numberField(readFields(read(change)) ?? [], actionOfChange) < UPDATE_ACTION) return []
  return [removeKeys(read(addressBeforeMove).toString() || read(address).toString())]
}

const readNestedField = (message: Uint8Array, fields: readonly number[]): Uint8Array =>
  fields.reduce((bytes, field) => bytesField(readFields(bytes) ?? [], field), message)

function unzip(archive: Buffer, name: string): Buffer | null {
  const { signature, nameLengthAt, extraLengthAt, bytes } = ZIP_HEADER
  for (let at = archive.indexOf(signature); at >= 0; at = archive.indexOf(signature, at + 1)) {
    const nameEnd = at + bytes + archive.readUInt16LE(at + nameLengthAt)
    if (archive.toString('utf8', at + bytes, nameEnd) !== name) continue
    const compressed = archive.subarray(nameEnd + archive.readUInt16LE(at + extraLengthAt))
    return inflateRawSync(compressed, { maxOutputLength: PLAN_BYTES_MAX })
  }
  return null
}
