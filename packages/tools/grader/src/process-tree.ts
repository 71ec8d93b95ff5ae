/**
 * Finds and ends the processes that a command has started. These are its descendants. On Linux, they also include its
 * process group, every process that inherited its marker (a unique environment variable), and their descendants. A
 * daemon keeps the marker after its parent has exited, and a command under `env -i` keeps its parent and its group.
 */

import { tryOr } from '@fourtwelve/text'
import { spawnSync, type ChildProcess } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { existsSync, openSync, readdirSync, readFileSync, readlinkSync, unlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export interface ProcessTree {
  /**
   * Sends the signal to the command, or to its process group if it has its own. Windows has no signals, so there the
   * command and all its descendants are killed.
   */
  signalCommand(name: NodeJS.Signals): void
  /** Sends the signal to the command, and to those of its processes that can be found. */
  signal(name: NodeJS.Signals): void
  /** Returns whether a process that the command has started is known to be running. */
  hasSurvivors(): boolean
  /** Returns the ID of each running process of the command. The list is empty except on Linux. */
  listPids(): readonly number[]
}

/**
 * Returns a unique name for an environment variable that marks the processes of one run. The name is unique, rather
 * than the value, so that a nested run does not overwrite the marker of the outer run.
 */
export const createMarker = (): string => `FOURTWELVE_TRIAL_${randomUUID().replaceAll('-', '')}`

/** A command inherits its marker file as this descriptor, which is above those that shell scripts use. */
export const MARKER_DESCRIPTOR = 19

/**
 * Opens a deleted file that is named after the marker, on Linux only. A daemon that changes its title overwrites its
 * environment, but usually keeps an inherited descriptor.
 */
export function openMarkerFile(marker: string): number | null {
  if (process.platform !== 'linux') return null
  return tryOr(null, () => {
    const descriptor = openSync(join(tmpdir(), marker), 'wx', 0o600)
    unlinkSync(join(tmpdir(), marker))
    return descriptor
  })
}

/**
 * Tracks the processes that `child` starts. `child` must have been started with the environment variable named
 * `marker`. `leadsGroup` says whether it was started in a process group of its own.
 */
export function trackProcessTree(child: ChildProcess, marker: string, leadsGroup: boolean): ProcessTree {
  const { pid } = child
  // Descendants are remembered, because they cannot be found again after their parent has ended.
  const descendants = new Set<number>()
  const isRunning = (): boolean => child.exitCode === null && child.signalCode === null
  function listPids(): readonly number[] {
    if (process.platform !== 'linux' || pid === undefined) return []
    const marked = new Set(listMarked(marker))
    // A second scan is skipped if nothing is left, because a check of `--always` ends before each response.
    if (marked.size === 0 && !(leadsGroup ? sendSignal(-pid, 0) : isRunning())) return []
    const isRoot = (each: Relatives): boolean =>
      marked.has(each.pid) || (leadsGroup ? each.group === pid : each.pid === pid && isRunning())
    return listFamilies(isRoot)
  }
  function signalCommand(name: NodeJS.Signals): void {
    if (pid === undefined) return
    if (process.platform === 'win32') {
      // Use `taskkill`, because `child.kill` would end only the cmd.exe that runs a script such as `npm.cmd`.
      if (isRunning()) spawnSync('taskkill', ['/pid', String(pid), '/t', '/f'])
      return
    }
    if (isRunning())
      for (const each of listFamilies((root) => root.pid === pid)) if (each !== pid) descendants.add(each)
    if (leadsGroup || isRunning()) sendSignal(leadsGroup ? -pid : pid, name)
  }
  return {
    signalCommand,
    signal(name) {
      signalCommand(name)
      for (const each of new Set([...descendants, ...listPids()])) sendSignal(each, name)
    },
    hasSurvivors: () =>
      process.platform === 'linux' ? listPids().length > 0 : [...descendants].some((each) => sendSignal(each, 0)),
    listPids,
  }
}

/** Sends a signal to a process. Returns false if that fails, usually because the process has already ended. */
export const sendSignal = (pid: number, signal: NodeJS.Signals | 0): boolean =>
  tryOr(false, () => process.kill(pid, signal))

/**
 * Lists the processes that `isRoot` accepts, and all their descendants. This also finds those that have left their
 * process group, as the children of `timeout` and `setsid` do.
 */
function listFamilies(isRoot: (each: Relatives) => boolean): readonly number[] {
  const all = listRelatives()
  const found = new Set(all.filter(isRoot).map(({ pid }) => pid))
  for (const each of found) for (const { pid, parent } of all) if (parent === each) found.add(pid)
  return [...found].toSorted((a, b) => a - b)
}

/**
 * Lists the processes that have the variable or the file `marker`, on Linux only. This finds daemons, which are neither
 * in the command's process group nor among its descendants.
 */
function listMarked(marker: string): readonly number[] {
  // Most processes lack the descriptor, and `existsSync` says so without the cost of an exception.
  const hasFile = (path: string): boolean => existsSync(path) && tryOr('', () => readlinkSync(path)).includes(marker)
  return readProcesses('environ').flatMap(([pid, text]) =>
    `\0${text}`.includes(`\0${marker}=`) || hasFile(`/proc/${pid}/fd/${MARKER_DESCRIPTOR}`) ? [pid] : [],
  )
}

interface Relatives {
  readonly pid: number
  readonly parent: number
  /** The process group is known only on Linux. */
  readonly group?: number
}

/**
 * Lists every running process. It reads `/proc` on Linux, because small containers have no `ps`, and runs `ps`
 * elsewhere, because macOS has no `/proc`.
 */
function listRelatives(): readonly Relatives[] {
  if (process.platform !== 'linux') {
    const { stdout, status } = spawnSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid='], { encoding: 'utf8' })
    return status === 0
      ? Array.from(stdout.matchAll(/(\d+) +(\d+)/g), ([, pid, of]) => ({ pid: Number(pid), parent: Number(of) }))
      : []
  }
  // `stat` reads `pid (name) state parent group ...`. The name may contain any character, so parse from the last `)`.
  return readProcesses('stat').flatMap(([pid, stat]) => {
    const [, state, parent, group] = stat.slice(stat.lastIndexOf(')')).split(' ', 4)
    return state === 'Z' ? [] : [{ pid, parent: Number(parent), group: Number(group) }]
  })
}

/**
 * Reads `/proc/PID/<file>` for every process. Skips a process whose file cannot be read, because the process has ended
 * or belongs to another user.
 */
function readProcesses(file: 'stat' | 'environ'): readonly (readonly [pid: number, text: string])[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => readProcess(Number(name), file).map((text) => [Number(name), text] as const))
}

type ProcessFile = 'stat' | 'environ' | 'cmdline' | 'schedstat' | `task/${number}/children`

/** Returns the text of `/proc/PID/<file>` as a list of one, or an empty list if the file cannot be read. */
export const readProcess = (pid: number, file: ProcessFile): readonly string[] =>
  tryOr([], () => [readFileSync(`/proc/${pid}/${file}`, 'latin1')])
