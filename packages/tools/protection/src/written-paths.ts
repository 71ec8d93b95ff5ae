/** Works out which files a call of Terraform writes. */

import { join, resolve } from 'node:path'
import { resolveLinks } from './file-snapshot.ts'
import { WORKSPACES } from './state-files.ts'
import { listBackendPaths, readText } from './terraform-backend.ts'
import { listStateFlagFiles, type TerraformCall } from './terraform-calls.ts'

const DEFAULT_WORKSPACE = 'default'
const STATE = 'terraform.tfstate'

/**
 * Sets `TF_WORKSPACE` in calls that are about to run in this order. A call without that variable gets the workspace
 * that is selected now, unless an earlier call selects another.
 */
export function predictWorkspaces(calls: readonly TerraformCall[]): readonly TerraformCall[] {
  const selected = new Map<string, string>()
  return calls.map((call) => {
    const file = locateSelection(call)
    const workspace = call.env['TF_WORKSPACE'] || (selected.get(file) ?? readText(file).trim())
    if (selectsWorkspace(call)) selected.set(file, findWorkspaceArgument(call))
    return { ...call, env: { ...call.env, TF_WORKSPACE: workspace } }
  })
}

/**
 * Lists the files and directories that a call writes, with symbolic links resolved. A state also stands for its
 * backups. The call's `TF_WORKSPACE` must name the workspace that it runs in.
 */
export function listWrittenPaths(call: TerraformCall): readonly string[] {
  return [
    ...(call.words[0] === 'init' ? [join(locateDataDirectory(call), STATE)] : []),
    ...(selectsWorkspace(call) ? [locateSelection(call)] : []),
    ...(call.changesState ? listStatePaths(call) : []),
  ].map(resolveLinks)
}

function listStatePaths(call: TerraformCall): readonly string[] {
  const { words, directory, env } = call
  const [subcommand] = words
  if (subcommand === 'workspace') return listWorkspacePaths(call, findWorkspaceArgument(call))
  const named = listStateFlagFiles(words, directory)
  if (words.some((word) => /^--?state(?:=|$)/.test(word))) return named
  // A migration also empties the state at the default location.
  const migrated = subcommand === 'init' ? [join(directory, STATE)] : []
  return [...named, ...migrated, ...listWorkspacePaths(call, env['TF_WORKSPACE'] || DEFAULT_WORKSPACE)]
}

function listWorkspacePaths(call: TerraformCall, workspace: string): readonly string[] {
  const { directory } = call
  const configured = listBackendPaths(directory, locateDataDirectory(call))
  const locate = (name: string, fallback: string): string =>
    configured.find(({ setting }) => setting === name)?.path ?? join(directory, fallback)
  if (workspace === DEFAULT_WORKSPACE) return [locate('path', STATE)]
  const parent = locate('workspace_dir', WORKSPACES)
  return [parent, join(parent, workspace), join(parent, workspace, STATE)]
}

const selectsWorkspace = ({ words: [subcommand, action] }: TerraformCall): boolean =>
  subcommand === 'workspace' && (action === 'new' || action === 'select')

const findWorkspaceArgument = ({ words }: TerraformCall): string =>
  words.slice(2).find((word) => !word.startsWith('-')) ?? ''

const locateDataDirectory = ({ directory, env }: TerraformCall): string =>
  resolve(directory, env['TF_DATA_DIR'] || '.terraform')

const locateSelection = (call: TerraformCall): string => join(locateDataDirectory(call), 'environment')
