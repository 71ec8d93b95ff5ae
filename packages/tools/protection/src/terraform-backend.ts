/** Reads the blocks of a Terraform configuration, and finds out where it keeps its state. */

import { INPUT_BYTES_MAX, readTextFile } from '@fourtwelve/files'
import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { tryJson } from '@fourtwelve/text'
import { join, resolve } from 'node:path'
import { listNames, resolvePath } from './file-snapshot.ts'
import { parseTerraform, type TerraformFile } from './terraform-files.ts'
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
 * Returns the backend that the Terraform files in the directory configure, or null if the directory has no Terraform
 * files.
 */
export function readBackend(directory: string): Backend | null {
  if (!hasConfiguration(directory)) return null
  const backends = readFiles(directory, ['backend', 'cloud']).flatMap(({ content }) => findBackends(content))
  const { type, paths } = backends.at(-1) ?? DEFAULT_BACKEND
  return { type, paths: type === 'local' ? paths.map((each) => makeAbsolute(directory, each)) : [] }
}

export const hasConfiguration = (directory: string): boolean => listConfigurationFiles(directory).length > 0

/** Lists a configuration's files in the order in which Terraform reads them: by name, with override files last. */
const listConfigurationFiles = (directory: string, files: RegExp = CONFIGURATION_FILE): readonly string[] =>
  listNames(directory)
    .filter((name) => files.test(name))
    .toSorted()
    .toSorted((a, b) => Number(OVERRIDE_FILE.test(a)) - Number(OVERRIDE_FILE.test(b)))

/** Parses the files that contain one of the words. Skipping the others saves time, and avoids their syntax errors. */
export const readFiles = (
  directory: string,
  words: readonly string[],
  files?: RegExp,
): readonly (TerraformFile & { readonly path: string })[] =>
  listConfigurationFiles(directory, files).flatMap((name) => {
    const path = join(directory, name)
    const text = readText(path)
    return words.some((word) => text.includes(word)) ? [{ ...parseTerraform(name, text), path }] : []
  })

/**
 * Lists the top-level blocks of a type, in the files that contain `word`. As in Terraform's JSON syntax, each label of
 * a block is the key of an object around the block's body.
 */
export const listBlocks = (
  directory: string,
  type: string,
  word: string = type,
  files?: RegExp,
): readonly JsonValue[] => readFiles(directory, [word], files).flatMap(({ content }) => listFields(content, type))

export const listEntries = (values: readonly JsonValue[]): readonly (readonly [string, JsonValue])[] =>
  values.flatMap((value) =>
    Array.isArray(value) ? listEntries(value) : isJsonObject(value) ? Object.entries(value) : [],
  )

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
  return toBackend('local', parseTerraform(value, readText(resolvePath(directory, value))).content, directory).paths
}

const findBackends = (content: JsonValue): readonly Backend[] =>
  listFields(content, 'terraform').flatMap((block) => [
    ...listFields(block, 'cloud').map(() => ({ type: 'cloud', paths: [] })),
    ...listFields(block, 'backend')
      .flatMap((backend) => (isJsonObject(backend) ? Object.keys(backend).map((type) => ({ backend, type })) : []))
      .map(({ backend, type }) => ({ type, paths: listFields(backend, type).flatMap(listJsonPaths) })),
  ])

const listJsonPaths = (settings: JsonValue): readonly BackendPath[] =>
  ['path', 'workspace_dir'].flatMap((setting) =>
    listStrings(settings, setting)
      .filter((path) => path !== '' && !path.includes('${'))
      .map((path) => ({ setting, path })),
  )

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
