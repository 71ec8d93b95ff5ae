/** Ends a run: restores the user's files, or hands them over to an overlapping run, and reports the outcome. */

import { existsSync } from 'node:fs'
import type { AgentGuard } from './agent-guard.ts'
import type { CallCopier } from './call-copier.ts'
import { hasSameOwner, isSame, listChanges, type FileSnapshot } from './file-snapshot.ts'
import { reportOutcome, type LeftFile, type Say } from './messages.ts'
import { handOverPaths, type OtherRun } from './other-runs.ts'
import type { Replacer } from './replacer.ts'
import { appendPaths, ORIGINALS, RUN_FILES, UPDATED, type SavedCopies } from './saved-copies.ts'
import type { TrackedFiles } from './tracked-files.ts'

interface EndingRun {
  readonly files: TrackedFiles
  readonly copies: SavedCopies
  readonly copier: CallCopier
  readonly replacer: Replacer
  readonly agent: AgentGuard
  readonly listOtherRuns: () => readonly OtherRun[]
}

/**
 * Restores what our commands have written, and returns the changed files that are left for the user to decide about.
 */
export function restoreFiles(run: EndingRun, say: Say): readonly LeftFile[] {
  const { files, copies, copier, replacer, agent } = run
  const { users, current, ours } = files
  const { directory } = copies
  appendPaths(directory, RUN_FILES.ending, [])
  copier.releaseTemporary(files)
  files.examine()
  for (const path of agent.ofSetup) ours.delete(path)
  const restorable = listChanges(users, current).filter((path) => ours.has(path))
  const { handedOver, disputed } = handOverPaths(restorable, files, run.listOtherRuns())
  const failures = replacer.replace(
    restorable.filter((path) => !handedOver.includes(path)),
    users,
  )

  const left = [
    ...listChanges(files.original, users).flatMap((path) =>
      leave(run, path, files.original, files.explainKeptChange(path)),
    ),
    ...disputed.flatMap((path) => leave(run, path, users, 'another run of fourtwelve still uses it')),
    ...[...failures].flatMap(([path, reason]) => leave(run, path, users, reason)),
  ]
  const undone = [...replacer.replaced].filter((path) => ours.has(path) && isSame(users.get(path), current.get(path)))
  const disowned = undone.flatMap((path) => {
    const [wanted, found] = [users.get(path), current.get(path)]
    const isWrong = typeof wanted === 'object' && typeof found === 'object' && !hasSameOwner(wanted, found)
    return isWrong ? [[path, wanted] as const] : []
  })
  const { versions } = replacer
  const agentVersions = new Map([...versions].filter(([path]) => agent.paths.has(path)))
  const outcome = {
    disowned: new Map(disowned),
    agentVersions,
    restored: undone.filter((path) => users.has(path)),
    deleted: undone.filter((path) => !users.has(path)),
    handedOver: handedOver.filter((path) => !disputed.includes(path)),
    hasDiscarded: versions.size > agentVersions.size || copier.hasIntermediateCopies(),
    outsideResource: replacer.outsideResource,
    left,
  }
  reportOutcome(outcome, directory, say)
  return left
}

/** Describes a file that stays as it is, and makes sure that its content in `earlier` has a copy on the disk. */
function leave(
  { files, copies }: EndingRun,
  path: string,
  earlier: FileSnapshot,
  reason: string | null,
): readonly LeftFile[] {
  const entry = earlier.get(path)
  if (typeof entry !== 'object')
    return typeof files.current.get(path) === 'object' ? [{ path, copy: null, reason }] : []
  const folder = isSame(entry, files.original.get(path)) ? ORIGINALS : UPDATED
  const copy = copies.locate(folder, path)
  if (folder === UPDATED || !existsSync(copy)) copies.write(folder, earlier, [path])
  return [{ path, copy, reason }]
}
