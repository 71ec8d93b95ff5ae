/** The entry point of node threads. It has its own file, so that threads can start before other modules are loaded. */

export const WORKER_ENTRY: URL = new URL('./node-worker.js', import.meta.url)
