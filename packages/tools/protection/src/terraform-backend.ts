/** Reads from a Terraform configuration where it keeps its state, and other literal settings. */

import { INPUT_BYTES_MAX, readTextFile } from '@fourtwelve/files'
import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { tryJson } from '@fourtwelve/text'
import { join, resolve } from 'node:path'
import { listNames, resolvePath } from './file-snapshot.ts'
import { findKind } from './user-commands.ts'

export interface Backend {
  /**
   * The label of the `backend` block, such as `s3`. It is `cloud` for a `cloud` block, and `local` if the configuration
   * has neither block.
   */
  readonly type: string
  /** The locations that a local backend sets. `readBackend` returns none for other types of backend. */
  readonly paths: readonly BackendPath[]
}

export interface BackendPath {
  /** `path` is the state of the default workspace, and `workspace_dir` is the parent directory of the others. */
  readonly setting: string
  readonly path: string
}

export const CONFIGURATION_FILE: RegExp = /^[^.].*\.(?:tf|tofu)(?:\.json)?$/
const OVERRIDE_FILE = /(?:^|_)override\.(?:tf|tofu)(?:\.json)?$/
const DEFAULT_BACKEND: Backend = { type: 'local', paths: [] }
/**
 * Matches a string, a heredoc or a comment in HCL. Strings are matched so that the `//` of a URL in a string is not
 * mistaken for a comment.
 */
const STRING_OR_COMMENT = /("(?:\\.|[^"\\\n])*")|<<-?(\w+)\r?\n[^]*?^\s*\2\b|\/\*[^]*?\*\/|(?:#|\/\/).*/gm

/**
 * Returns the backend that the Terraform files in the directory configure, or null if the directory has no Terraform
 * files.
 */
export function readBackend(directory: string): Backend | null {
  const names = listConfigurationFiles(directory)
  if (names.length === 0) return null
  // Terraform reads override files last, in the order of their names, and the last backend wins.
  const ordered = names.toSorted().toSorted((a, b) => Number(OVERRIDE_FILE.test(a)) - Number(OVERRIDE_FILE.test(b)))
  const backends = ordered.flatMap((name) => {
    const text = readText(join(directory, name))
    return name.endsWith('.json') ? findJsonBackends(text) : findHclBackends(text)
  })
  const { type, paths } = backends.at(-1) ?? DEFAULT_BACKEND
  return { type, paths: type === 'local' ? paths.map((each) => makeAbsolute(directory, each)) : [] }
}

const listConfigurationFiles = (directory: string, files: RegExp = CONFIGURATION_FILE): readonly string[] =>
  listNames(directory).filter((name) => files.test(name))

/** Lists the resources of the root module that have a provisioner. A `removed` block is listed as `removed`. */
export const listProvisioned = (directory: string): readonly string[] =>
  listConfigurationFiles(directory).flatMap((name) => {
    const text = readText(join(directory, name))
    if (name.endsWith('.json'))
      return listEntries(listFields(tryJson(text), 'resource')).flatMap(([type, resources]) =>
        listEntries([resources]).flatMap(([label, body]) =>
          JSON.stringify(body).includes('"provisioner":') ? [`${type}.${label}`] : [],
        ),
      )
    const code = removeComments(text)
    return [...code.matchAll(/^\s*(?:resource[\s"]+([\w-]+)[\s"]+([\w-]+)"?|removed)\s*\{/gm)]
      .filter(({ index }) => /^\s*provisioner[\s"]/m.test(cutBlock(code.slice(index))))
      .map(([, type, label]) => (type === undefined ? 'removed' : `${type}.${label}`))
  })

const listEntries = (values: readonly JsonValue[]): readonly (readonly [string, JsonValue])[] =>
  values.flatMap((value) =>
    Array.isArray(value) ? listEntries(value) : isJsonObject(value) ? Object.entries(value) : [],
  )

/** Lists the values of a setting in the blocks with this type and label. A string is returned without its quotes. */
export function listSettings(
  directory: string,
  block: readonly string[],
  setting: string,
  files?: RegExp,
): readonly string[] {
  const header = new RegExp(`^\\s*${block.join('\\s*"?')}"?\\s*\\{`, 'gm')
  const assignment = new RegExp(`\\b${setting}\\s*=\\s*(?:"([^"]*)"|([^\\s}]+))`)
  return listConfigurationFiles(directory, files).flatMap((name) => {
    const text = readText(join(directory, name))
    if (name.endsWith('.json'))
      return block
        .reduce((values, field) => values.flatMap((value) => listFields(value, field)), [tryJson(text) ?? null])
        .flatMap((value) => listStrings(value, setting))
    const code = removeComments(text)
    return [...code.matchAll(header)].flatMap(({ index }) => {
      const [, quoted, expression] = assignment.exec(cutBlock(code.slice(index))) ?? []
      return quoted ?? expression ?? []
    })
  })
}

/** Lists the locations of a local backend. The locations that `terraform init` has recorded apply, and come first. */
export const listBackendPaths = (directory: string, dataDirectory: string): readonly BackendPath[] => [
  ...(readInitializedBackend(directory, dataDirectory)?.paths ?? []),
  ...(readBackend(directory)?.paths ?? []),
]

/** Returns the backend that `terraform init` has recorded, with the paths of `-backend-config`, or null. */
export function readInitializedBackend(directory: string, dataDirectory: string): Backend | null {
  const [recorded] = listFields(tryJson(readText(resolve(directory, dataDirectory, 'terraform.tfstate'))), 'backend')
  const [type] = listStrings(recorded, 'type')
  if (!type) return null
  return toBackend(type, type === 'local' ? (listFields(recorded, 'config')[0] ?? null) : null, directory)
}

const makeAbsolute = (directory: string, { setting, path }: BackendPath): BackendPath => ({
  setting,
  path: resolvePath(directory, path),
})

/** Describes a backend whose settings are given as an object. */
export const toBackend = (type: string, settings: JsonValue, directory: string): Backend => ({
  type,
  paths: listJsonPaths(settings).map((each) => makeAbsolute(directory, each)),
})

/** Lists the locations in one value of `-backend-config`, which is either `NAME=VALUE` or a file of settings. */
export function readBackendConfig(value: string, directory: string): readonly BackendPath[] {
  const [, name, setting = ''] = /^([^=]*)=(.*)$/s.exec(value) ?? []
  if (name !== undefined) return toBackend('local', { [name.trim()]: setting }, directory).paths
  const text = readText(resolvePath(directory, value))
  const paths = value.endsWith('.json') ? listJsonPaths(tryJson(text) ?? null) : listHclPaths(removeComments(text))
  return paths.map((each) => makeAbsolute(directory, each))
}

const removeComments = (text: string): string =>
  text.replaceAll(STRING_OR_COMMENT, (_, quoted?: string) => quoted ?? '')

const listHclPaths = (code: string): readonly BackendPath[] =>
  Array.from(code.matchAll(/\b(path|workspace_dir)\s*=\s*"([^"]+)"/g), ([, setting = '', path = '']) => ({
    setting,
    path,
  }))

function findHclBackends(text: string): readonly Backend[] {
  const code = removeComments(text)
  return [...code.matchAll(/^\s*terraform\s*\{/gm)].flatMap(({ index }) => {
    const block = cutBlock(code.slice(index))
    const found = /\b(?:backend\s*"?([\w-]+)"?|cloud)\s*\{/.exec(block)
    if (found === null) return []
    return [{ type: found[1] ?? 'cloud', paths: listHclPaths(cutBlock(block.slice(found.index))) }]
  })
}

/** Returns the text up to the brace that closes its first opening brace. */
function cutBlock(code: string): string {
  let depth = 0
  for (const { 0: token, index } of code.matchAll(/"(?:\\.|[^"\\\n])*"|[{}]/g)) {
    if (token === '{') depth += 1
    if (token === '}' && --depth === 0) return code.slice(0, index)
  }
  return code
}

const findJsonBackends = (text: string): readonly Backend[] =>
  listFields(tryJson(text), 'terraform').flatMap((block) => [
    ...listFields(block, 'cloud').map(() => ({ type: 'cloud', paths: [] })),
    ...listFields(block, 'backend')
      .flatMap((backend) => (isJsonObject(backend) ? Object.keys(backend).map((type) => ({ backend, type })) : []))
      .map(({ backend, type }) => ({ type, paths: listFields(backend, type).flatMap(listJsonPaths) })),
  ])

const listJsonPaths = (settings: JsonValue): readonly BackendPath[] =>
  ['path', 'workspace_dir'].flatMap((setting) => listStrings(settings, setting).map((path) => ({ setting, path })))

/**
 * Returns the field `name` of an object as a list, because Terraform's JSON syntax allows an array of objects wherever
 * it allows one object.
 */
export function listFields(value: JsonValue | undefined, name: string): readonly JsonValue[] {
  const field = value !== undefined && isJsonObject(value) ? value[name] : undefined
  return field === undefined ? [] : Array.isArray(field) ? field : [field]
}

export const listStrings = (value: JsonValue | undefined, name: string): readonly string[] =>
  listFields(value, name).filter((field) => typeof field === 'string')

export function readText(path: string): string {
  const read = findKind(path) === 'file' ? readTextFile(path, INPUT_BYTES_MAX, 'replace') : { text: '' }
  return 'text' in read ? read.text : ''
}
