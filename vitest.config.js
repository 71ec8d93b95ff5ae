import { availableParallelism } from 'node:os'
import { configDefaults, defineConfig } from 'vitest/config'
import { listAffectedTests } from './test/dependencies.ts'

// CI reads the results from a file; a person reads them on the screen.
const resultsFile = process.env.FOURTWELVE_TEST_RESULTS

/** A machine of CI may be ten times slower than usual, and `npm run test:long` does far more work. */
const isPatient = process.env.CI !== undefined || process.env.FOURTWELVE_LONG !== undefined
/** For a test that hangs. More random runs take longer. */
const TIMEOUT_MS = (isPatient ? 1_200_000 : 60_000) * Math.max(1, process.env.FOURTWELVE_RUNS ?? 1)

const TESTS = ['packages/**/test/**/*.test.ts', 'packages/fourtwelve/examples/*.test.ts', 'test/**/*.test.ts']
/** These tests need only Node.js, but would make `npm test` too long. `npm run test:heavy` and CI run them. */
const HEAVY = '**/*.heavy.test.ts'
/** Tests that take minutes, need other languages, or kill processes: `npm run test:slow`, and CI. */
const SLOW = '**/*.slow.test.ts'
/** Slow tests that only compute. CI runs them with a low priority, in the time in which the other slow tests wait. */
const BUSY = [
  'packages/{reporting/*,checking/*}/test/**/*.slow.test.ts',
  'packages/fourtwelve/test/**/{check-heap,compare,compare-warnings,fuzz-file,fuzz-wide,openbao-advice,reports,suggested-commands,sweep}.slow.test.ts',
  'packages/tools/importer/test/real-log.slow.test.ts',
  'test/import/ground-truth/misses.slow.test.ts',
  'test/{oracle,statistics}/*.slow.test.ts',
  'test/corpus/simulate*.slow.test.ts',
  'test/differential/lagging-standby.slow.test.ts',
  'test/random-faults.slow.test.ts',
  'test/releases/surface.slow.test.ts',
]
/** This test builds the clients, so it runs before the tests that start them. */
const BUILDS = ['test/clients/build.slow.test.ts']
/** Slow tests that race with the clock or need a fixed port. Each has the machine to itself. */
const ALONE = ['test/bench.slow.test.ts', 'test/live/{conformance,failover,plans,run-live}.slow.test.ts']
/** This test installs and builds the repository several times, with the tools that users have. */
const NEW_USER = ['packages/fourtwelve/test/packaging/new-user.slow.test.ts']
/** The other slow tests mostly wait for processes, so more of them run at once than there are cores. */
const WAITING_WORKERS = availableParallelism() + 1
/** Tests that are too long for CI: `npm run test:long`, before a release. */
const LONG = '**/*.long.test.ts'
/** These replace functions of built packages, so vitest has to load those. */
const MOCKS = [
  'packages/fourtwelve/test/commands/exec/exec-defaults.test.ts',
  'packages/runtimes/live/test/plans-on-disk.test.ts',
  'packages/runtimes/simulation/test/replay-matches-state.test.ts',
  'packages/runtimes/simulation/test/replies-match-model.test.ts',
]
const SLOW_MOCKS = ['packages/runtimes/simulation/test/{model-detects-*,idle-time-mutant}.slow.test.ts']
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
/** Only `npm test` leaves runs of properties to CI: see `test/random-runs.ts`. */
const OPTIONS_OF_OTHER_TESTS = { execArgv: NODE_FLAGS, env: { FOURTWELVE_ALL_RUNS: '1' } }

const FIRST_OF_SLOW = { maxWorkers: availableParallelism(), groupOrder: 1 }

const project = (name, include, exclude, { isolate = true, external = [], maxWorkers, groupOrder = 0 } = {}) => ({
  test: {
    name,
    include,
    // The benchmark builds an earlier release in `tmp/`, with tests of its own.
    exclude: [...configDefaults.exclude, 'tmp/**', ...exclude],
    isolate,
    ...(PROJECTS_OF_NPM_TEST.has(name) ? OPTIONS_OF_NPM_TEST : OPTIONS_OF_OTHER_TESTS),
    maxWorkers,
    sequence: { groupOrder },
    // Of the tests that are marked so: they start processes that mostly wait.
    maxConcurrency: 3,
    testTimeout: TIMEOUT_MS,
    hookTimeout: TIMEOUT_MS,
    setupFiles: ['test/property-report.ts', 'test/bundled-nodes.ts'],
    server: { deps: { external } },
  },
})

export default defineConfig({
  test: {
    globalSetup: ['test/global-setup.ts'],
    // Tests import built files, so vitest cannot tell by itself which of them depend on a source.
    watchTriggerPatterns: [{ pattern: /\/(packages\/.*|bench)\/src\//, testsToRun: listAffectedTests }],
    reporters: resultsFile === undefined ? ['default'] : ['default', ['json', { outputFile: resultsFile }]],
    coverage: {
      provider: 'custom',
      customProviderModule: 'test/coverage-provider.ts',
      include: ['packages/**/src/**/*.{ts,tsx}'],
      reporter: ['text-summary', 'html', 'json'],
      reportOnFailure: true,
    },
    projects: [
      // They share one module cache, which saves half a second of CPU a file.
      project('quick', TESTS, [HEAVY, SLOW, LONG, ...MOCKS], { isolate: false, external: BUILT }),
      project('heavy', [HEAVY], [], { isolate: false, external: BUILT }),
      project('mocks', MOCKS, [], { external: builtExcept('fourtwelve', 'runtimes/live', 'runtimes/simulation') }),
      project('slow-busy-mocks', SLOW_MOCKS, [], {
        ...FIRST_OF_SLOW,
        external: builtExcept('vault/node', 'runtimes/simulation', 'checking/mutants'),
      }),
      project('slow-busy', BUSY, [], { ...FIRST_OF_SLOW, external: BUILT }),
      project('slow-builds', BUILDS, [], { ...FIRST_OF_SLOW, external: BUILT }),
      project('slow', [SLOW], [...SLOW_MOCKS, ...BUSY, ...BUILDS, ...ALONE, ...NEW_USER], {
        external: BUILT,
        maxWorkers: WAITING_WORKERS,
        groupOrder: 2,
      }),
      project('slow-alone', ALONE, [], { external: BUILT, maxWorkers: 1, groupOrder: 3 }),
      project('slow-new-user', NEW_USER, [], { external: BUILT, maxWorkers: 1, groupOrder: 3 }),
      project('long', [LONG], [], { external: BUILT, maxWorkers: 1, groupOrder: 4 }),
    ],
  },
})
