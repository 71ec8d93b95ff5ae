/**
 * Reads the configuration of Vault Agent or Proxy, with its templates. Any string in them counts as the name of a file
 * that the call can change, whatever its setting, so that a setting of a later version of Vault is covered too.
 */

import { INPUT_BYTES_MAX, readTextFile } from '@fourtwelve/files'
import { parseHcl, parseHclJson, type HclItem } from '@fourtwelve/vault-sdk/formats'
import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import type { AgentCall } from './agent-calls.ts'
import { readTemplate } from './agent-template.ts'
import { listNames, resolvePath } from './file-snapshot.ts'
import { showPath } from './messages.ts'
import { readText } from './terraform-backend.ts'
import { findKind } from './user-commands.ts'

/** A reason why the files of a call cannot all be known before it runs. */
interface Obstacle {
  readonly kind: 'missing' | 'unreadable' | 'computed'
  /** Says what is wrong, and what to do instead. */
  readonly text: string
}

export interface AgentConfiguration {
  /** The paths that the call may change. Most of them do not exist. */
  readonly paths: readonly string[]
  readonly obstacles: readonly Obstacle[]
  /** The files of the configuration that make Agent run a command. */
  readonly withCommands: readonly string[]
}

type Location = Pick<AgentCall, 'configurations' | 'logs' | 'directory'>
type Role = 'configuration' | 'template'

const CONFIGURATION = /\.(?:hcl|json)$/
/** Also matches a file such as `agent.hcl.in`, from which a script generates the configuration. */
const CONFIGURATION_OR_DRAFT = /\.(?:hcl|json)\b/
const CACHE_FILE = 'vault-agent-cache.db'
/** Matches the paths that lead to another file in each process, such as `/dev/stdout`, or to the kernel's settings. */
const SPECIAL_PATH = /^\/(?:dev\/(?:std(?:in|out|err)$|fd\/)|proc\/|sys\/)/

export function readAgentConfiguration({ configurations, logs, directory }: Location): AgentConfiguration {
  const reader = new Reader(directory)
  for (const name of configurations) reader.readConfigurations(name)
  const resolveAll = (names: Iterable<string>): readonly string[] =>
    Array.from(names, (name) => resolvePath(directory, name))
  const ownLogs = resolveAll([...logs, ...reader.logs])
  const paths = resolveAll(reader.strings)
    .filter((path) => !SPECIAL_PATH.test(path) && !ownLogs.includes(path))
    .flatMap((path) => (findKind(path) === 'directory' ? [join(path, CACHE_FILE)] : [path, `${path}.bak`]))
  return { paths: [...new Set(paths)], obstacles: reader.obstacles, withCommands: [...reader.withCommands] }
}

/** Returns the path itself, or the files of a directory that Agent would read as its configuration. */
const listConfigurations = (path: string, name: RegExp = CONFIGURATION): readonly string[] =>
  findKind(path) === 'directory'
    ? listNames(path)
        .filter((each) => name.test(each))
        .map((each) => join(path, each))
        .filter((file) => findKind(file) !== 'directory')
    : [path]

/**
 * Lists the files that the Agent configurations among `paths` or in those directories name, in case a program starts
 * Agent with one of them.
 */
export const guessAgentFiles = (paths: readonly string[], cwd: string): readonly string[] =>
  [...new Set(paths.flatMap((path) => listConfigurations(path, CONFIGURATION_OR_DRAFT)))]
    .filter((path) => CONFIGURATION_OR_DRAFT.test(basename(path)) && readText(path).includes('auto_auth'))
    .flatMap((path) => [cwd, dirname(path)].map((directory) => ({ configurations: [path], logs: [], directory })))
    .flatMap((location) => readAgentConfiguration(location).paths)

class Reader {
  readonly strings = new Set<string>()
  readonly logs: string[] = []
  readonly obstacles: Obstacle[] = []
  readonly withCommands = new Set<string>()
  readonly #directory: string

  constructor(directory: string) {
    this.#directory = directory
  }

  readConfigurations(name: string): void {
    if (name === '') return this.#addMissing('the command computes the path of its configuration')
    for (const file of listConfigurations(resolvePath(this.#directory, name))) this.#readConfiguration(file)
  }

  #readConfiguration(path: string): void {
    const text = this.#readFile(path, 'configuration')?.replaceAll('\r\n', '\n')
    if (text === undefined) return
    const document = text.trimStart().startsWith('{') ? parseHclJson(text) : parseHcl(text)
    if (document.kind === 'items') return this.#readBlock(document.items, path)
    // Only the position of the error is shown, because its text can quote a secret.
    const line = /^(?:At )?(\d+):\d+/.exec(document.error)?.[1]
    const place = line === undefined ? '' : ` in line ${line}`
    this.#addUnreadable(path, 'configuration', `has a syntax error${place}`, 'Correct the file.')
  }

  #readBlock(items: readonly HclItem[], file: string): void {
    const settings = new Map<string, string[]>()
    for (const { keys, value } of items) {
      const name = keys.at(-1)?.name.toLowerCase() ?? ''
      const texts = settings.get(name) ?? []
      settings.set(name, texts)
      const nodes = [value]
      for (const node of nodes)
        if (node.kind === 'list') for (const element of node.elements) nodes.push(element)
        else if (node.kind === 'object') this.#readBlock(node.items, file)
        else texts.push(node.value)
    }
    const list = (name: string): readonly string[] => settings.get(name) ?? []
    for (const text of [...settings.values()].flat()) this.strings.add(text)
    this.logs.push(...list('log_file'))
    if (list('command').some(Boolean)) this.withCommands.add(file)
    const [left, right] = ['left_delimiter', 'right_delimiter'].map((name) => list(name).at(-1) || undefined)
    const addTemplate = (text: string, origin: string): void => {
      const { strings, writesComputedPath, runsPlugin } = readTemplate(text, left, right)
      for (const each of strings) this.strings.add(each)
      if (runsPlugin) this.withCommands.add(file)
      if (!writesComputedPath) return
      this.obstacles.push({
        kind: 'computed',
        text: `a template in ${showPath(origin)} computes the path of a writeToFile, so fourtwelve cannot copy that file first. Write the path as a string, as in writeToFile "tls.key", or give the file a template block with a destination.`,
      })
    }
    for (const text of list('contents')) addTemplate(text, file)
    for (const path of list('source').flatMap((name) => (name === '' ? [] : resolvePath(this.#directory, name))))
      addTemplate(this.#readFile(path, 'template') ?? '', path)
  }

  /** Reads only a regular file, because reading a pipe would consume input that is meant for Agent. */
  #readFile(path: string, role: Role): string | undefined {
    if (SPECIAL_PATH.test(path) || (existsSync(path) && findKind(path) !== 'file'))
      this.#addUnreadable(path, role, 'is not a regular file', `Save the ${role} in a file, and pass its path.`)
    else if (!existsSync(path)) this.#addMissing(`its ${role} ${showPath(path)} does not exist yet`)
    else {
      const read = readTextFile(path, INPUT_BYTES_MAX, 'replace')
      if ('text' in read) return read.text
      this.#addUnreadable(path, role, `cannot be read (${read.error})`, 'Pass a file that your user can read.')
    }
    return undefined
  }

  #addUnreadable(path: string, role: Role, problem: string, advice: string): void {
    const text = `its ${role} ${showPath(path)} ${problem}, so fourtwelve cannot see which files to copy first. ${advice}`
    this.obstacles.push({ kind: 'unreadable', text })
  }

  #addMissing(problem: string): void {
    const text = `${problem}, so fourtwelve cannot see which files to copy first. Name a regular file that exists before the command starts, or put vault or bao on PATH and call it by its name.`
    this.obstacles.push({ kind: 'missing', text })
  }
}
