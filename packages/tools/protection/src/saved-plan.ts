/** Reads the backend from a file of `terraform plan -out`. Applying the plan uses that backend, not the current one. */

import { bytesField, readFields } from '@fourtwelve/protocol/protobuf'
import { unpack } from 'msgpackr'
import { readFileSync, statSync } from 'node:fs'
import { inflateRawSync } from 'node:zlib'
import { resolvePath } from './file-snapshot.ts'
import { toBackend, type Backend } from './terraform-backend.ts'
import { listOperands, type TerraformCall } from './terraform-calls.ts'

const PLAN_BYTES_MAX = 256 * 2 ** 20
/** The numbers of the Protocol Buffers fields that lead from a plan to the type and the settings of its backend. */
const FIELDS = { type: [13, 1], settings: [13, 2, 1] }
/** The layout of the header that precedes each file in a ZIP archive. */
const ZIP_HEADER = { signature: 'PK\x03\x04', nameLengthAt: 26, extraLengthAt: 28, bytes: 30 }

/** Returns the backend of the plan that a call applies, or null if the call names no readable plan. */
export function readPlannedBackend(call: TerraformCall): Backend | null {
  const [subcommand, name] = listOperands(call)
  if (subcommand !== 'apply' || name === undefined) return null
  try {
    const path = resolvePath(call.directory, name)
    const file = statSync(path)
    const plan = file.isFile() && file.size <= PLAN_BYTES_MAX ? unzip(readFileSync(path), 'tfplan') : null
    if (plan === null) return null
    const type = Buffer.from(readNestedField(plan, FIELDS.type)).toString()
    return toBackend(type, type === 'local' ? unpack(readNestedField(plan, FIELDS.settings)) : null, call.directory)
  } catch {
    // Terraform refuses a plan that is missing or damaged.
    return null
  }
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
