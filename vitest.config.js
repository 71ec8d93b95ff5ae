import { availableParallelism } from 'node:os'
import { defineConfig } from 'vitest/config'
import { listFilesLeft, PassRecorder } from './test/kit/long/resume.ts'
import { listAffectedTests } from './test/kit/setup/dependencies.ts'
import { selectFiles, TEST_FILES } from './test/kit/setup/kinds.ts'
import { listSearchFiles } from './test/kit/search/search-files.ts'

// CI reads the results from a file; a person reads them on the screen.
const resultsFile = process.env.FOURTWELVE_TEST_RESULTS
const MEASURING = resultsFile !== undefined && process.platform === 'linux' ? ['test/kit/setup/cpu-time.ts'] : []

/** A machine of CI may be ten times slower than usual, and the long tests and searches do far more work. */
const isPatient = ['CI', 'FOURTWELVE_LONG', 'FOURTWELVE_SEED'].some((name) => name in process.env)
/** A timeout only ends a test that hangs. It grows with the number of random runs. */
const chooseTimeoutMs = (project) =>
  (isPatient || !/^(?:quick|heavy)/.test(project) ? 1_200_000 : 60_000) * Math.max(1, process.env.FOURTWELVE_RUNS ?? 1)
/** A wait gives up shortly before its test would, so that the report shows the last error of the wait. */
const chooseWaitTimeoutMs = (project) => Math.round(0.9 * chooseTimeoutMs(project))

/** Most slow tests wait for processes, so more of them run at once than there are cores. */
const WAITING_WORKERS = availableParallelism() + 1
/** Built packages are plain JavaScript, which Node.js loads several times as fast as vitest. */
const BUILT = [/\/packages\/(?:[^/]+\/){1,2}dist\//]
/** Vitest can replace a module only for the packages that it loads itself. Node.js loads the other built packages. */
const builtExcept = (...names) => [new RegExp(`/packages/(?!(?:${names.join('|')})/)(?:[^/]+/){1,2}dist/`)]
/** Simulations create much garbage. With a larger young generation, V8 spends less time collecting it. */
const NODE_FLAGS = ['--max-semi-space-size=64']

/** With this flag, V8 optimizes only functions that have run for longer. Only Node.js 20 has it. */
const OPTIMIZE_LATER = process.versions.node.startsWith('20.') ? ['--interrupt-budget=500000'] : []
/**
 * V8's background threads would take a quarter of the CPU time of `npm test`. Most quick tests end before optimized
 * code repays its compilation, and they leave no core idle for a parallel garbage collector.
 */
const OPTIONS_OF_NPM_TEST = {
  execArgv: [...NODE_FLAGS, ...OPTIMIZE_LATER, '--no-turbo-inlining', '--single-threaded-gc'],
}
/** Only `npm test` leaves runs of properties to CI: see `test/kit/random-runs.ts`. */
const OPTIONS_OF_OTHER_TESTS = { execArgv: NODE_FLAGS, env: { FOURTWELVE_ALL_RUNS: '1' } }

/** The script `test:long` sets this variable. */
const IS_RESUMING = process.env.FOURTWELVE_RESUME === '1'
/** `test:long` and `search` each need only some of the files. */
const FILES = IS_RESUMING
  ? listFilesLeft()
  : process.env.FOURTWELVE_SEARCH_FILES === '1'
    ? listSearchFiles()
    : TEST_FILES

const SHARED_PROCESS = { isolate: false, setup: ['test/kit/setup/shared-process.ts'] }
const WAITING = { maxWorkers: WAITING_WORKERS, groupOrder: 2 }
/** In `test:long`, the busy files share the workers of the waiting ones, so that no core stays idle. */
const BUSY = IS_RESUMING ? WAITING : { maxWorkers: availableParallelism(), groupOrder: 1 }

const project = (name, { isolate = true, external = BUILT, setup = [], maxWorkers, groupOrder = 0 } = {}) => ({
  test: {
    name,
    include: selectFiles(name, FILES),
    isolate,
    ...(name.startsWith('quick') ? OPTIONS_OF_NPM_TEST : OPTIONS_OF_OTHER_TESTS),
    maxWorkers,
    sequence: { groupOrder },
    // Tests that are marked as concurrent start processes that mostly wait.
    maxConcurrency: 3,
    testTimeout: chooseTimeoutMs(name),
    hookTimeout: chooseTimeoutMs(name),
    expect: { poll: { timeout: chooseWaitTimeoutMs(name) } },
    provide: { testTimeoutMs: chooseTimeoutMs(name), waitTimeoutMs: chooseWaitTimeoutMs(name) },
    setupFiles: [...MEASURING, ...setup, 'test/kit/setup/property-report.ts', 'test/kit/setup/thread-entries.ts'],
    server: { deps: { external } },
  },
})

export default defineConfig({
  test: {
    globalSetup: ['test/kit/setup/global-setup.ts'],
    // Tests import built files, so vitest cannot tell by itself which of them depend on a source.
    watchTriggerPatterns: [{ pattern: /\/(packages\/.*|bench)\/src\//, testsToRun: listAffectedTests }],
    reporters: [
      'default',
      ...(resultsFile === undefined ? [] : [['json', { outputFile: resultsFile }]]),
      ...(IS_RESUMING ? [new PassRecorder()] : []),
    ],
    coverage: {
      provider: 'custom',
      customProviderModule: 'test/kit/setup/coverage-provider.ts',
      include: ['packages/**/src/**/*.{ts,tsx}'],
      reporter: ['text-summary', 'html', 'json'],
      reportOnFailure: true,
    },
    projects: [
      // The quick tests share one module cache, which saves half a second of CPU time for each file.
      project('quick', { isolate: false }),
      project('quick-isolated', { external: builtExcept('fourtwelve', 'runtimes/live', 'runtimes/simulation') }),
      project('heavy', { isolate: false }),
      project('busy', { ...BUSY, ...SHARED_PROCESS }),
      project('busy-isolated', {
        ...BUSY,
        external: builtExcept('vault/node', 'runtimes/simulation', 'checking/mutants'),
      }),
      project('slow', { ...WAITING, ...SHARED_PROCESS }),
      project('slow-isolated', WAITING),
      project('long', WAITING),
      project('alone', { maxWorkers: 1, groupOrder: 3 }),
    ],
  },
})
