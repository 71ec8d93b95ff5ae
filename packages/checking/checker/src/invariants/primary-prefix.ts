/**
 * Checks what a secondary copies, with the primary's committed log: that it is committed there when it is copied, that
 * the position never goes back, and that every replicated secret has the same version at that position.
 * Not checked: after the primary's log was renumbered, because copies of the old log may still arrive; the order of
 * positions after a promotion or a demotion; and secrets that the primary may hide (`paths-filter`).
 */

import type { EntryFact, EntryRecord } from '@fourtwelve/protocol'
import type { PrimaryPosition } from '../clusters/primary-positions.ts'
import { counterexample, entryWritten } from '../checking/counterexample.ts'
import type { CheckResult, Invariant, Violation } from '../checking/invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'
import type { SecretState } from '../calls/secrets.ts'

export const PRIMARY_PREFIX: Invariant = {
  name: 'primary-prefix',
  statement: 'A secondary has exactly what its primary had committed up to one index, and that index never goes back.',
  start(facts) {
    const { replication, ledger } = facts
    const written = new ChangedSecrets()
    replication.primary?.ledger.listen((fact, { index }) => written.add(fact, index))
    const copied = new ChangedSecrets()
    let checked = 0
    return {
      fact(fact, { index }) {
        if (replication.hasOthers) copied.add(fact, index)
        return 'not-applicable'
      },
      entry(record) {
        const { primary } = replication
        if (record.primaryIndex === undefined || primary === null) return
        if (primary.renumberings > 0) return 'log-renumbered'
        return checkPosition(record, record.primaryIndex, primary, facts)
      },
      commit() {
        const { primary } = replication
        if (primary === null || checked === ledger.committed) return
        const positions = replication.positions.between(checked, ledger.committed)
        checked = ledger.committed
        if (primary.renumberings > 0) return positions.map(() => 'log-renumbered' as const)
        return positions.flatMap((position) => {
          const keys = new Set([
            ...written.takeThrough(position.primaryIndex),
            ...copied.takeThrough(position.entry.index),
          ])
          return Array.from(keys, (key) => checkSecret(key, position, primary, facts))
        })
      },
      renumber() {
        checked = 0
      },
    }
  },
}

function checkPosition(record: EntryRecord, primaryIndex: number, primary: RunFacts, facts: RunFacts): CheckResult {
  const { committed } = primary.ledger
  if (committed > 0 && primaryIndex > committed) {
    return () =>
      counterexample([copyWritten(record, primary)], `Expected at most ${committed}, which was committed there.`)
  }
  const before = facts.replication.positions.at(record.index - 1)
  if (before === undefined) return 'not-applicable'
  if (facts.replication.mayHaveNewRole) return 'role-may-have-changed'
  if (primaryIndex >= before.primaryIndex) return 'ok'
  return () =>
    counterexample(
      [copyWritten(before.entry, primary), copyWritten(record, primary)],
      `Expected at least ${before.primaryIndex}.`,
    )
}

function checkSecret(key: string, position: PrimaryPosition, primary: RunFacts, facts: RunFacts): CheckResult {
  const here = stateOf(key, position.entry.index, facts)
  const there = stateOf(key, position.primaryIndex, primary)
  if (here === null || there === null) return 'log-unknown'
  if (versionOf(here) === 0 && facts.replication.mayBeFiltered) return 'paths-filtered'
  return versionOf(here) === versionOf(there) ? 'ok' : explain(key, here, there, position, primary)
}

function stateOf(key: string, index: number, { ledger }: RunFacts): SecretState | 'none' | null {
  if (!ledger.knows(index)) return null
  return ledger.secretAt(key, index)
}

const versionOf = (state: SecretState | 'none'): number => (state === 'none' ? 0 : state.version)

const explain =
  (
    key: string,
    here: SecretState | 'none',
    there: SecretState | 'none',
    position: PrimaryPosition,
    primary: RunFacts,
  ): Violation =>
  () =>
    counterexample(
      [
        there === 'none' ? null : entryWritten(there.entry, `wrote version ${there.version} of ${key}`),
        copyWritten(position.entry, primary),
      ],
      `Expected version ${versionOf(there)} of ${key}, but it has ${versionOf(here)}.`,
    )

const copyWritten = (entry: EntryRecord, primary: RunFacts) =>
  entryWritten(entry, `copied the log of ${primary.cluster} up to entry ${entry.primaryIndex}`)

/** At least this many changes are kept while the secondary has not copied them. Older changes may go unchecked. */
const CHANGES_MAX = 16_384

/** Secrets in the order in which they were changed. */
class ChangedSecrets {
  #changes: { readonly key: string; readonly index: number }[] = []

  add(fact: EntryFact, index: number): void {
    if ((fact.what !== 'secret' && fact.what !== 'secret-deleted') || fact.local === true) return
    if (this.#changes.length >= 2 * CHANGES_MAX) this.#changes = this.#changes.slice(CHANGES_MAX)
    this.#changes.push({ key: fact.key, index })
  }

  /** Removes the changes up to the index `through`, and returns their keys. */
  takeThrough(through: number): readonly string[] {
    const count = this.#changes.findLastIndex(({ index }) => index <= through) + 1
    return this.#changes.splice(0, count).map(({ key }) => key)
  }
}
