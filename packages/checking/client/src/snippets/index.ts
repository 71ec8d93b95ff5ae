/**
 * Collects the code and configuration snippets that users paste into their programs. The tests in test/snippets run each
 * snippet with the real tool.
 */

import { FRAMEWORK_LINES } from './frameworks.ts'
import { GO_LINES } from './go.ts'
import { OPENBAO_LINES } from './openbao.ts'
import { SCRIPT_LINES } from './scripts.ts'
import type { Snippet } from './snippet.ts'

export type ClientLineName =
  | keyof typeof GO_LINES
  | keyof typeof FRAMEWORK_LINES
  | keyof typeof SCRIPT_LINES
  | keyof typeof OPENBAO_LINES

export const CLIENT_LINES: Readonly<Record<ClientLineName, Snippet>> = {
  ...GO_LINES,
  ...FRAMEWORK_LINES,
  ...SCRIPT_LINES,
  ...OPENBAO_LINES,
}
