import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'

/** Replaces the file `a` with 100 kB, in a process that has this setting of the shell. */
function replaceWith(setting: string): { folder: string; stderr: string } {
  const folder = createFolder('fourtwelve-replace-')
  writeFileSync(join(folder, 'a'), 'earlier')
  const program = `import { replaceFile } from '${new URL('../dist/replace-file.js', import.meta.url).href}'
    replaceFile('a', 'x'.repeat(100_000), 0o644)`
  const argv = ['-c', `${setting}; exec "$@"`, 'sh', process.execPath, '--input-type=module', '-e', program]
  return { folder, stderr: spawnSync('sh', argv, { cwd: folder, encoding: 'utf8' }).stderr }
}

test.skipIf(lacksOnWindows('ulimit'))('the earlier file stays if the disk takes only a part of the new one', () => {
  const { folder, stderr } = replaceWith('ulimit -f 2')
  expect(stderr).toContain('EFBIG')
  expect([readdirSync(folder), readFileSync(join(folder, 'a'), 'utf8')]).toEqual([['a'], 'earlier'])
})

test.skipIf(lacksOnWindows('file modes'))('the umask applies to the new file', () => {
  const { size, mode } = statSync(join(replaceWith('umask 077').folder, 'a'))
  expect([size, mode & 0o777]).toEqual([100_000, 0o600])
})
