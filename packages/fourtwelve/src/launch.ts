/** Starts the CLI. Both a clone of the repository and the npm package use this entry point. */

/**
 * Runs the command in `argv` and returns its exit code. `compileCache` is the directory of Node's compile cache, which
 * is passed to worker threads in the variable `NODE_COMPILE_CACHE`.
 */
export async function launch(argv: readonly string[], compileCache?: string): Promise<number> {
  // Copy the environment before adding `NODE_COMPILE_CACHE`. The user's programs get this copy, because a compile cache
  // would make their code coverage imprecise.
  const env = { ...process.env }
  if (compileCache !== undefined) process.env['NODE_COMPILE_CACHE'] ??= compileCache
  // Node.js ignores SIGXFSZ, so that a write beyond `ulimit -f` is an error instead of a crash. Without this listener,
  // `write-file-atomic` would restore the signal's default action.
  process.on('SIGXFSZ', () => undefined)
  const isServing = argv[0] === 'serve' && !argv.includes('--help') && !argv.includes('-h')
  const endUnused = isServing ? await startFirstThread() : null
  try {
    const { main } = await import('./main.ts')
    const { nodeIo } = await import('./terminal/process-io.ts')
    return await main(argv, { ...nodeIo(), env })
  } finally {
    // Stop the thread that was started in advance if `serve` never used it, as happens with invalid options.
    await endUnused?.()
  }
}

/**
 * Starts the worker thread for the first node of `serve` in advance, so that it loads its code in parallel with the
 * main thread. Returns a function that stops the thread if it is still unused.
 */
async function startFirstThread(): Promise<() => Promise<void>> {
  const { endSpareThreads, prepareThreads } = await import('@fourtwelve/live/spare-threads')
  const { WORKER_ENTRY } = await import('@fourtwelve/test-cluster/worker-entry')
  prepareThreads(WORKER_ENTRY, 1)
  return endSpareThreads
}
