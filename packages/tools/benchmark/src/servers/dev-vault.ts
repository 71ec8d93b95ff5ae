/** `vault server -dev`, which keeps its data in memory: what people start today when a test needs a Vault. */

import { UserError } from '@fourtwelve/text'
import { setTimeout as sleep } from 'node:timers/promises'
import { sendOne, type Server } from '../measuring/load.ts'
import { cleanEnv, startProcess, stopProcess, watchStart } from './processes.ts'
import { freePort, hasOpenBao, VAULT, versionOf } from './raft-cluster.ts'
import { LOOKUP } from '../measuring/requests.ts'

const START_MS_MAX = 60_000
const POLL_MS = 5

export const NO_VAULT = 'To compare with Vault, put `vault` in PATH.'
export const hasVault = (): boolean => versionOf(VAULT) !== null

/** Returns a sentence for each of Vault and OpenBao that is not installed. */
export const listMissingRivals = (): readonly string[] => [
  ...(hasVault() ? [] : [NO_VAULT]),
  ...(hasOpenBao() ? [] : ['To compare with OpenBao, put `bao` in PATH.']),
]

interface DevVault extends Server {
  /** The time from the start until the server accepted the root token. */
  readonly startMs: number
  readonly stop: () => Promise<void>
}

export async function startDevVault(): Promise<DevVault> {
  const host = `127.0.0.1:${await freePort()}`
  const env = cleanEnv()
  const flags = ['-dev', `-dev-listen-address=${host}`, '-dev-root-token-id=root', '-log-level=error']
  const began = performance.now()
  const child = startProcess(VAULT, ['server', ...flags], 'ignore', env)
  const requireStart = watchStart(child)
  const server = { pid: child.pid ?? null, address: `http://${host}`, token: 'root' }
  for (;;) {
    try {
      requireStart()
      await sendOne(server, LOOKUP)
      return { ...server, startMs: performance.now() - began, stop: () => stopProcess(child, 'SIGKILL') }
    } catch (error) {
      if (error instanceof UserError || performance.now() - began > START_MS_MAX) throw error
      await sleep(POLL_MS)
    }
  }
}
