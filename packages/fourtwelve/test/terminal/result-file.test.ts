import { spawnSync } from 'node:child_process'
import { linkSync, lstatSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { createFile } from '../../dist/terminal/result-file.js'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'

test('a large result appears whole, and only when it is closed', () => {
  const folder = createFolder('fourtwelve-result-')
  const file = createFile(join(folder, 'a'), 'refuse')
  const parts = Array.from({ length: 100 }, (_, at) => `${at}é`.repeat(25_000))
  for (const [at, part] of parts.entries()) file.write(at % 3 === 0 ? Buffer.from(part) : part)
  expect(readdirSync(folder)).toEqual([])
  file.close()
  expect(readdirSync(folder)).toEqual(['a'])
  expect(readFileSync(join(folder, 'a'), 'utf8') === parts.join('')).toBe(true)
})

test.skipIf(lacksOnWindows('file modes'))(
  'an earlier file stays until the new one is complete, and keeps its link and its mode',
  () => {
    const folder = createFolder('fourtwelve-result-')
    const [real, link] = [join(folder, 'real'), join(folder, 'link')]
    writeFileSync(real, 'earlier', { mode: 0o600 })
    symlinkSync(real, link)
    for (const [end, content] of [
      ['discard', 'earlier'],
      ['close', 'new'],
    ] as const) {
      const file = createFile(link, 'replace')
      file.write('new')
      file[end]()
      expect([readFileSync(real, 'utf8'), lstatSync(real).mode & 0o777]).toEqual([content, 0o600])
      expect(lstatSync(link).isSymbolicLink()).toBe(true)
    }
  },
)

test.each(['new', 'longer than before'])('every name of a file with a hard link gets the content %j', (content) => {
  const folder = createFolder('fourtwelve-result-')
  writeFileSync(join(folder, 'a'), 'earlier')
  linkSync(join(folder, 'a'), join(folder, 'b'))
  const file = createFile(join(folder, 'a'), 'replace')
  file.write(content)
  file.close()
  expect(readFileSync(join(folder, 'b'), 'utf8')).toBe(content)
})

test('a path that cannot be written is refused at once', () => {
  const folder = createFolder('fourtwelve-result-')
  writeFileSync(join(folder, 'a'), '')
  expect(() => createFile(join(folder, 'a'), 'refuse')).toThrow('a cannot be written: file exists')
  // Windows reports these mistakes with other error codes.
  const [isDirectory, isTooLong] =
    process.platform === 'win32' ? ['cannot be written', 'cannot be written'] : ['is a directory', 'file name too long']
  for (const path of [folder, `${folder}/new/`]) expect(() => createFile(path, 'replace')).toThrow(isDirectory)
  expect(() => createFile(join(folder, 'x'.repeat(300)), 'replace')).toThrow(isTooLong)
})

/** Writes 100 kB to the path in a process of its own, which the shell's script starts as `write`. */
function runInShell(folder: string, path: string, script: string) {
  const module = new URL('../../dist/terminal/result-file.js', import.meta.url).href
  const program = `import { createFile } from '${module}'
    process.on('SIGXFSZ', () => {})
    console.log('printed')
    const file = createFile('${path}', 'replace')
    file.write('x'.repeat(100_000))
    file.close()`
  const env = { NODE: process.execPath, PROGRAM: program }
  const write = 'write() { "$NODE" --input-type=module -e "$PROGRAM"; }'
  return spawnSync('/bin/sh', ['-c', `${write}; ${script}`], { cwd: folder, env, encoding: 'utf8' })
}

test.skipIf(lacksOnWindows('ulimit'))('an earlier file stays if the new one does not fit', () => {
  const folder = createFolder('fourtwelve-result-')
  writeFileSync(join(folder, 'a'), 'earlier')
  expect(runInShell(folder, 'a', 'ulimit -f 2; write').stderr).toContain('a cannot be written')
  expect([readdirSync(folder), readFileSync(join(folder, 'a'), 'utf8')]).toEqual([['a'], 'earlier'])
})

test.skipIf(lacksOnWindows('/dev/stdout'))(
  'a result in the file of standard output follows what was printed there',
  () => {
    const folder = createFolder('fourtwelve-result-')
    runInShell(folder, '/dev/stdout', 'echo earlier > log; write >> log')
    expect(readFileSync(join(folder, 'log'), 'utf8')).toMatch(/^earlier\nprinted\nx{100000}$/)
  },
)
