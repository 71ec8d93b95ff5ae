/** Recognizes the files that come from a real Vault by their content. */

import { isJsonObject, type JsonObject } from '@fourtwelve/protocol'
import { tryJson } from '@fourtwelve/text'
import { constants, gunzipSync } from 'node:zlib'
import { findAuditEntries } from './audit-entries.ts'
import { decodeLossily } from './decode-text.ts'
import { RecordSplitter } from './log-records.ts'

export type FileKind = 'audit-log' | 'server-config' | 'agent-config' | 'probe' | 'health'

/** Only this many bytes at the start of a file are used to recognize it. */
export const HEAD_BYTES: number = 1 << 18
/** Only this many compressed bytes are unpacked. Deflate expands at most a thousandfold, which gives 16 MiB. */
const GZIP_HEAD_BYTES = 1 << 14

/** These keys occur in a Vault server's configuration, but in none of fourtwelve's own files. */
const SERVER_KEYS = `storage backend ha_storage listener seal service_registration telemetry ui api_addr cluster_addr
  cluster_name disable_mlock license_path log_level default_max_request_duration disable_standby_reads
  disable_ssct_tokens`.split(/\s+/)
const SHARED_KEYS = String.raw`replication|\w+_lease_ttl|disable_performance_standby|enable_response_header_\w+`
const AGENT_KEYS = ['auto_auth', 'api_proxy', 'cache', 'template', 'template_config', 'env_template', 'vault']

const matchHclKeys = (keys: string): RegExp =>
  new RegExp(String.raw`^[ \t]*"?(?:${keys})"?(?:[ \t]*=|(?:[ \t]+"?[\w-]+"?)?\s*\{)`, 'm')
const SERVER_HCL = matchHclKeys(`${SERVER_KEYS.join('|')}|${SHARED_KEYS}`)
const AGENT_HCL = matchHclKeys(AGENT_KEYS.join('|'))
const STORAGE_HCL = matchHclKeys('storage')

export const isGzip = (bytes: Uint8Array): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b

/** Returns the kind of Vault file that a text is, or null for any other text, such as a scenario. */
export function recognizeText(text: string): FileKind | null {
  const head = text.slice(0, HEAD_BYTES)
  if (hasAuditEntry(head)) return 'audit-log'
  if (/"kind"\s*:\s*"fourtwelve-probe"/.test(head)) return 'probe'
  if (isKubernetesFile(head)) return 'server-config'
  const json = tryJson(head)
  if (isJsonObject(json)) return recognizeJson(json)
  if (AGENT_HCL.test(head) && !STORAGE_HCL.test(head)) return 'agent-config'
  return SERVER_HCL.test(head) || /^\s*\{[^]*"(?:storage|listener)"\s*:\s*[[{]/.test(head) ? 'server-config' : null
}

function hasAuditEntry(text: string): boolean {
  let found = false
  const splitter = new RecordSplitter(HEAD_BYTES, (record) => (found ||= findAuditEntries(record).length > 0))
  splitter.write(text)
  splitter.end()
  return found
}

/**
 * Matches what may precede a YAML or JSON key on its line: indentation, or the start of an enclosing value. A log line
 * does not match, because it has a time or a message before the key.
 */
const BEFORE_KEY = String.raw`^(?:[^\S\n\r]|-)*(?:(?:"?[\w./-]+"?: *)?(?:\[ *)?[{"](?:.*[\s{,"])?)?"?`
const hasKey = (text: string, key: string, value: string = ''): boolean =>
  new RegExp(`${BEFORE_KEY}${key}"?:${value}`, 'm').test(text)

/** Matches a line of a JSON log. Kubernetes controllers quote resources in such lines, which are not manifests. */
const JSON_LOG_LINE = /^[ \t]*\{[^{\n]*"(?:@?level|severity|msg|@?message|log)" ?:.*/gm

/**
 * Recognizes manifests and Helm values, in YAML or JSON, by their keys. Ignores comments, since those in HCL may quote
 * such keys.
 */
export function isKubernetesFile(whole: string): boolean {
  const lines = whole.replaceAll(JSON_LOG_LINE, '')
  const text = lines.trimStart().startsWith('{') ? lines : lines.replaceAll(/(?:^|\s)(?:#|\/\/).*/g, '')
  return (
    hasKey(text, 'kind', String.raw` *"?(?:ConfigMap|StatefulSet|Vault)\b`) ||
    (hasKey(text, 'apiVersion') && hasKey(text, 'kind')) ||
    (hasKey(text, 'server') && hasKey(text, '(?:ha|standalone|image|enterpriseLicense)'))
  )
}

function recognizeJson(json: JsonObject): FileKind | null {
  const has = (key: string): boolean => Object.hasOwn(json, key)
  if (has('dialect')) return null
  if (has('initialized') && has('sealed')) return 'health'
  if (AGENT_KEYS.some(has) && !has('storage')) return 'agent-config'
  return SERVER_KEYS.some(has) ? 'server-config' : null
}

/** Recognizes a file by its first bytes, which may be compressed with gzip. */
export function recognizeBytes(bytes: Buffer): FileKind | null {
  let head = bytes
  try {
    if (isGzip(bytes)) head = gunzipSync(bytes.subarray(0, GZIP_HEAD_BYTES), { finishFlush: constants.Z_SYNC_FLUSH })
  } catch {
    return null
  }
  return recognizeText(decodeLossily(head.subarray(0, HEAD_BYTES)))
}
