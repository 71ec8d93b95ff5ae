/**
 * The entry point of the child process in which `disk-check.ts` reads whole disks. Its arguments are the format number
 * and the files. It prints `started`, and then an empty line for each intact file. At the first damaged file, it exits
 * with an error, printing the reason if known, or crashes.
 */

import { writeSync } from 'node:fs'
import { ABORT } from 'lmdb'
import { DiskDamage } from '../storage/checksum.ts'
import { EARLIER_DISK_FORMATS } from '../storage/disk-formats-2-and-3.ts'
import { verifyState } from '../storage/load-state.ts'
import { DISK_FORMAT, openTables, TABLE_NAMES, type DiskFormat, type Tables } from '../storage/tables.ts'

/**
 * Returns a table's keys, and checks their number against LMDB's count. A damaged page may look like the end of the
 * table, and a damaged key like another key.
 */
function collectKeys(tables: Tables, name: (typeof TABLE_NAMES)[number]): Set<string | number> {
  const { entryCount } = tables[name].getStats() as { entryCount: number }
  const keys = new Set(tables[name].getKeys({ limit: entryCount + 1 }))
  if (keys.size !== entryCount) throw new DiskDamage(`its table "${name}" is incomplete`)
  return keys
}

/** Reads each value once: first those that make up the state, then the obsolete ones. */
function verifyValues(tables: Tables, format: DiskFormat): void {
  const unread = new Map<string, Set<string | number>>(TABLE_NAMES.map((name) => [name, collectKeys(tables, name)]))
  const verify: DiskFormat['verify'] = (name, key, stored) => {
    unread.get(name)?.delete(key)
    return format.verify(name, key, stored)
  }
  verifyState(tables, { ...format, verify })
  for (const name of TABLE_NAMES)
    for (const key of unread.get(name) ?? []) {
      const stored = tables[name].get(key)
      if (stored === undefined) throw new DiskDamage(`its table "${name}" is incomplete`)
      format.verify(name, key, stored)
    }
}

/**
 * Checks LMDB's list of free pages, which LMDB reads only for a write. The write is aborted, so the file does not
 * change.
 */
function verifyFreePages({ root, meta }: Tables): void {
  root.transactionSync(() => {
    meta.putSync('probe', Uint8Array.of(0))
    if (meta.get('probe') === undefined) throw new DiskDamage('its list of free pages cannot be read')
    return ABORT
  })
}

async function readDisks([formatNumber, ...paths]: readonly string[]): Promise<void> {
  const format = EARLIER_DISK_FORMATS.get(Number(formatNumber)) ?? DISK_FORMAT
  writeSync(1, 'started\n')
  for (const path of paths) {
    const tables = openTables(path, 'existing')
    verifyValues(tables, format)
    verifyFreePages(tables)
    await tables.root.close()
    writeSync(1, '\n')
  }
}

readDisks(process.argv.slice(2)).catch((error: unknown) => {
  // Print only our own messages, because the decoder's errors may quote secrets.
  if (error instanceof DiskDamage) writeSync(1, error.message)
  process.exit(1)
})
