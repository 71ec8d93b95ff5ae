/** Collects the ways in which grading reaches processes and sockets, so that a test can grade a program without any. */

import { createProxy } from '@fourtwelve/http'
import { Agent, type Dispatcher } from 'undici'
import { startClient, startShell } from './client-process.ts'

export interface Machine {
  readonly startClient: typeof startClient
  readonly startShell: typeof startShell
  readonly createProxy: typeof createProxy
  /** Creates the HTTP client with which the grader reads data through one of its own proxies. */
  readonly createDispatcher: () => Dispatcher
}

const READ_MS_MAX = 30_000

export const REAL_MACHINE: Machine = {
  startClient,
  startShell,
  createProxy,
  // Certificates are not verified, because the address is the grader's own, with a self-signed one.
  createDispatcher: () => new Agent({ connect: { rejectUnauthorized: false }, headersTimeout: READ_MS_MAX }),
}
