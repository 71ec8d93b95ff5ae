/** Reads the modules of a Terraform configuration, and finds the provisioners in them. */

import { tryJson } from '@fourtwelve/text'
import { join } from 'node:path'
import { resolvePath } from './file-snapshot.ts'
import { removeKeys } from './state-resources.ts'
import { listBlocks, listEntries, listFields, listStrings, readText } from './terraform-backend.ts'
import { findKind } from './user-commands.ts'

export interface Module {
  /** The start of the addresses in the module, such as `module.a.module.b.`. It is empty for the root module. */
  readonly prefix: string
  /** The module's directory, or null if the module has not been downloaded. */
  readonly directory: string | null
}

/**
 * At most this many modules are read, so that the search ends even if a module calls itself. Further modules count as
 * not downloaded.
 */
const MODULES_MAX = 2_000
const LOCAL_SOURCE = /^\.\.?[/\\]/
/** A chain of `moved` blocks is followed for at most this many steps. */
const MOVES_MAX = 20

/** Lists the root module and all modules below it. `init` records in `modules.json` where it has put each. */
export function listModules(root: string, dataDirectory: string): readonly Module[] {
  const installed = listFields(tryJson(readText(join(dataDirectory, 'modules', 'modules.json'))), 'Modules')
  const modules: (Module & { readonly key: string })[] = [{ prefix: '', key: '', directory: root }]
  for (const { prefix, key: parent, directory } of modules) {
    if (directory === null) continue
    for (const [name, call] of listEntries(listBlocks(directory, 'module'))) {
      const key = parent === '' ? name : `${parent}.${name}`
      const records = installed.filter((record) => listStrings(record, 'Key').includes(key))
      const [found = null] = [
        ...[call]
          .flat()
          .flatMap((each) => listStrings(each, 'source'))
          .filter((source) => LOCAL_SOURCE.test(source))
          .map((source) => resolvePath(directory, source)),
        ...records.flatMap((record) => listStrings(record, 'Dir')).map((path) => resolvePath(root, path)),
      ].filter((path) => findKind(path) === 'directory' && modules.length < MODULES_MAX)
      modules.push({ prefix: `${prefix}module.${name}.`, key, directory: found })
    }
  }
  return modules
}

/**
 * Lists the addresses of the resources that have a provisioner, with their former addresses. A module that has not been
 * downloaded is listed as a whole, because any of its resources may have one.
 */
export function listProvisioned(modules: readonly Module[]): readonly string[] {
  const found = new Set(modules.flatMap(listOwnProvisioned))
  if (found.size === 0) return []
  const moves = modules.flatMap(({ prefix, directory }) =>
    (directory === null ? [] : listBlocks(directory, 'moved')).map((block) => ({
      from: prefix + readAddress(block, 'from'),
      to: prefix + readAddress(block, 'to'),
    })),
  )
  for (let step = 0, size = 0; step < MOVES_MAX && size < found.size; step++) {
    size = found.size
    for (const address of Array.from(found))
      for (const { from, to } of moves)
        if (isWithin(address, to)) found.add(from + address.slice(to.length))
        else if (isWithin(to, address)) found.add(from)
  }
  return [...found]
}

function listOwnProvisioned({ prefix, directory }: Module): readonly string[] {
  if (directory === null) return [prefix.slice(0, -1)]
  const hasProvisioner = (block: Block): boolean =>
    [block].flat().some((each) => listEntries([each]).some(([name]) => name === 'provisioner'))
  const resources = listEntries(listBlocks(directory, 'resource', 'provisioner')).flatMap(([type, named]) =>
    listEntries([named]).flatMap(([name, block]) => (hasProvisioner(block) ? [`${type}.${name}`] : [])),
  )
  const removed = listBlocks(directory, 'removed', 'provisioner').filter(hasProvisioner)
  return [...resources, ...removed.map((block) => readAddress(block, 'from'))].map((address) => prefix + address)
}

type Block = ReturnType<typeof listBlocks>[number]

/** Returns the address in a setting such as `to`, without its instance keys. */
export const readAddress = (block: Block, setting: string): string =>
  removeKeys((listStrings(block, setting)[0] ?? '').replace(/^\$\{(.*)\}$/s, '$1'))

/** Returns whether an address is the same as `outer`, or lies in the module `outer`. */
export const isWithin = (address: string, outer: string): boolean => `${address}.`.startsWith(`${outer}.`)
