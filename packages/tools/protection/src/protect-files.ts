/**
 * Protects the token file and local Terraform state while the user's commands run (docs/your-files.md).
 * Invariant: a file is copied to the disk before any command starts, and no content is replaced without a copy of it.
 */

import { count, joinWords, systemError, UserError } from '@fourtwelve/text'
import { join } from 'node:path'
import { listChanges, restoreEntry, takeSnapshot, type FileSnapshot, type SavedFile } from './file-snapshot.ts'
import { showPath, type ProtectionPlan } from './plan-protection.ts'
import { locateCopy, ORIGINALS, SavedCopies, type OtherRun } from './saved-copies.ts'
import { hasResources, listOutsideResources } from './state-resources.ts'
import type { Environment } from './user-commands.ts'
import { listTokenFiles } from './vault-files.ts'

export interface Protection {
  /** Remembers the Terraform state as it is now. Returns the function that restores it. */
  saveState(): () => void
  /**
   * Restores the user's files, and prints what was restored or discarded. It also runs automatically when the process
   * exits.
   */
  end(): void
}

export interface ProtectionOptions {
  /**
   * Whether the original Terraform state is restored at the end. It is false for `exec` without `--setup`, which leaves
   * the new state in place.
   */
  readonly restoresState: boolean
  readonly env: Environment
  /** Prints a message. A path that the user may want to copy comes separately, so that it is not wrapped. */
  readonly say: (message: string, path?: string) => void
}

/** A message names at most this many files, and only counts the others. */
const NAMED_FILES_MAX = 4

/**
 * Saves copies of the token file and the local Terraform state, and returns the object that restores them. Throws
 * UserError if the files cannot be copied.
 */
export function protectFiles(plan: ProtectionPlan, { restoresState, env, say }: ProtectionOptions): Protection {
  const copies = new SavedCopies(env)
  const tokenFiles = listTokenFiles(env)
  const isRestored = (path: string): boolean => restoresState || tokenFiles.includes(path)
  const readState = (): FileSnapshot => takeSnapshot(plan.search.listPaths())
  const listAllPaths = (): readonly string[] => [...plan.search.listPaths(), ...tokenFiles]

  for (const warning of plan.warnings) say(warning)
  for (const run of copies.listOtherRuns()) if (run.phase === 'killed') reportKilledRun(run, say)
  const original = readOriginals(listAllPaths(), copies)
  warnOfOutsideResources(original, plan.changedDirectories, say)
  const savedFiles = [...original].flatMap(([path, entry]) => (typeof entry === 'object' ? [path] : []))
  copies.write(ORIGINALS, original, savedFiles)
  copies.announce(savedFiles, savedFiles.filter(isRestored))

  let lastKept = original
  let discards = 0
  let hasDiscardedResources = false
  let outsideResource: string | undefined
  /**
   * Saves a copy of each file in `paths` that differs from the last saved state, so that restoring the file loses no
   * data.
   */
  function keepChanges(now: FileSnapshot, paths: readonly string[]): void {
    const changed = new Set(listChanges(lastKept, now))
    const files = paths.filter((path) => changed.has(path) && typeof now.get(path) === 'object')
    if (files.length > 0) copies.write(`discarded-${++discards}`, now, files)
    hasDiscardedResources ||= files.some((path) => hasResources(now.get(path)))
    outsideResource ??= files.flatMap((path) => listOutsideResources(now.get(path)))[0]
  }

  function restoreOriginals(): void {
    copies.announceEnding()
    const now = takeSnapshot(listAllPaths())
    const changed = listChanges(original, now)
    // If another fourtwelve process is protecting the same file, leave the restoring to the process that ends last. Its
    // command may still be using the file.
    const shared = new Set(copies.listOtherRuns().flatMap((run) => (run.phase === 'running' ? run.restored : [])))
    const restored = changed.filter((path) => isRestored(path) && !shared.has(path))
    const postponed = changed.filter((path) => isRestored(path) && shared.has(path))
    const replaced = changed.filter((path) => !isRestored(path) && hasResources(original.get(path)))
    keepChanges(now, changed.filter(isRestored))
    for (const path of restored) restoreEntry(path, original.get(path))

    const overwritten = restored.filter((path) => typeof original.get(path) === 'object')
    if (overwritten.length > 0) say(`restored your ${nameFiles(overwritten)}.`)
    if (postponed.length > 0) say(`another run of fourtwelve will restore ${nameFiles(postponed)} when it ends.`)
    const outside =
      outsideResource === undefined ? '' : `, which has resources outside Vault such as ${outsideResource},`
    if (hasDiscardedResources) say(`the discarded Terraform state${outside} is in:`, copies.directory)
    copies.close(replaced.length > 0)
    if (replaced.length === 0) return
    copies.removeOriginals(savedFiles.filter((path) => isRestored(path) || !changed.includes(path)))
    const folder = join(copies.directory, ORIGINALS)
    const place = replaced.length === 1 ? locateCopy(folder, replaced[0] ?? '') : folder
    say(`the command has changed ${nameFiles(replaced)}. The earlier state is saved in:`, place)
  }

  function end(): void {
    if (!process.listeners('exit').includes(end)) return
    process.off('exit', end)
    try {
      restoreOriginals()
    } catch (error) {
      const reason = error instanceof UserError ? error.message : describeFileError(error)
      const place = savedFiles.length === 0 ? undefined : join(copies.directory, ORIGINALS)
      say(
        `error: your files were not restored: ${reason}.${place === undefined ? '' : ' The originals are in:'}`,
        place,
      )
      copies.close(true)
    }
  }
  process.on('exit', end)

  return {
    end,
    saveState() {
      const saved = readState()
      keepChanges(saved, [...saved.keys()])
      lastKept = new Map([...original, ...saved])
      return () => {
        const now = readState()
        const changed = listChanges(saved, now)
        keepChanges(now, changed)
        try {
          for (const path of changed) restoreEntry(path, saved.get(path))
        } catch (error) {
          throw new UserError(`the Terraform state cannot be reset for the next run: ${describeFileError(error)}`)
        }
      }
    },
  }
}

/**
 * Warns if the Terraform state has resources outside Vault, such as a database or a cloud resource. Restoring the state
 * file cannot undo changes to such resources.
 */
function warnOfOutsideResources(
  files: FileSnapshot,
  directories: readonly string[],
  say: ProtectionOptions['say'],
): void {
  for (const directory of directories) {
    const selection = files.get(join(directory, '.terraform', 'environment'))
    const workspace = typeof selection === 'object' ? selection.bytes.toString().trim() : 'default'
    const folder = workspace === 'default' ? directory : join(directory, 'terraform.tfstate.d', workspace)
    const path = join(folder, 'terraform.tfstate')
    const resources = listOutsideResources(files.get(path))
    if (resources.length === 0) continue
    say(
      `warning: ${showPath(path)} has ${count(resources.length, 'resource')} outside Vault, such as ${resources[0]}. Terraform can change such a resource for real, with values from the temporary cluster.`,
    )
  }
}

/**
 * Returns the original content of the files. If another running fourtwelve process has saved a file, its copy is used,
 * because that process's command may already have changed or removed the file.
 */
function readOriginals(paths: readonly string[], copies: SavedCopies): FileSnapshot {
  const wanted = new Set(paths)
  const readFromOtherRuns = (): (readonly [string, SavedFile])[] =>
    copies.listOtherRuns().flatMap(({ directory, phase, restored }) =>
      (phase === 'killed' ? [] : restored).flatMap((path) => {
        const copy = wanted.has(path) ? readCopy(directory, path) : null
        return copy === null ? [] : [[path, copy] as const]
      }),
    )
  // Another fourtwelve process can start or end while the snapshot is taken, so its copies are read both before and
  // after the snapshot.
  const earlier = readFromOtherRuns()
  const originals = new Map(takeSnapshot(paths))
  for (const [path, copy] of [...earlier, ...readFromOtherRuns()]) {
    const found = originals.get(path)
    originals.set(path, typeof found === 'object' ? { ...found, bytes: copy.bytes } : copy)
  }
  return originals
}

function readCopy(directory: string, path: string): SavedFile | null {
  return readSavedFile(locateCopy(join(directory, ORIGINALS), path))
}

function readSavedFile(path: string): SavedFile | null {
  const entry = takeSnapshot([path]).get(path)
  return typeof entry === 'object' ? entry : null
}

/**
 * Warns about files that an earlier fourtwelve process did not restore because it was killed. The files are not
 * restored here, because the user may have changed them on purpose since then. The saved copies are kept even if no
 * file has changed, because that process's command may still be running.
 */
function reportKilledRun({ directory, saved }: OtherRun, say: ProtectionOptions['say']): void {
  const changed = saved.filter((path) => {
    const copy = readCopy(directory, path)
    return copy !== null && readSavedFile(path)?.bytes.equals(copy.bytes) !== true
  })
  if (changed.length === 0) return
  say(
    `warning: an earlier run was killed before it restored ${nameFiles(changed)}, and this run will not do so. Copy what you need from ${ORIGINALS}/ in this directory, and then delete the directory:`,
    directory,
  )
}

function nameFiles(paths: readonly string[]): string {
  const names = paths.map((path) => showPath(path)).toSorted((a, b) => a.length - b.length)
  const rest = names.length - NAMED_FILES_MAX
  return joinWords([...names.slice(0, NAMED_FILES_MAX), ...(rest > 0 ? [count(rest, 'more file')] : [])])
}

const describeFileError = (error: unknown): string =>
  `${error instanceof Error && 'path' in error ? `${String(error.path)}: ` : ''}${systemError(error)}`
