/** Decides which calls of Terraform must not run, because restoring files could not undo what they change. */

import { resolvePath, type SavedEntry } from './file-snapshot.ts'
import { showPath } from './messages.ts'
import { readSavedPlan } from './saved-plan.ts'
import { isForProvisioners, isOutside, readState, removeKeys, type Resource } from './state-resources.ts'
import { listBlocks, readBackend, readFiles, readInitializedBackend } from './terraform-backend.ts'
import { hasFlag, listFlagValues, type TerraformCall } from './terraform-calls.ts'
import { isWithin, listModules, listProvisioned, readAddress, type Module } from './terraform-modules.ts'
import { listVaultAddresses } from './terraform-providers.ts'
import { listWrittenPaths, locateDataDirectory } from './written-paths.ts'

type ReadEntry = (path: string) => SavedEntry | undefined

/** Stands for the resources of a state that cannot be read. */
const UNREADABLE: Resource = { address: 'unreadable', dependencies: [] }
/** Matches a URL that has no interpolation, and is not on the loopback interface. */
const OTHER_SERVER = /^https?:\/\/(?!(?:localhost|127\.[\d.]+|\[::1\])(?:[:/]|$))[^$]+$/
const MODULE = /(?:^|\.)module\.[^.]+$/
const TEST_FILE = /\.(?:tf|tofu)test\.(?:hcl|json)$/
/** A syntax error matters only in a file with one of these words, because nothing else can make a call harmful. */
const KEYWORDS = ['backend', 'cloud', 'module', 'provisioner', 'moved', 'import', 'address', 'required_providers']
const WORK_IN_COPY = 'a copy of the configuration without its state'

export class CallGuard {
  readonly #allowsRemoteState: boolean
  /** The lineage and address of each resource that our own calls have created, and may therefore change. */
  readonly #created = new Set<string>()

  constructor(allowsRemoteState: boolean) {
    this.#allowsRemoteState = allowsRemoteState
  }

  /** Returns why a call must not run and what to do instead, or null if it may run. */
  findObjection(call: TerraformCall, read: ReadEntry): string | null {
    if (!call.changesState) return null
    const place = nameDirectory(call.directory)
    const modules = listModules(call.directory, locateDataDirectory(call))
    const bad = listFolders(call, modules)
      .flatMap(([folder, files]) => readFiles(folder, KEYWORDS, files))
      .find(({ badLine }) => badLine !== null)
    if (bad !== undefined)
      return `fourtwelve cannot parse line ${bad.badLine} of ${showPath(bad.path)}, so it cannot see what the call changes. Correct that line, or write it in another way.`
    if (call.words[0] === 'test') return findOtherServer(call, modules)
    const plan = readSavedPlan(call)
    if (plan === 'unreadable')
      return 'its saved plan is encrypted, damaged or too large, so fourtwelve cannot see what it changes. Apply without a saved plan.'
    const backends =
      plan === null
        ? [readBackend(call.directory), readInitializedBackend(call.directory, locateDataDirectory(call))]
        : [plan.backend]
    const remote = backends.find((backend) => backend !== null && backend.type !== 'local')
    if (remote && !this.#allowsRemoteState)
      return `${place} keeps its Terraform state in the backend "${remote.type}", which fourtwelve cannot restore. Work in a copy of the configuration without the backend block and without .terraform/, or pass --allow-remote-state if that state is only for tests.`
    // Without a former backend, and without a setting for the new one, the state has nowhere to move.
    const [configured, recorded] = backends
    const mayMove =
      remote || recorded || configured?.paths.length || listFlagValues(call.words, 'backend-config').length
    if (call.words[0] === 'init' && mayMove)
      return `it could migrate the state of ${place} over another state. Use -reconfigure instead, or migrate before you start fourtwelve.`
    if (!changesResources(call)) return null
    const otherServer = findOtherServer(call, modules)
    if (otherServer !== null) return otherServer
    const provisioned = listProvisioned(modules)
    const resources = this.#listResources(call, read)
    const affected = plan?.changed ?? listAffected(call, resources)
    const isAffected = (address: string): boolean =>
      address === UNREADABLE.address ? affected.some(isOutside) : affected.includes(address)
    const real = resources.find(
      ({ id, address }) =>
        (isOutside(address) || mayProvision(address, provisioned, modules)) &&
        !this.#created.has(id) &&
        isAffected(address),
    )
    if (real === undefined) return null
    if (real.address === UNREADABLE.address)
      return `the state of ${place} is encrypted or unreadable, so it may have real resources outside Vault. Name the Vault resources with -target, or work in ${WORK_IN_COPY}.`
    const danger = isOutside(real.address)
      ? 'a real resource outside Vault'
      : 'which may run a provisioner outside Vault'
    return `it could change ${real.address} in ${place}, ${danger}. Use -target to name only Vault resources that have no dependency on it or from it, or work in ${WORK_IN_COPY}.`
  }

  /** Returns the function that notes, after an allowed call, which resources the call has created. */
  watch(call: TerraformCall, read: ReadEntry): (() => void) | null {
    if (!changesResources(call)) return null
    const before = new Set(this.#listResources(call, read).map(({ address }) => address))
    return () => {
      for (const { id, address } of this.#listResources(call, read)) if (!before.has(address)) this.#created.add(id)
    }
  }

  /** Lists the resources in the call's states, and those that its `import` blocks would add. */
  #listResources(call: TerraformCall, read: ReadEntry): readonly (Resource & { readonly id: string })[] {
    const imported = listBlocks(call.directory, 'import').map((block) => readAddress(block, 'to'))
    return [
      ...listWrittenPaths(call).flatMap((path) => {
        const { lineage, resources } = readState(read(path))
        return (resources ?? [UNREADABLE]).map((each) => ({ ...each, id: `${lineage} ${each.address}` }))
      }),
      ...imported.map((address) => ({ address, dependencies: [], id: address })),
    ]
  }
}

/** Lists the directories whose files a call reads, with the pattern for the names of test files. */
function listFolders(
  { words, directory }: TerraformCall,
  modules: readonly Module[],
): readonly (readonly [folder: string, files?: RegExp])[] {
  const tests = words[0] === 'test' ? ['', listFlagValues(words, 'test-directory').at(-1) ?? 'tests'] : []
  return [
    ...[...new Set(modules.flatMap((each) => each.directory ?? []))].map((folder) => [folder] as const),
    ...tests.map((folder) => [resolvePath(directory, folder), TEST_FILE] as const),
  ]
}

/** Returns the reason to refuse a call whose Vault provider names a server other than the test cluster. */
function findOtherServer(call: TerraformCall, modules: readonly Module[]): string | null {
  const directories = [...new Set(modules.flatMap((each) => each.directory ?? []))]
  for (const [folder, files] of listFolders(call, modules)) {
    // A test file has no `required_providers`, and uses the names of the module that it tests.
    const addresses = listVaultAddresses(folder, files === undefined ? [folder] : directories, files)
    const server = addresses.find((url) => OTHER_SERVER.test(url))
    if (server !== undefined)
      return `a block of the Vault provider in ${nameDirectory(folder)} has the address ${server}, so the call could change that server. Remove the address, so that the provider reads VAULT_ADDR.`
  }
  return null
}

const nameDirectory = (path: string): string => showPath(path).replace(/^\.$/, 'this directory')

/**
 * Returns whether changing a resource may run a provisioner. In case of doubt, a `null_resource` or `terraform_data`
 * counts as having one, because it may have been renamed, or its module removed.
 */
function mayProvision(address: string, provisioned: readonly string[], modules: readonly Module[]): boolean {
  if (provisioned.some((each) => isWithin(address, each))) return true
  const prefix = address.replace(/[^.]+\.[^.]+$/, '')
  return isForProvisioners(address) && (provisioned.length > 0 || !modules.some((each) => each.prefix === prefix))
}

const changesResources = ({ words }: TerraformCall): boolean => words[0] === 'apply' || words[0] === 'destroy'

/** With `-target`, an apply also changes what its targets depend on, and a destroy also removes their dependents. */
function listAffected({ words }: TerraformCall, resources: readonly Resource[]): readonly string[] {
  if (hasFlag(words, 'refresh-only')) return []
  const targets = listFlagValues(words, 'target').map(removeKeys)
  const isNarrowed = targets.length > 0 && !targets.some(isOutside) && listFlagValues(words, 'target-file').length === 0
  const isTarget = (address: string): boolean =>
    !isNarrowed ||
    targets.some((target) => (address === UNREADABLE.address ? MODULE.test(target) : isWithin(address, target)))
  const destroys = words[0] === 'destroy' || hasFlag(words, 'destroy')
  // `-exclude` with a single instance, such as `a.b[0]`, does not exclude the resource here, because its other
  // instances are still affected.
  const excluded = listFlagValues(words, 'exclude')
  return resources
    .flatMap(({ address, dependencies }) => {
      if (destroys) return [address, ...dependencies].some(isTarget) ? [address] : []
      return isTarget(address) ? [address, ...dependencies] : []
    })
    .filter((address) => !excluded.some((each) => isWithin(address, each)))
}
