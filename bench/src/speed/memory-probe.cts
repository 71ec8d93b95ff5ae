/**
 * Node.js loads this file into every thread of a measured cluster, so it also works for an earlier release. At SIGUSR2,
 * each thread collects its garbage, and writes the bytes that it still uses to a file of its own.
 */

const { rmSync, writeFileSync } = process.getBuiltinModule('node:fs')
const { Session } = process.getBuiltinModule('node:inspector/promises')
const { getHeapStatistics } = process.getBuiltinModule('node:v8')
const { BroadcastChannel: ThreadChannel, isMainThread, threadId } = process.getBuiltinModule('node:worker_threads')

const file = `${process.env['FOURTWELVE_MEMORY_PROBE']}/${process.pid}-${threadId}`

/** Unlike `gc()`, the inspector needs no flag of V8, and it collects until nothing more is freed. */
async function reportUsedBytes(): Promise<void> {
  const session = new Session()
  session.connect()
  await session.post('HeapProfiler.collectGarbage')
  const { used_heap_size: objects, external_memory: buffers } = getHeapStatistics()
  writeFileSync(file, String(objects + buffers))
  setImmediate(() => session.disconnect())
}

writeFileSync(file, '')
process.on('exit', () => rmSync(file, { force: true }))

const channel = new ThreadChannel('fourtwelve-memory-probe')
channel.onmessage = () => void reportUsedBytes()
channel.unref()
if (isMainThread)
  process.on('SIGUSR2', () => {
    channel.postMessage('collect')
    void reportUsedBytes()
  })
