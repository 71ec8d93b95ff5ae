/** Finds the addresses in the blocks of Terraform's Vault provider. */

import { listBlocks, listEntries, listFields, listStrings } from './terraform-backend.ts'

/** Matches the `source` of the provider in any registry and namespace, because mirrors and forks keep its type. */
const VAULT_SOURCE = /(?:^|\/)(?:vault|openbao)$/i

/**
 * Lists the addresses of the Vault providers in the files of `folder`. The local names of providers are looked up in
 * the directories `modules`.
 */
export function listVaultAddresses(folder: string, modules: readonly string[], files?: RegExp): readonly string[] {
  const requirements = modules.map((module) =>
    listEntries(
      listBlocks(module, 'terraform', 'required_providers').flatMap((block) => listFields(block, 'required_providers')),
    ),
  )
  const isVault = (name: string): boolean =>
    requirements.some((required) => {
      const sources = required
        .flatMap(([local, requirement]) => (local === name ? [requirement].flat() : []))
        .flatMap((requirement) => listStrings(requirement, 'source'))
      // Without a source, Terraform takes the local name for the provider's type.
      return (sources.length > 0 ? sources : [name]).some((source) => VAULT_SOURCE.test(source))
    })
  return listEntries(listBlocks(folder, 'provider', 'address', files))
    .flatMap(([name, blocks]) => (isVault(name) ? [blocks].flat() : []))
    .flatMap((block) => listStrings(block, 'address'))
}
