/**
 * Runs one real `vault` or `bao` server on the loopback address, with a storage directory of its own.
 *
 * Invariant: when `stop` has resolved, or this process has exited, the server has ended.
 */

import { CERTIFICATE_HEADER } from '@fourtwelve/http'
import { UserError } from '@fourtwelve/text'
import { SERVER_STARTED, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { freePorts, type TlsFiles } from '@fourtwelve/test-cluster/preflight'
import { spawn } from 'node:child_process'
import { cpSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fieldOf, parseBody } from '../gateway/exchanges.ts'
import { sendSignal } from '../process-tree.ts'
import { killIfOrphaned } from '../watchdog.ts'
import { ServerApi } from './server-api.ts'
import type { ServerProgram } from './server-program.ts'

export interface ServerProcess {
  readonly api: ServerApi
  /** Repeats `probe` until it returns true. Throws UserError if the server exits first, or if the wait times out. */
  waitFor(probe: () => Promise<boolean>): Promise<void>
  /**
   * Returns a value that changes whenever the server writes to its storage. It is used to detect writes, because the
   * HTTP method is not reliable: some GETs write, and many POSTs do not.
   */
  readStorageVersion(): Promise<JsonValue>
  copyStorage(to: string): void
  stop(): Promise<void>
}

export interface ServerSetup {
  readonly program: ServerProgram
  /** The server's `api_addr`: the address that it advertises, for example as the issuer of identity tokens. */
  readonly apiAddress: string
  /**
   * The server's certificate and key, or null for plain HTTP. Vault accepts a certificate login only over TLS, even if
   * the client's certificate is passed in a header.
   */
  readonly tls: TlsFiles | null
  /** Whether engines that change outside systems, such as `database`, may be enabled (`--allow-outside-systems`). */
  readonly allowsOutsideSystems: boolean
}

const HOST = '127.0.0.1'
/** How long to wait for a server to become ready. This is far more than a server needs, even on a busy machine. */
const START_MS_MAX = 60_000
/** The number of attempts to start a server. A start can fail because another process takes the chosen port first. */
const START_ATTEMPTS_MAX = 3
/** The wait for the cleanup has this limit, because a slow server may have finished it before the wait begins. */
const LEADER_CLEANUP_MS_MAX = 1_000
const POLL_INTERVAL_MS = 10
/** The number of characters at the end of the server's log that an error message includes. */
const LOG_LENGTH_MAX = 600
const HAS_SIGNALS = process.platform !== 'win32'

/**
 * Starts a server, and resolves when it is listening but still sealed. With `isRecovery`, the server starts in recovery
 * mode, in which it runs no engines and expires no leases.
 */
export async function startServer(setup: ServerSetup, storage: string, isRecovery = false): Promise<ServerProcess> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await startOnFreePorts(setup, storage, isRecovery)
    } catch (error) {
      if (attempt === START_ATTEMPTS_MAX || !String(error).includes('address already in use')) throw error
    }
  }
}

async function startOnFreePorts(setup: ServerSetup, storage: string, isRecovery: boolean): Promise<ServerProcess> {
  const { program, tls } = setup
  const { path, env, isCommunity } = program
  const wanted = ['the real server', 'its cluster'].map((name) => ({ for: name, host: HOST, port: 0 }))
  const [port = 0, clusterPort = 0] = await freePorts(wanted)
  mkdirSync(storage, { recursive: true })
  writeFileSync(`${storage}.json`, JSON.stringify(describeServer(setup, storage, port, clusterPort)))
  if (tls !== null) writeFileSync(`${storage}.pem`, `${tls.cert}\n${tls.key}`, { mode: 0o600 })
  // The server gets its own process group, so that it survives Ctrl+C and can still revoke its leases.
  const child = spawn(path, ['server', `-config=${storage}.json`, ...(isRecovery ? ['-recovery'] : [])], {
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: HAS_SIGNALS,
  })
  let [log, hasStarted] = ['', false]
  // The server logs to standard error, but it reports a failed start, such as a taken port, on standard output.
  for (const output of [child.stdout, child.stderr])
    output.setEncoding('utf8').on('data', (text: string) => {
      hasStarted ||= (log + text).includes(SERVER_STARTED)
      log = (log + text).slice(-LOG_LENGTH_MAX)
    })
  let hasEnded = false
  const ended = new Promise((resolve) => child.once('close', resolve).once('error', resolve)).then(
    () => (hasEnded = true),
  )
  // Signal the whole process group, because the program may be a version manager's script that starts the real server.
  const signal = (name: NodeJS.Signals): void => {
    if (child.pid !== undefined && !hasEnded) sendSignal(HAS_SIGNALS ? -child.pid : child.pid, name)
  }
  const kill = (): void => signal('SIGKILL')
  process.prependOnceListener('exit', kill)
  void ended.then(killIfOrphaned(child.pid))
  const api = new ServerApi(`${tls === null ? 'http' : 'https'}://${HOST}:${port}`, tls?.cert)
  const server: ServerProcess = {
    api,
    async waitFor(probe) {
      for (
        const end = performance.now() + START_MS_MAX;
        !(await probe().catch(() => false));
        await sleep(POLL_INTERVAL_MS)
      ) {
        if (!hasEnded && performance.now() < end) continue
        const what = hasEnded ? 'has ended' : `is not ready after ${START_MS_MAX / 1000} s`
        throw new UserError(`--real-server ${path} ${what}. Its last lines:\n${log.trim()}`)
      }
    },
    readStorageVersion: async () =>
      isCommunity
        ? describeFiles(storage)
        : fieldOf(parseBody((await api.call('GET', 'sys/leader', null)).body), 'raft_committed_index'),
    copyStorage(to) {
      // Pause the server during the copy. The copy then looks like the storage after a crash, which a server can
      // recover from.
      if (HAS_SIGNALS) signal('SIGSTOP')
      try {
        cpSync(storage, to, { recursive: true })
      } finally {
        if (HAS_SIGNALS) signal('SIGCONT')
      }
    },
    async stop() {
      kill()
      await Promise.all([ended, api.close()])
      process.off('exit', kill)
    },
  }
  return orStop(server, () =>
    server.waitFor(async () => hasStarted && api.ask('GET', 'sys/seal-status').then(() => true)),
  )
}

export async function orStop(server: ServerProcess, prepare: () => Promise<unknown>): Promise<ServerProcess> {
  try {
    await prepare()
    return server
  } catch (error) {
    await server.stop()
    throw error
  }
}

export async function unseal(server: ServerProcess, key: string): Promise<void> {
  await server.api.ask('PUT', 'sys/unseal', null, { key })
  await server.waitFor(async () => fieldOf(await server.api.ask('GET', 'sys/health'), 'standby') === false)
}

/**
 * Waits until a restarted server on Raft has deleted the record of its former leader. It does so in the background, 200
 * or 400 ms after it has become active, and a read at that moment would be taken for a write.
 */
export async function waitForLeaderCleanup(server: ServerProcess): Promise<void> {
  const [before, end] = [await server.readStorageVersion(), performance.now() + LEADER_CLEANUP_MS_MAX]
  await server.waitFor(async () => performance.now() > end || (await server.readStorageVersion()) !== before)
}

function describeServer(
  { program, apiAddress, tls }: ServerSetup,
  path: string,
  port: number,
  clusterPort: number,
): JsonObject {
  const tcp = {
    address: `${HOST}:${port}`,
    cluster_address: `${HOST}:${clusterPort}`,
    ...(tls === null ? { tls_disable: true } : { tls_cert_file: `${path}.pem`, tls_key_file: `${path}.pem` }),
    x_forwarded_for_authorized_addrs: HOST,
    x_forwarded_for_client_cert_header: CERTIFICATE_HEADER,
    x_forwarded_for_client_cert_header_decoders: program.dialect === 'vault' ? 'BASE64' : [],
  }
  return {
    storage: program.isCommunity ? { file: { path } } : { raft: { path, node_id: 'n0', performance_multiplier: '1' } },
    listener: { tcp },
    api_addr: apiAddress,
    cluster_addr: `https://${HOST}:${clusterPort}`,
    log_level: 'warn',
    ...(program.dialect === 'vault' ? { disable_mlock: true } : {}),
  }
}

/**
 * The storage directory in which Vault counts clients and requests. It is ignored when detecting writes, because Vault
 * updates it in the background.
 */
const COUNTERS = join('sys', 'counters')

const describeFiles = (storage: string): string =>
  readdirSync(storage, { recursive: true, encoding: 'utf8' })
    .filter((name) => !name.startsWith(COUNTERS))
    .map((name) => {
      const file = statSync(join(storage, name), { throwIfNoEntry: false })
      return file?.isFile() === true ? `${name} ${file.ino} ${file.size} ${file.mtimeMs}\n` : ''
    })
    .join('')
