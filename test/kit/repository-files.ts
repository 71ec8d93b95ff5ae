/** Lists the files of the repository without Git, because a downloaded archive has no `.git`. */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../packages/fourtwelve/clone/sources.js'

/** Other hidden files belong to Git, an editor or a file manager. */
const OWN_HIDDEN_PATH = /^\.(?:ci|github|editorconfig|gitattributes|\w+ignore|\w+rc\.json)$/

/** Converts a line of `.gitignore` into a pattern for paths that start with a slash, and end with one for a folder. */
function readIgnoreRule(line: string): RegExp {
  if (!/^\/?[\w.*-]+\/?$/.test(line))
    throw new Error(`.gitignore has the rule "${line}", which readIgnoreRule cannot read: extend that function`)
  const pattern = line.replaceAll('.', '\\.').replaceAll('*', '[^/]*')
  return new RegExp(`${line.startsWith('/') ? '^' : '/'}${pattern}/?$`)
}

const IGNORED = readFileSync(join(ROOT, '.gitignore'), 'utf8')
  .split('\n')
  .filter((line) => line !== '' && !line.startsWith('#'))
  .map(readIgnoreRule)

/** Returns the sorted paths of the files below a folder, including uncommitted ones. Paths are relative to the root. */
export const listRepositoryFiles = (folder = '', root: string = ROOT): readonly string[] =>
  readdirSync(join(root, folder), { withFileTypes: true })
    .flatMap((entry) => {
      const path = folder === '' ? entry.name : `${folder}/${entry.name}`
      if (entry.name.startsWith('.') && !OWN_HIDDEN_PATH.test(path)) return []
      if (IGNORED.some((rule) => rule.test(entry.isFile() ? `/${path}` : `/${path}/`))) return []
      return entry.isDirectory() ? listRepositoryFiles(path, root) : [path]
    })
    .toSorted()
