import { availableParallelism } from 'node:os'
import { configDefaults, defineConfig } from 'vitest/config'
import { listAffectedTests } from './test/setup/dependencies.ts'
import { listFilesOutside } from './test/setup/long-parts.ts'

// CI reads the results from a file; a person reads them on the screen.
const resultsFile = process.env.FOURTWELVE_TEST_RESULTS

/** A machine of CI may be ten times slower than usual, and `npm run test:long` does far more work. */
const isPatient = process.env.CI !== undefined || process.env.FOURTWELVE_LONG !== undefined
/** A timeout only ends a test that hangs. It grows with the number of random runs. */
const chooseTimeoutMs = (project) =>
  (isPatient || /^(?:slow|long)/.test(project) ? 1_200_000 : 60_000) * Math.max(1, process.env.FOURTWELVE_RUNS ?? 1)
/** A wait gives up shortly before its test would, so that the report shows the last error of the wait. */
const chooseWaitTimeoutMs = (project) => Math.round(0.9 * chooseTimeoutMs(project))

const TESTS = ['packages/**/test/**/*.test.ts', 'packages/fourtwelve/examples/*.test.ts', 'test/**/*.test.ts']
/** The ending of a file's name alone decides its project: see docs/development/testing.md#write-a-test. */
const named = (...endings) => endings.map((ending) => `{packages,test}/**/*.${ending}.test.ts`)
/** Most slow tests wait for processes, so more of them run at once than there are cores. */
const WAITING_WORKERS = availableParallelism() + 1
/** Built packages are plain JavaScript, which Node.js loads several times as fast as vitest. */
const BUILT = [/\/packages\/(?:[^/]+\/){1,2}dist\//]
/** Vitest can replace a module only for the packages that it loads itself. Node.js loads the other built packages. */
const builtExcept = (...names) => [new RegExp(`/packages/(?!(?:${names.join('|')})/)(?:[^/]+/){1,2}dist/`)]
/** Simulations create much garbage. With a larger young generation, V8 spends less time collecting it. */
const NODE_FLAGS = ['--max-semi-space-size=64']

const PROJECTS_OF_NPM_TEST = new Set(['quick', 'mocks'])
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

/** The script `test:long` sets FOURTWELVE_BEYOND_CI. FOURTWELVE_PART then selects one of its parts. */
const UNSELECTED = process.env.FOURTWELVE_BEYOND_CI === '1' ? listFilesOutside(process.env.FOURTWELVE_PART) : []

const SHARED_PROCESS = { isolate: false, external: BUILT, setup: ['test/setup/shared-process.ts'] }
const WAITING = { maxWorkers: WAITING_WORKERS, groupOrder: 2 }
const FIRST_OF_SLOW = { maxWorkers: availableParallelism(), groupOrder: 1 }

const project = (
  name,
  include,
  exclude,
  { isolate = true, external = [], setup = [], maxWorkers, groupOrder = 0 } = {},
) => ({
  test: {
    name,
    include,
    exclude: [...configDefaults.exclude, ...exclude, ...UNSELECTED],
    isolate,
    ...(PROJECTS_OF_NPM_TEST.has(name) ? OPTIONS_OF_NPM_TEST : OPTIONS_OF_OTHER_TESTS),
    maxWorkers,
    sequence: { groupOrder },
    // Tests that are marked as concurrent start processes that mostly wait.
    maxConcurrency: 3,
    testTimeout: chooseTimeoutMs(name),
    hookTimeout: chooseTimeoutMs(name),
    expect: { poll: { timeout: chooseWaitTimeoutMs(name) } },
    provide: { testTimeoutMs: chooseTimeoutMs(name), waitTimeoutMs: chooseWaitTimeoutMs(name) },
    setupFiles: [...setup, 'test/setup/property-report.ts', 'test/setup/thread-entries.ts'],
    server: { deps: { external } },
  },
})

export default defineConfig({
  test: {
    globalSetup: ['test/setup/global-setup.ts'],
    // Tests import built files, so vitest cannot tell by itself which of them depend on a source.
    watchTriggerPatterns: [{ pattern: /\/(packages\/.*|bench)\/src\//, testsToRun: listAffectedTests }],
    reporters: resultsFile === undefined ? ['default'] : ['default', ['json', { outputFile: resultsFile }]],
    coverage: {
      provider: 'custom',
      customProviderModule: 'test/setup/coverage-provider.ts',
      include: ['packages/**/src/**/*.{ts,tsx}'],
      reporter: ['text-summary', 'html', 'json'],
      reportOnFailure: true,
    },
    projects: [
      // The quick tests share one module cache, which saves half a second of CPU time for each file.
      project('quick', TESTS, named('heavy', 'mocks', 'slow', 'long'), { isolate: false, external: BUILT }),
      project('heavy', named('heavy'), [], { isolate: false, external: BUILT }),
      project('mocks', named('mocks'), [], {
        external: builtExcept('fourtwelve', 'runtimes/live', 'runtimes/simulation'),
      }),
      project('slow-busy-mocks', named('mocks.slow'), [], {
        ...FIRST_OF_SLOW,
        external: builtExcept('vault/node', 'runtimes/simulation', 'checking/mutants'),
      }),
      project('slow-busy', named('busy.slow'), [], { ...FIRST_OF_SLOW, ...SHARED_PROCESS }),
      project('slow-builds', named('first.slow'), [], { ...FIRST_OF_SLOW, external: BUILT }),
      project('slow', named('slow'), named('{mocks,busy,first,isolated,alone,new-user}.slow'), {
        ...WAITING,
        ...SHARED_PROCESS,
      }),
      project('slow-isolated', named('isolated.slow'), [], { ...WAITING, external: BUILT }),
      project('slow-alone', named('alone.slow'), [], { external: BUILT, maxWorkers: 1, groupOrder: 3 }),
      project('slow-new-user', named('new-user.slow'), [], { external: BUILT, maxWorkers: 1, groupOrder: 3 }),
      project('long', named('long'), [], { external: BUILT, maxWorkers: 1, groupOrder: 4 }),
    ],
  },
})
