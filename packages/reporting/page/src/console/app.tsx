/** Creates the live console. It is built as a separate page, because it needs no simulator. */

import type { App } from '../frame/come-alive.ts'
import { ConsoleView } from './console.tsx'
import { createConsole, type ConsoleData } from './store.ts'

export function createConsoleApp(data: ConsoleData): App {
  const state = createConsole(data)
  return { view: <ConsoleView state={state} />, start: () => state.start() }
}
