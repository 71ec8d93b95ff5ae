/** Compares the data that a run with faults has left in Vault with the data that the runs without faults have left. */

import { groupBy } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import { compareFields, type Side } from './compare-fields.ts'
import { showName, writeIgnoreFlag, type Comparison, type Difference } from './difference.ts'
import type { Recording } from './recording.ts'
import { listWritten, type Written } from './written-data.ts'

/**
 * Returns the differences between the data that a trial's run and the baselines have left in Vault. Paths that differ
 * only in a generated name, such as a random ID, are compared as one group.
 */
export function compareData(comparison: Comparison): readonly Difference[] {
  const { baselines, trial, generalize, isIgnored } = comparison
  const group = (run: Recording): Map<string, Written[]> => {
    const kept = listWritten(run).filter(({ path }) => !isIgnored(path))
    return groupBy(kept, ({ path }) => generalize(path))
  }
  const usualGroups = baselines.map((run) => ({ run, groups: group(run) }))
  const groups = group(trial)
  const patterns = new Set([...usualGroups.flatMap((usual) => [...usual.groups.keys()]), ...groups.keys()])
  return [...patterns].flatMap((pattern) => {
    const usual = usualGroups.map((each): Side => ({ run: each.run, written: each.groups.get(pattern) ?? [] }))
    const found: Side = { run: trial, written: groups.get(pattern) ?? [] }
    const difference = comparePaths(pattern, usual, found, comparison)
    if (difference !== null) return [difference]
    const hasData = ({ written }: Side): boolean => written.some(({ kind }) => kind !== 'deleted')
    return [...usual, found].every(hasData) ? compareFields(pattern, usual, found, comparison) : []
  })
}

function comparePaths(pattern: string, usual: readonly Side[], found: Side, comparison: Comparison): Difference | null {
  const isNew = usual.every(({ written }) => written.length === 0)
  const describe = (path: string, text: string): Difference => ({
    kind: 'data',
    place: pattern,
    text,
    ignore: writeIgnoreFlag(isNew ? path : pattern),
  })
  for (const isDeleted of [false, true]) {
    const select = ({ written }: Side): Written[] => written.filter(({ kind }) => (kind === 'deleted') === isDeleted)
    const selectChanged = (side: Side): Written[] => select(side).filter(({ isUnchanged }) => !isUnchanged)
    const verb = isDeleted ? 'delete' : 'write'
    const least = Math.min(...usual.map((side) => selectChanged(side).length))
    const usualCounts = usual.map((side) => select(side).length)
    const most = Math.max(...usualCounts)
    const changed = selectChanged(found).filter(({ path }) => !comparison.isDaemon || (isNew && hasRead(found, path)))
    const [extra] = changed
    if (extra !== undefined && most === 0) {
      const isLeft = !isDeleted && !isNew
      const text = isLeft
        ? `It left ${showName(extra.path)}, which it deletes without faults.`
        : `It ${isDeleted ? 'deleted' : 'wrote'} ${showName(extra.path)}, which it does not ${verb} without faults.`
      return describe(extra.path, text)
    }
    const { length } = select(found)
    if (length === 0 && least > 0 && !comparison.isDaemon)
      return describe(pattern, `It did not ${verb} ${showName(pattern)}, as it does without faults.`)
    const isTooMany = changed.length > most && usualCounts.every((each) => each === most)
    if (isTooMany || (length < least && !comparison.isDaemon)) {
      const paths = `${count(isTooMany ? changed.length : length, 'path')} like ${showName(pattern)}`
      return describe(
        pattern,
        `It ${isDeleted ? 'deleted' : 'left'} ${paths}, but ${isTooMany ? most : least} without faults.`,
      )
    }
  }
  return null
}

/**
 * Returns whether the run has read `path`. A daemon runs longer in a trial and may write more, so an extra write by a
 * daemon counts as a difference only at a path that the daemon also reads.
 */
const hasRead = ({ run }: Side, path: string): boolean =>
  run.transfers.some((transfer) => transfer.exchange.kind === 'read' && transfer.path === path)
