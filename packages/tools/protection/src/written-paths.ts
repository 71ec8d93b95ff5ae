/** Works out which files a call of Terraform writes. */

import { basename, dirname, join } from 'node:path'
import { listNames, resolveLinks, resolvePath } from './file-snapshot.ts'
import { readSavedPlan } from './saved-plan.ts'
import { WORKSPACES } from './state-files.ts'
import { listBackendPaths, readInitializedBackend, readText, type BackendPath } from './terraform-backend.ts'
import { listFlagValues, listOperands, listStateFlagFiles, type TerraformCall } from './terraform-calls.ts'
import { findKind } from './user-commands.ts'

/** Where a local backend keeps the state of the default workspace, and the directories of the other workspaces. */
interface Location {
  readonly state: string
  readonly workspaces: string
}

const DEFAULT_WORKSPACE = 'default'
const STATE = 'terraform.tfstate'
/** Terraform writes this file if it cannot save the state in its backend. */
const EMERGENCY_STATE = 'errored.tfstate'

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
 * Lists the files and directories that a call writes. A state also stands for its backups. The call's `TF_WORKSPACE`
 * must name the workspace that it runs in.
 */
export function listWrittenPaths(call: TerraformCall): readonly string[] {
  return [
    ...(call.words[0] === 'init' ? [locateBackendRecord(call)] : []),
    ...(selectsWorkspace(call) ? [locateSelection(call)] : []),
    ...(call.changesState ? listStatePaths(call) : []),
  ].map(resolveParent)
}

/**
 * Lists what a call writes, and what it may write besides: an `init` empties a state that its new backend already has,
 * and a concurrent call can select another workspace.
 */
export function listWritablePaths(call: TerraformCall): readonly string[] {
  const possible = [...listAllWorkspaces(call), locateSelection(call), join(call.directory, EMERGENCY_STATE)]
  return [...new Set([...listWrittenPaths(call), ...possible.map(resolveParent)])]
}

/** Resolves the links that lead to a file, but not the file itself, because Terraform puts a backup beside the link. */
const resolveParent = (path: string): string => join(resolveLinks(dirname(path)), basename(path))

function listStatePaths(call: TerraformCall): readonly string[] {
  const { words, directory, env } = call
  const [subcommand] = words
  if (subcommand === 'test') return []
  if (subcommand === 'workspace') return listWorkspacePaths(locateCurrent(call), findWorkspaceArgument(call))
  const named = listStateFlagFiles(words, directory)
  if (listFlagValues(words, 'state').length > 0) return named
  return [...named, ...listWorkspacePaths(locateCurrent(call), env['TF_WORKSPACE'] || DEFAULT_WORKSPACE)]
}

/** Lists the paths of every workspace. For `init`, that includes those at the default location. */
function listAllWorkspaces(call: TerraformCall): readonly string[] {
  const locations = [locateCurrent(call), ...(call.words[0] === 'init' ? [locate([], call.directory)] : [])]
  const names = locations.flatMap(({ workspaces }) =>
    listNames(workspaces).filter((name) => findKind(join(workspaces, name)) === 'directory'),
  )
  const paths = locations.flatMap((each) =>
    [DEFAULT_WORKSPACE, ...names].flatMap((name) => listWorkspacePaths(each, name)),
  )
  return [...new Set(paths)]
}

function locateCurrent(call: TerraformCall): Location {
  const { directory } = call
  const plan = readSavedPlan(call)
  const planned = plan === 'unreadable' ? undefined : plan?.backend.paths
  if (planned !== undefined) return locate(planned, directory)
  const data = locateDataDirectory(call)
  if (call.hasRun === true) return locate(readInitializedBackend(directory, data)?.paths ?? [], directory)
  return locate(listBackendPaths(directory, data), directory)
}

function locate(configured: readonly BackendPath[], directory: string): Location {
  const find = (name: string, fallback: string): string =>
    configured.find(({ setting }) => setting === name)?.path ?? join(directory, fallback)
  return { state: find('path', STATE), workspaces: find('workspace_dir', WORKSPACES) }
}

const listWorkspacePaths = ({ state, workspaces }: Location, name: string): readonly string[] =>
  name === DEFAULT_WORKSPACE ? [state] : [workspaces, join(workspaces, name), join(workspaces, name, STATE)]

const selectsWorkspace = ({ words: [subcommand, action] }: TerraformCall): boolean =>
  subcommand === 'workspace' && (action === 'new' || action === 'select')

const findWorkspaceArgument = (call: TerraformCall): string => listOperands(call)[2] ?? ''

export const locateDataDirectory = ({ directory, env }: TerraformCall): string =>
  resolvePath(directory, env['TF_DATA_DIR'] || '.terraform')

/** Returns the file in which `init` records the backend. */
export const locateBackendRecord = (call: TerraformCall): string =>
  resolveParent(join(locateDataDirectory(call), STATE))

const locateSelection = (call: TerraformCall): string => join(locateDataDirectory(call), 'environment')
