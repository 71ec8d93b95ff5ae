/**
 * Tracks the processes and folders of a benchmark, and removes them at exit, also after an error, SIGINT or SIGTERM.
 */

import { SERVER_STARTED } from '@fourtwelve/protocol'
import { UserError } from '@fourtwelve/text'
import { spawn, type ChildProcessByStdio } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'

type Child = ChildProcessByStdio<null, Readable, null>

const REMOVAL_RETRIES_MAX = 5

const running = new Set<Child>()
const folders: string[] = []

let isWatchingExit = false

/** Loading this module must not change how a program ends, so the listeners are added at the first use. */
function cleanUpAtExit(): void {
  if (isWatchingExit) return
  isWatchingExit = true
  process.on('exit', () => {
    for (const child of running) child.kill('SIGKILL')
    // A process that has just been killed may still create a file, or hold one open.
    for (const folder of folders) rmSync(folder, { recursive: true, force: true, maxRetries: REMOVAL_RETRIES_MAX })
  })
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => process.exit(130))
}

export function newFolder(): string {
  cleanUpAtExit()
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-bench-'))
  folders.push(folder)
  return folder
}

/**
 * Returns a minimal environment, because variables such as NODE_EXTRA_CA_CERTS and VAULT_ADDR affect a server's start.
 */
export const cleanEnv = (): NodeJS.ProcessEnv => ({ PATH: process.env['PATH'], HOME: newFolder() })

export function startProcess(
  file: string,
  words: readonly string[],
  stderr: 'inherit' | 'ignore' = 'inherit',
  env: NodeJS.ProcessEnv = process.env,
  cwd?: string,
): Child {
  cleanUpAtExit()
  const child = spawn(file, words, { stdio: ['ignore', 'pipe', stderr], env, cwd })
  running.add(child)
  child.stdout.resume()
  return child.on('exit', () => running.delete(child))
}

/**
 * Returns a function that throws until a Vault or OpenBao process has opened its listeners. If the process has ended,
 * the function throws UserError, because waiting is then useless.
 */
export function watchStart(child: Child): () => void {
  let [tail, hasStarted] = ['', false]
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    hasStarted ||= (tail + text).includes(SERVER_STARTED)
    tail = (tail + text).slice(-SERVER_STARTED.length)
  })
  return () => {
    const command = child.spawnargs.join(' ')
    if (!running.has(child))
      throw new UserError(`this command has ended during its start: ${command}. Check that the program runs.`)
    if (!hasStarted) throw new Error(`this command has not opened its port: ${command}`)
  }
}

export async function firstLine(child: Child): Promise<string> {
  for await (const line of createInterface(child.stdout)) return line
  throw new Error(`this command ended before it was ready: ${child.spawnargs.join(' ')}`)
}

/** Stops a process and waits for its exit. The default is SIGINT, so that the process can write its profile. */
export async function stopProcess(child: Child, signal: NodeJS.Signals = 'SIGINT'): Promise<void> {
  if (!running.has(child)) return
  child.kill(signal)
  await once(child, 'exit')
}

export async function stopProcesses(signal?: NodeJS.Signals): Promise<void> {
  await Promise.all(Array.from(running, (child) => stopProcess(child, signal)))
}
