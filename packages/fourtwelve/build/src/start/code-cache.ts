/**
 * Loads a CommonJS bundle with the code that V8 has compiled for it in an earlier run. Node's own compile cache needs
 * Node 22, and has only what was compiled while the file was loaded.
 *
 * Invariants:
 * - The cache is next to its bundle, so only those who can change the bundle can change the cache.
 * - Without a cache that fits, or the permission to write one, the bundle just takes longer to load.
 */

import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname } from 'node:path'
import { Script } from 'node:vm'
import { threadId } from 'node:worker_threads'
import { crc32 } from 'node:zlib'

export interface CachedBundle<Exports> {
  readonly exports: Exports
  /** Writes the cache if there is none: after a while, or at a successful exit. Then it has the code of a whole start. */
  keep(this: void): void
}

const CHECKSUM_BYTES = 4
const KEEP_AFTER_MS = 2_000

export function loadBundle<Exports>(file: string): CachedBundle<Exports> {
  const source = readFileSync(file)
  const cacheFile = `${file}.${process.version}-${process.arch}.cache`
  // V8 compares only the length of the source, and crashes on a damaged cache.
  const computeChecksum = (code: Uint8Array): number => crc32(code, crc32(source))
  const cachedData = readCache(cacheFile, computeChecksum)
  const wrapped = `(function (exports, require, module, __filename, __dirname) {${source.toString()}\n})`
  const script = new Script(wrapped, { filename: file, cachedData })
  const module = { exports: {} }
  const run = script.runInThisContext() as (...parameters: readonly unknown[]) => void
  run(module.exports, createRequire(file), module, file, dirname(file))

  let isCached = cachedData !== undefined && script.cachedDataRejected !== true
  const write = (): void => {
    if (isCached) return
    isCached = true
    writeCache(cacheFile, script, computeChecksum)
  }
  return {
    exports: module.exports as Exports,
    keep() {
      setTimeout(write, KEEP_AFTER_MS).unref()
      process.on('exit', (code) => code === 0 && write())
    },
  }
}

type ComputeChecksum = (code: Uint8Array) => number

function readCache(file: string, computeChecksum: ComputeChecksum): Buffer | undefined {
  try {
    const stored = readFileSync(file)
    const code = stored.subarray(CHECKSUM_BYTES)
    return stored.readUInt32BE() === computeChecksum(code) ? code : undefined
  } catch {
    return undefined
  }
}

/** Under another name first, because other threads and processes may read or write it at the same time. */
function writeCache(file: string, script: Script, computeChecksum: ComputeChecksum): void {
  const unfinished = `${file}.${process.pid}-${threadId}`
  try {
    // Before the code is collected, so that a read-only installation does not pay for that at each start.
    writeFileSync(unfinished, '', { flag: 'wx', mode: 0o644 })
  } catch {
    return
  }
  try {
    const code = script.createCachedData()
    const checksum = Buffer.alloc(CHECKSUM_BYTES)
    checksum.writeUInt32BE(computeChecksum(code))
    writeFileSync(unfinished, Buffer.concat([checksum, code]))
    renameSync(unfinished, file)
  } catch {
    rmSync(unfinished, { force: true })
  }
}
