/** Detects the type of each input file from its content, and reads the file. */

import { AccessLogCounter, type AccessLog } from '@fourtwelve/explain'
import {
  decodeChunks,
  decodeText,
  describeExcess,
  describeFileKind,
  forEachLine,
  INPUT_BYTES_MAX,
  peek,
  recognizeText,
  type Chunks,
  type FileKind,
} from '@fourtwelve/files'
import { readVaultConfig, type VaultConfig } from '@fourtwelve/files/vault-config'
import { readProbeResult, type SavedProbe } from '@fourtwelve/probe'
import type { DialectName, JsonObject } from '@fourtwelve/protocol'
import { UserError, wrapText } from '@fourtwelve/text'
import { AuditReader } from './log/audit-reader.ts'
import { digest } from './log/digest.ts'
import { RequestLog } from './log/request-log.ts'
import { describeUseless, isAccessLog } from './log/access-log.ts'

export interface Input {
  readonly name: string
  readonly chunks: Chunks
}

export interface ReadFile {
  readonly name: string
  readonly kind: FileKind | 'access-log' | 'empty'
}

export interface ReadInputs {
  readonly dialect: DialectName
  readonly files: readonly ReadFile[]
  readonly log: RequestLog | null
  /**
   * The number of lines in the audit logs that were skipped, because they are truncated, are not audit entries, or have
   * no time.
   */
  readonly skippedLines: number
  readonly config: VaultConfig | null
  readonly probe: SavedProbe | null
  readonly accessLog: AccessLog | null
}

const HEAD_LENGTH = 1 << 18
/**
 * Matches a JSON file that begins with a Vault setting which the configuration of `serve` also has. `recognizeText`
 * does not identify a file by such a key, but for `import` the file can only be a server's configuration.
 */
const SETTING_IN_JSON = /^\s*\{\s*"(?:replication|disable_\w+|enable_\w+|\w+_lease_ttl)"/

/**
 * Reads all input files. The dialect is `stated` if given, and otherwise comes from the probe, then from the
 * configuration, and defaults to Vault. Throws UserError if a file is invalid or none is usable.
 */
export async function readInputs(
  inputs: readonly Input[],
  warn: (text: string) => void,
  stated?: DialectName,
): Promise<ReadInputs> {
  const files: ReadFile[] = []
  const configs: { readonly path: string; readonly text: string }[] = []
  let log: RequestLog | null = null
  let probe: SavedProbe | null = null
  let skippedLines = 0
  const counter = new AccessLogCounter()
  for (const { name, chunks } of inputs) {
    // A file that is read as a whole is decoded again, because only its bytes show whether a U+FFFD is valid.
    const bytes: Uint8Array[] = []
    let keepsBytes = true
    const keep = (chunk: Uint8Array): void => {
      if (keepsBytes) bytes.push(Buffer.from(chunk))
    }
    const { head, all } = await peek(decodeChunks(name, chunks, warn, 'import', keep), HEAD_LENGTH)
    const start = head.join('')
    const isEmpty = start.length < HEAD_LENGTH && start.trim() === ''
    // An unrecognized file is tried as an audit log, because its entries may come after many other lines, as in the
    // output of a container.
    const kind = isEmpty
      ? 'empty'
      : (recognizeText(start) ??
        (SETTING_IN_JSON.test(start) ? 'server-config' : isAccessLog(start) ? 'access-log' : 'audit-log'))
    keepsBytes = kind === 'server-config' || kind === 'probe'
    // A node is identified by both file and host, because some log shippers put the same host on the entries of all
    // nodes.
    const add = (entry: JsonObject, host: string = ''): boolean =>
      (log ??= new RequestLog()).add(entry, digest(`${files.length} ${host}`))
    const reader = new AuditReader(name, add, warn)
    if (kind === 'audit-log') await readLog(name, all, reader)
    else if (kind === 'access-log') await readAccessLog(all, counter, reader)
    else if (kind === 'server-config') configs.push({ path: name, text: await readWhole(name, all, bytes) })
    else if (kind === 'probe') {
      if (probe !== null) throw new UserError(`${name} is the result of a second probe: pass only one`)
      const read = readProbeResult(await readWhole(name, all, bytes))
      if ('error' in read) throw new UserError(`${name} ${read.error}`)
      probe = { ...read.result, lag: read.result.rough_lag ?? read.result.lag }
    }
    files.push({ name, kind: reader.hasEntries ? 'audit-log' : kind })
    if (reader.hasEntries) skippedLines += reader.skippedLines
  }
  const counted = counter.summarize()
  const useless = counted === null ? null : describeUseless(counted)
  const unused = files.flatMap(({ name, kind }) =>
    kind === 'empty'
      ? `${name} is empty.`
      : kind === 'health' || kind === 'agent-config'
        ? `${name} ${describeFileKind(kind, name)}`
        : kind === 'access-log' && useless !== null
          ? `${name}: ${useless}`
          : [],
  )
  if (unused.length === files.length) throw new UserError(unused.join('\n'))
  for (const text of unused) warn(text)
  const known = stated ?? probe?.product
  const config =
    configs.length === 0 ? null : readVaultConfig(configs, known, files.length > unused.length + configs.length)
  if (config?.noCluster != null) {
    const paragraphs = [config.noCluster, ...(config.replicas === null ? [IF_SINGLE] : []), IF_CLUSTER]
    throw new UserError(paragraphs.flatMap((text) => wrapText(text, MESSAGE_WIDTH)).join('\n'))
  }
  const accessLog = useless === null ? counted : null
  // `log` may exist but be empty, if the only audit entries were in an access log and had no time.
  if (!files.some(({ kind }) => kind === 'audit-log')) log = null
  return { dialect: known ?? config?.dialect ?? 'vault', files, log, skippedLines, config, probe, accessLog }
}

/** With the prefix of an error, a line of this width fits into 80 columns. */
const MESSAGE_WIDTH = 68
const IF_SINGLE =
  'The files do not state how many servers there are. If you run only one, it has no standbys to simulate.'
const IF_CLUSTER =
  'If another file or a variable already turns on high availability, add that setting to the files that you import. ' +
  'To simulate a cluster that you plan, leave the configuration out.'

/**
 * Reads `texts` to its end, and then decodes the whole file from `bytes`, which the caller fills while `texts` is read.
 */
async function readWhole(name: string, texts: AsyncIterable<string>, bytes: readonly Uint8Array[]): Promise<string> {
  let length = 0
  for await (const text of texts) {
    length += text.length
    if (length > INPUT_BYTES_MAX) throw new UserError(`${name} ${describeExcess(INPUT_BYTES_MAX)}`)
  }
  const read = decodeText(Buffer.concat(bytes))
  if ('error' in read) throw new UserError(`${name} cannot be read: ${read.error}`)
  return read.text
}

const NONE_OF_THE_FILES = `is none of the files that import reads:
  an audit log or an export of one: it has no JSON object with "type":"request" or "response" and a request.path
    (export whole entries, such as _raw or _source, and not single fields)
  a server's configuration, in HCL or JSON
  Helm values with server.ha, a manifest or a resource of bank-vaults
  an access log of HAProxy, nginx, Envoy or an ALB, in its default format
  the file of \`fourtwelve probe --save\``

async function readLog(name: string, texts: AsyncIterable<string>, reader: AuditReader): Promise<void> {
  const refuse = (): never => {
    const lack = 'has audit entries without a time. Export it with them, as in 2026-01-05T10:00:00.005Z'
    throw new UserError(`${name} ${reader.hasTimeless ? lack : NONE_OF_THE_FILES}`)
  }
  let searched = 0
  for await (const text of texts) {
    reader.write(text)
    searched += text.length
    if (!reader.hasEntries && searched > INPUT_BYTES_MAX) refuse()
  }
  reader.end()
  if (!reader.hasEntries) refuse()
}

/**
 * Counts the lines of an access log, and passes all other lines to the audit reader. A syslog file may have the lines
 * of a load balancer first, and audit entries later.
 */
async function readAccessLog(
  texts: AsyncIterable<string>,
  counter: AccessLogCounter,
  reader: AuditReader,
): Promise<void> {
  await forEachLine(texts, (line) => {
    if (!counter.add(line)) reader.write(`${line}\n`)
  })
  reader.end()
}
