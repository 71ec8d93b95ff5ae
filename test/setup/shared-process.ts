/**
 * Separates the slow test files that run one after another in a process. They share only the built packages, which
 * take seconds to load and to optimize.
 */

import { stopProcesses } from '@fourtwelve/benchmark/servers/processes'
import { afterAll, vi } from 'vitest'
import { endSpareThreads } from '../../packages/runtimes/live/dist/threads/spare-threads.js'

// Kits create folders and add hooks when they are loaded, so each file needs its own copy of them.
vi.resetModules()

afterAll(async () => {
  await Promise.all([stopProcesses('SIGKILL'), endSpareThreads()])
})
