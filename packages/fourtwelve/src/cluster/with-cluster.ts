/**
 * Runs a cluster as long as a function needs it.
 * Invariant: everything that was started is stopped, also after an error.
 */

import { DataDirError, type LagNote } from '@fourtwelve/live'
import { endSpareThreads } from '@fourtwelve/live/spare-threads'
import type { HistoryRecord } from '@fourtwelve/protocol'
import { GivenError } from '@fourtwelve/scenario/simulated'
import { removeOnExit } from '@fourtwelve/files'
import { serveCluster, type RunningCluster } from '@fourtwelve/test-cluster'
import { lockDataDir, chooseTls } from '@fourtwelve/test-cluster/preflight'
import { systemError, UserError } from '@fourtwelve/text'
import { writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Io } from '../terminal/io.ts'
import { storageOf } from './options.ts'
import type { ServePlan } from './plan.ts'
import { toReady, writeReadyFile, type Ready } from './ready-file.ts'

export interface ClusterUse<Result> {
  readonly onReset: (running: RunningCluster) => void
  readonly watchRecords?: (records: readonly HistoryRecord[]) => void
  readonly onLagNote?: (note: LagNote) => void
  readonly tokenLog?: string
  readonly advertised?: RunningCluster['addresses']
  /**
   * The cluster runs until this function's promise settles. `caFile` has the CA certificate, or is null without TLS.
   */
  readonly use: (running: RunningCluster, caFile: string | null) => Promise<Result>
}

export async function withCluster<Result>(
  { flags, served, listening, ownTls, defaultRootToken }: ServePlan,
  io: Io,
  { onReset, watchRecords, onLagNote, tokenLog, advertised, use }: ClusterUse<Result>,
): Promise<Result> {
  const { host, dataDir } = flags
  const undo: (() => void | Promise<void>)[] = []
  // A reset that ends during the stop must not write the ready file again.
  let isEnding = false
  try {
    if (dataDir !== undefined) undo.push(lockDataDir(dataDir))
    const tls = ownTls ?? (await chooseTls(flags, host, io.readText))
    const caFile = tls === null ? null : (flags.tlsCert ?? writeCertificate(tls.cert, undo))
    const updateReadyFile = (running: RunningCluster, changes: Partial<Ready> = {}): void => {
      if (flags.readyFile !== undefined && !isEnding)
        writeReadyFile(flags.readyFile, { ...toReady(running, caFile), ...changes })
    }
    const running = await serveCluster({
      ...listening,
      served,
      tls,
      rootToken: flags.rootToken ?? null,
      defaultRootToken,
      hasKvV1: flags.kvV1,
      storage: storageOf(flags),
      data: dataDir ?? null,
      allowsRemoteKeys: flags.allowRemoteKeys,
      hasDebugHeaders: flags.debugHeaders,
      keepsHistory: flags.history,
      watchRecords,
      onLagNote,
      tokenLog,
      advertised,
      onNodeExit: (node, why) =>
        io.stderr.write(
          `fourtwelve: ${node} stopped unexpectedly: ${why}. To restart it: fourtwelve ctl restart ${node}\n`,
        ),
      onWarning: (warning) => io.stderr.write(`fourtwelve: ${warning}\n`),
      onReset: (after) => {
        updateReadyFile(after)
        onReset(after)
      },
      onAdoption: (after) => {
        updateReadyFile(after, { root_token: null, unseal_key: null })
        io.stderr.write(
          'fourtwelve: the snapshot has sealed every node: use the unseal keys and tokens of its cluster\n',
        )
      },
    })
    undo.push(() => running.stop())
    updateReadyFile(running)
    if (flags.readyFile !== undefined) undo.push(removeOnExit(flags.readyFile))
    return await use(running, caFile)
  } catch (error) {
    if (error instanceof DataDirError || error instanceof GivenError)
      throw new UserError(error.message, { cause: error })
    throw error
  } finally {
    isEnding = true
    await endSpareThreads()
    for (const step of undo.toReversed()) await step()
  }
}

/** Writes only the certificate, which is public. Its key stays in memory. */
export function writeCertificate(cert: string, undo: (() => void)[]): string {
  const file = join(tmpdir(), `fourtwelve-ca-${process.pid}.pem`)
  undo.push(removeOnExit(file))
  try {
    writeFileSync(file, cert, { mode: 0o600 })
  } catch (error) {
    throw new UserError(`${file} cannot be written: ${systemError(error)}`)
  }
  return file
}
