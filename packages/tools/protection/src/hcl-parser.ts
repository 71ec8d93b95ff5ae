/** Creates tree-sitter's parser for HCL. This module is imported only on demand, so that other runs do not load it. */

import { readFileSync } from 'node:fs'
import { Language, Parser } from 'web-tree-sitter'

export async function createHclParser(): Promise<Parser> {
  await Parser.init()
  const grammar = new URL(import.meta.resolve('@tree-sitter-grammars/tree-sitter-hcl/tree-sitter-hcl.wasm'))
  return new Parser().setLanguage(await Language.load(readFileSync(grammar)))
}
