/**
 * Collects the code and configuration snippets that users paste into their programs. Each snippet's `tested` says what
 * the tests in test/real/snippets run it with.
 */

import { FRAMEWORK_SNIPPETS } from './frameworks.ts'
import { GO_SNIPPETS } from './go.ts'
import { OPENBAO_SNIPPETS } from './openbao.ts'
import { SCRIPT_SNIPPETS } from './scripts.ts'
import type { Snippet } from './snippet.ts'

export type ClientSnippetName =
  | keyof typeof GO_SNIPPETS
  | keyof typeof FRAMEWORK_SNIPPETS
  | keyof typeof SCRIPT_SNIPPETS
  | keyof typeof OPENBAO_SNIPPETS

export const CLIENT_SNIPPETS: Readonly<Record<ClientSnippetName, Snippet>> = {
  ...GO_SNIPPETS,
  ...FRAMEWORK_SNIPPETS,
  ...SCRIPT_SNIPPETS,
  ...OPENBAO_SNIPPETS,
}
