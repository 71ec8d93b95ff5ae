/** Audit devices: `sys/audit`, and `sys/audit-hash` to find a value in a log (docs/vault/system.md#audit). */

import { randomUuid, type JsonObject, type ServerConfig } from '@fourtwelve/protocol'
import { errorOutcome, fieldsOf, readBool, readPairs, readString } from '@fourtwelve/vault-sdk'
import { readTarget, writeEntry } from '../../audit/audit-log.ts'
import { auditHash, FALSE, TRUE } from '../../audit/hash.ts'
import { put, type RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { Outcome } from '../../messages/outcome.ts'
import { sanitizePath } from '../../mounts/mount.ts'
import type { AuditDevice } from '../../records/audit-device.ts'
import { settingsOf } from '../../records/settings.ts'
import { auditKey } from '../../storage/keys.ts'

const DEVICE_FIELDS = {
  path: readString,
  type: readString,
  description: readString,
  options: readPairs,
  local: readBool,
} as const
const HASH_FIELDS = { path: readString, input: readString } as const

export const AUDIT_PATHS: readonly PathSpec[] = [
  { path: 'audit', inject: true, sudo: true, operations: { read: { on: 'any', handle: listDevices } } },
  {
    path: 'audit/:path*',
    sudo: true,
    fields: DEVICE_FIELDS,
    operations: { write: { on: 'active', handle: enableDevice }, delete: { on: 'active', handle: disableDevice } },
  },
  {
    path: 'audit-hash/:path*',
    inject: true,
    fields: HASH_FIELDS,
    operations: { write: { on: 'any', handle: hashInput } },
  },
]

function listDevices({ turn }: RequestContext): Outcome {
  const devices = settingsOf(turn.node).auditDevices.map(
    ({ path, type, description, options, local }): [string, JsonObject] => [
      path,
      { description, local, options, path, type },
    ],
  )
  return { kind: 'data', data: Object.fromEntries(devices) }
}

const pathOf = ({ params }: RequestContext): string => sanitizePath(params['path'] ?? '')

const INVALID = 'invalid configuration'

function enableDevice(context: RequestContext): Outcome {
  const { turn, data } = context
  const given = fieldsOf(data, DEVICE_FIELDS)
  const { type = '', description = '', local = false } = given
  const options = given.options ?? {}
  const path = pathOf(context)
  const unknown = typeError(type)
  if (unknown !== null) return errorOutcome(400, unknown)
  const isTaken = settingsOf(turn.node).auditDevices.some(
    (one) => one.path.startsWith(path) || path.startsWith(one.path),
  )
  if (isTaken) return errorOutcome(400, `path already in use: ${INVALID}`)
  const error =
    optionError(options) ??
    checkPrefix(options['prefix'] ?? '', turn.node.config) ??
    turn.prepareAuditFile?.(readTarget(options)) ??
    null
  if (error !== null) return errorOutcome(400, error)
  const device: AuditDevice = { path, type: 'file', description, options, local, salt: randomUuid(turn.crypto) }
  put(context, auditKey(path), device)
  if (options['skip_test'] !== 'true') writeEntry(turn, device, testEntry(randomUuid(turn.crypto)))
  return { kind: 'done' }
}

const testEntry = (id: string): JsonObject => ({
  type: 'request',
  request: { id, operation: 'update', namespace: { id: 'root' }, path: 'sys/audit/test' },
})

function typeError(type: string): string | null {
  if (type === 'file') return null
  return type === 'socket' || type === 'syslog'
    ? `audit devices of type ${type} are not simulated: use file`
    : `unknown backend type: "${type}": ${INVALID}`
}

function optionError(options: Readonly<Record<string, string>>): string | null {
  const { file_path = options['path'], format = 'json', mode = '600' } = options
  const refuse = (why: string): string => `unable to create new audit backend: ${why}: ${INVALID}`
  if (file_path === undefined) return refuse('"file_path" is required')
  if (file_path.trim() === '') return refuse('file path is required')
  if (format === 'jsonx') return 'the format jsonx is not simulated: use json'
  if (format !== 'json') return refuse('unsupported "format"')
  for (const name of ['hmac_accessor', 'log_raw', 'elide_list_responses']) {
    const value = options[name] ?? 'true'
    if (!TRUE.has(value) && !FALSE.has(value)) return refuse(`unable to parse "${name}"`)
  }
  if (!/^[0-7]{1,10}$/.test(mode)) return `strconv.ParseUint: parsing "${mode}": invalid syntax`
  return (Number.parseInt(mode, 8) & 0o111) === 0 ? null : `file mode ${mode} is executable: use one such as 0600`
}

/** A log is recognized by the start of its first line, which must have room for an entry after the prefix. */
const PREFIX_LENGTH_MAX = 256

function checkPrefix(prefix: string, config: ServerConfig): string | null {
  if (prefix === '') return null
  if (config.allow_audit_log_prefixing !== true)
    return "audit log prefixing is not allowed: set allow_audit_log_prefixing in the server's configuration"
  return prefix.length > PREFIX_LENGTH_MAX || /[\r\n]/.test(prefix)
    ? `prefix must be one line of at most ${PREFIX_LENGTH_MAX} characters`
    : null
}

function disableDevice(context: RequestContext): Outcome {
  const key = auditKey(pathOf(context))
  if (context.turn.node.store.has(key)) put(context, key, null)
  return { kind: 'done' }
}

function hashInput(context: RequestContext): Outcome {
  const { node, crypto } = context.turn
  const { input = '' } = fieldsOf(context.data, HASH_FIELDS)
  if (input === '') return errorOutcome(400, 'the "input" parameter is empty')
  const path = pathOf(context)
  const device = settingsOf(node).auditDevices.find((one) => one.path === path)
  return device === undefined
    ? errorOutcome(400, `unknown audit backend "${path}"`)
    : { kind: 'data', data: { hash: auditHash(crypto, device, input) } }
}
