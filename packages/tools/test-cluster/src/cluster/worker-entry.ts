/**
 * Names the entry points of threads in a file of its own, so that threads can start before other modules are loaded.
 */

export const WORKER_ENTRY: URL = new URL('./node-worker.js', import.meta.url)
export const BALANCER_ENTRY: URL = new URL('./balancer-worker.js', import.meta.url)
