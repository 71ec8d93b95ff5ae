/** A mutant: a known bug in the node, the client or the protocol, and the invariant that must catch it. */

import type { DialectName } from '@fourtwelve/protocol'

/** A package with functions that mutants replace. */
type MutatedPackage = 'raft' | 'vault-node' | 'vault-plugins' | 'client' | 'protocol'

/** A file that defines a mutant may import only types from the mutated packages, because it is loaded before them. */
export interface Mutant {
  readonly name: string
  readonly bug: string
  /** The name of the invariant that must catch this mutant. */
  readonly caughtBy: string
  /** The dialect of the scenarios that can reveal this mutant. The default is `vault`. */
  readonly dialect?: DialectName
  /** Whether only scenarios in which a minority of the nodes stays down for good can reveal this mutant. */
  readonly liveness?: true
  readonly package: MutatedPackage
  /** The mutated file's path in its package, without the extension, such as `auth/index-checks`. */
  readonly file: string
  /** The function that is replaced. */
  readonly replaces: string
  /** The identifiers in the mutated file that the replacement uses. */
  readonly needs: readonly string[]
  /** Returns the replacement function. `scope` holds the values of the identifiers in `needs`. */
  readonly by: (original: never, scope: never) => unknown
}

type Scope = Readonly<Record<string, unknown>>

/** Gives the replacement the type of the original function. */
export function defineMutant<F extends (...given: never[]) => unknown, S extends Scope = Scope>(
  mutant: Omit<Mutant, 'by' | 'needs'> & {
    readonly needs?: readonly (keyof S & string)[]
    readonly by: (original: F, scope: S) => F
  },
): Mutant {
  return { needs: [], ...mutant }
}

/** A copy of a node with other values. A spread would lose the getters of its class. */
export const copyWith = <T extends object>(original: T, changes: Partial<T>): T =>
  Object.assign(Object.create(Object.getPrototypeOf(original) as object) as T, original, changes)
