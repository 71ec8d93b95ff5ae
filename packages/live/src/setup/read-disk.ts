/**
 * The entry of a process that reads whole disks, for `disk-check.ts`. Its arguments are their format and their files.
 * It prints an empty line for each sound one, and ends at the first other one: with the reason, or with a crash.
 */

import { writeSync } from 'node:fs'
import { ABORT } from 'lmdb'
import { DiskDamage } from '../storage/checksum.ts'
import { LEGACY_FORMATS } from '../storage/legacy-formats.ts'
import { verifyState } from '../storage/load-state.ts'
import { DISK_FORMAT, openTables, TABLE_NAMES, type DiskFormat, type Tables } from '../storage/tables.ts'

function verifyValues(tables: Tables, format: DiskFormat): void {
  for (const name of TABLE_NAMES) {
    // A damaged page may look like the end of its table.
    let { entryCount: unread } = tables[name].getStats() as { entryCount: number }
    for (const { key, value } of tables[name].getRange({})) {
      format.verify(name, key, value)
      if (--unread < 0) break
    }
    if (unread !== 0) throw new DiskDamage(`its table "${name}" is incomplete`)
  }
}

/** LMDB reads its list of free pages only for a write. An aborted one does not reach the file. */
function verifyFreePages({ root, meta }: Tables): void {
  root.transactionSync(() => {
    meta.putSync('probe', Uint8Array.of(0))
    if (meta.get('probe') === undefined) throw new DiskDamage('its list of free pages cannot be read')
    return ABORT
  })
}

async function readDisks([formatNumber, ...paths]: readonly string[]): Promise<void> {
  const format = LEGACY_FORMATS.get(Number(formatNumber)) ?? DISK_FORMAT
  writeSync(1, 'started\n')
  for (const path of paths) {
    const tables = openTables(path, 'existing')
    verifyValues(tables, format)
    verifyState(tables, format)
    verifyFreePages(tables)
    await tables.root.close()
    writeSync(1, '\n')
  }
}

readDisks(process.argv.slice(2)).catch((error: unknown) => {
  // The errors of the decoder may quote secrets.
  if (error instanceof DiskDamage) writeSync(1, error.message)
  process.exit(1)
})
