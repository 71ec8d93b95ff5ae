/** Finds the files that Vault Agent or Proxy overwrites or deletes, according to its configuration. */

import { parseHcl, parseHclJson, type HclItem } from '@fourtwelve/vault-sdk/formats'
import { dirname, join } from 'node:path'
import { listNames, resolvePath } from './file-snapshot.ts'
import { readText } from './terraform-backend.ts'
import { listFlagValues } from './terraform-calls.ts'
import { findKind, type ProgramCall } from './user-commands.ts'

/** These subcommands of `vault` and `bao` read the same kind of configuration. */
export const AGENT_SUBCOMMANDS: readonly string[] = ['agent', 'proxy']
const CONFIGURATION = /\.(?:hcl|json)$/
const CACHE_FILE = 'vault-agent-cache.db'

/**
 * The settings that name files. A pattern matches the path of a setting, and its function lists the files for a value.
 */
const SETTINGS: readonly (readonly [RegExp, (value: string) => readonly string[]])[] = [
  [/^auto_auth sinks? (?:.* )?config path$/, (path) => [path]],
  // Agent deletes a secret ID, a JWT or a password after reading it.
  [/^auto_auth method (?:.* )?config (?:secret_id_file_path|path|password_file_path)$/, (path) => [path]],
  [/^templates? (?:.* )?destination$/, (path) => [path, `${path}.bak`]],
  [/^cache persist (?:.* )?path$/, (path) => [join(path, CACHE_FILE)]],
  [/^pid_file$/, (path) => [path]],
]

/**
 * Lists the files that a call of Agent or Proxy can change, and none for any other call. Only the subcommand is
 * checked, because the program's name is often a variable.
 */
export function listAgentFiles({ words, directory }: Pick<ProgramCall, 'words' | 'directory'>): readonly string[] {
  const at = words.findIndex((word) => AGENT_SUBCOMMANDS.includes(word))
  return listFlagValues(at === -1 ? [] : words.slice(at), 'config')
    .flatMap((path) => listConfigurations(resolvePath(directory, path)))
    .flatMap(readItems)
    .flatMap((item) => listPaths(item, []))
    .map((path) => resolvePath(directory, path))
}

/** Lists the files that the Agent configurations among `paths` name, in case a script starts Agent with one of them. */
export const guessAgentFiles = (paths: readonly string[], cwd: string): readonly string[] =>
  paths
    .filter((path) => CONFIGURATION.test(path) && readText(path).includes('auto_auth'))
    .flatMap((path) =>
      [cwd, dirname(path)].flatMap((directory) => listAgentFiles({ words: ['agent', '-config', path], directory })),
    )

const listConfigurations = (path: string): readonly string[] =>
  findKind(path) === 'directory'
    ? listNames(path).flatMap((name) => (CONFIGURATION.test(name) ? [join(path, name)] : []))
    : [path]

/** Parses a configuration of Agent. An invalid one counts as empty, because Agent would not start with it. */
function readItems(path: string): readonly HclItem[] {
  const text = readText(path).replaceAll('\r\n', '\n')
  const document = text.trimStart().startsWith('{') ? parseHclJson(text) : parseHcl(text)
  return document.kind === 'items' ? document.items : []
}

function listPaths({ keys, value }: HclItem, outer: readonly string[]): readonly string[] {
  const names = [...outer, ...keys.map(({ name }) => name.toLowerCase())]
  return (value.kind === 'list' ? value.elements : [value]).flatMap((node) => {
    if (node.kind === 'object') return node.items.flatMap((item) => listPaths(item, names))
    if (node.kind === 'list') return []
    return SETTINGS.flatMap(([pattern, listFiles]) => (pattern.test(names.join(' ')) ? listFiles(node.value) : []))
  })
}
