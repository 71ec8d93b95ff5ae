/** The entry of a node's thread in the package. */

import { join } from 'node:path'
import { keepCode, loadFile, writePending } from './code-cache.ts'

type NodeWorker = { readonly started: Promise<boolean>; readonly stopped: Promise<void> }

const { started, stopped } = loadFile<NodeWorker>(join(import.meta.dirname, 'node.cjs'), 'node')
void started.then((isNeeded) => isNeeded && keepCode())
// A spare thread ends with the process, without an `exit` event.
void stopped.then(writePending)
