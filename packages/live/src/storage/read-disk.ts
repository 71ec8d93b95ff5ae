/**
 * The entry of a process that reads the whole database of a node, for `disk-check.ts`. It exits with 0 if that
 * succeeds.
 */

import { dirname } from 'node:path'
import { openLmdbStorage } from './lmdb-storage.ts'

const [path] = process.argv.slice(2)
if (path === undefined) throw new Error('usage: read-disk.js <directory of a node>/data.mdb')
const storage = openLmdbStorage(dirname(path), 'durable', () => undefined)
const loaded = storage.load()
let pairs = 0
for (const _pair of loaded?.pairs ?? []) pairs += 1
let entries = 0
for (const _entry of loaded?.entries ?? []) entries += 1
await storage.close()
process.stdout.write(`${pairs} pairs, ${entries} entries\n`)
