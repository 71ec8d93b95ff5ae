/**
 * Separates the slow test files that run one after another in a process. The files share the built packages, which
 * take seconds to load and to optimize, and the settings of V8 that commands make.
 */

import { stopProcesses } from '@fourtwelve/benchmark/servers/processes'
import { afterAll, vi } from 'vitest'
import { endSpareThreads } from '../../../packages/runtimes/live/dist/threads/spare-threads.js'

// Kits create folders and add hooks when they are loaded, so each file needs its own copy of them.
vi.resetModules()

afterAll(async () => {
  vi.restoreAllMocks().unstubAllEnvs().useRealTimers()
  await Promise.all([stopProcesses('SIGKILL'), endSpareThreads()])
})
