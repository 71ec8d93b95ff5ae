/** The entry point has a file of its own, so that tests can replace it without loading the fuzzer. */
export const FUZZ_ENTRY: URL = new URL('./fuzz-worker.js', import.meta.url)
