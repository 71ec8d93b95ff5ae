/**
 * Loads the CommonJS files of the package with the code that V8 has compiled for them in an earlier run. Node's own
 * compile cache needs Node 22, and has only what was compiled while a file was loaded.
 *
 * Invariants:
 * - The cache is in the folder of its files, so only those who can change the files can change the cache.
 * - Without a cache that fits, or the permission to write one, a file just takes longer to load.
 * - A file runs once in a thread, whether this module loads it or Node does.
 */

import { accessSync, constants, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire, Module } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { Script } from 'node:vm'
import { crc32 } from 'node:zlib'

const CHECKSUM_BYTES = 4
/** V8 begins its cached code with hashes of its version and its flags. */
const HEADER_BYTES = 16
const KEEP_AFTER_MS = 2_000

const requireFromNode = createRequire(import.meta.url)

/** The functions that write a cache, one for each file that was loaded without a valid one. */
const pendingWrites: (() => void)[] = []
export const writePending = (): void => pendingWrites.splice(0).forEach((write) => write())

/**
 * Writes the missing caches after a delay or at a successful exit, so that they contain the code of the whole startup.
 */
export function keepCode(): void {
  setTimeout(writePending, KEEP_AFTER_MS).unref()
  process.on('exit', (code) => code === 0 && writePending())
}

/**
 * Loads a file, and the sibling files that it requires. Each `purpose` has its own cache, because it calls different
 * functions. With null, no cache is used.
 */
export function loadFile<Exports>(file: string, purpose: string | null, edit?: (text: string) => string): Exports {
  const loaded = requireFromNode.cache[file]
  if (loaded !== undefined) return loaded.exports as Exports
  const source = readFileSync(file)
  const text = edit?.(source.toString()) ?? source.toString()
  const wrapped = `(function (exports, require, module, __filename, __dirname) {'use strict';${text}\n})`
  const script = purpose === null ? new Script(wrapped, { filename: file }) : compile(file, purpose, source, wrapped)
  const load = (id: string): unknown =>
    id.startsWith('./') ? loadFile(join(dirname(file), id), purpose) : watchFlags(id, requireFromNode(id))
  const module = (requireFromNode.cache[file] = Object.assign(new Module(file), { filename: file, loaded: true }))
  const run = script.runInThisContext() as (...parameters: readonly unknown[]) => void
  run(module.exports, Object.assign(load, { resolve: requireFromNode.resolve }), module, file, dirname(file))
  return module.exports as Exports
}

/**
 * Names the version and the current flags of V8, which accepts a cache only if both match. Test runners and `bench`
 * start nodes with other flags than `serve` does, and would otherwise replace each other's cache at every start.
 */
function nameEngine(): string {
  const header = new Script('').createCachedData().subarray(0, HEADER_BYTES)
  return `${process.version}-${process.arch}-${crc32(header).toString(16)}`
}

function compile(file: string, purpose: string, source: Uint8Array, wrapped: string): Script {
  const cacheFile = join(dirname(file), 'code-cache', nameEngine(), purpose, basename(file))
  // A checksum is needed because V8 compares only the length of the source, and crashes on a damaged cache.
  const computeChecksum = (code: Uint8Array): number => crc32(code, crc32(source))
  const cachedData = readCache(cacheFile, computeChecksum)
  const script = new Script(wrapped, { filename: file, cachedData })
  if (cachedData === undefined || script.cachedDataRejected === true)
    pendingWrites.push(() => writeCache(cacheFile, script, computeChecksum))
  return script
}

/**
 * Writes the pending caches before V8's flags change, as they do in `compare`. V8 accepts a cache only under the flags
 * with which it was written.
 */
function watchFlags(id: string, exports: unknown): unknown {
  if (id !== 'node:v8') return exports
  const v8 = exports as typeof import('node:v8')
  return {
    ...v8,
    setFlagsFromString(flags: string) {
      writePending()
      v8.setFlagsFromString(flags)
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

/**
 * A reader at the same time sees a wrong checksum, and does without the cache. `write-file-atomic` would swallow a
 * signal that arrives meanwhile.
 */
function writeCache(file: string, script: Script, computeChecksum: ComputeChecksum): void {
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o755 })
    // The permission is checked first, so that a read-only installation does not serialize the code at each start.
    accessSync(dirname(file), constants.W_OK)
    const code = script.createCachedData()
    const checksum = Buffer.alloc(CHECKSUM_BYTES)
    checksum.writeUInt32BE(computeChecksum(code))
    writeFileSync(file, Buffer.concat([checksum, code]), { mode: 0o644 })
  } catch {
    // Without a cache, the next start only takes longer.
  }
}
