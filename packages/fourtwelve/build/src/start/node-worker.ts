/** The entry of a node's thread in the package. */

import { join } from 'node:path'
import { loadBundle } from './code-cache.ts'

const { exports: node, keep } = loadBundle<{ readonly started: Promise<boolean> }>(
  join(import.meta.dirname, 'node.cjs'),
)
void node.started.then((isNeeded) => isNeeded && keep())
