/** The entry point has a file of its own, so that tests can replace it without loading the simulation. */
export const WORKLOAD_ENTRY: URL = new URL('./workload-worker.js', import.meta.url)
