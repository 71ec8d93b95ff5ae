/** The command as a process, with real files, streams and exit codes. */

import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { createSharedFolder } from '../../../test/kit/folders.ts'
import { BAD_FILE, FAILS, PASSES } from './scenarios.ts'
import { CLONE_BIN, startIn } from './start-process.ts'

const folder = createSharedFolder('fourtwelve-')
for (const [name, text] of Object.entries({ 'a.yaml': PASSES, 'fails.yaml': FAILS, 'bad.yaml': BAD_FILE })) {
  writeFileSync(join(folder, name), text)
}

const start = startIn(folder)

const UNBUNDLED = fileURLToPath(new URL('../clone/start-unbundled.js', import.meta.url))

describe('the fourtwelve command', () => {
  it('starts from the bundle in an unchanged clone, and gives the same result without the bundle', () => {
    writeFileSync(join(folder, 'loaded.cjs'), "process.on('exit', () => console.error(Object.keys(require.cache)))")
    const [bundled, unbundled] = [CLONE_BIN, UNBUNDLED].map((entry) => {
      const words = ['--require', './loaded.cjs', entry, 'run', 'a.yaml', '--verbose']
      const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd: folder, encoding: 'utf8' })
      return { status, fingerprint: /fingerprint \w+/.exec(stdout)?.[0], isBundle: stderr.includes('launch.cjs') }
    })
    expect(bundled).toEqual({ status: 0, fingerprint: expect.any(String), isBundle: true })
    expect(unbundled).toEqual({ ...bundled, isBundle: false })
  })

  it('compares in threads without the bundle, too', () => {
    const words = 'compare --only none --runs 1 --set duration=1s --jobs 1'.split(' ')
    const { status, stdout } = spawnSync(process.execPath, [UNBUNDLED, ...words], { encoding: 'utf8' })
    expect([status, stdout]).toEqual([0, start(...words).out])
  })

  it('exits with the code of the worst file', () => {
    expect(start('run', 'a.yaml').code).toBe(0)
    expect(start('run', 'a.yaml', 'fails.yaml').code).toBe(1)
    expect(start('run', 'a.yaml', 'fails.yaml', 'bad.yaml').code).toBe(4)
  })

  it('finds the scenarios of the package in any directory, also by a pattern', () => {
    const { code, out } = start('run', 'scenarios/01*.yaml', 'scenarios/09-root-token-without-index.yaml')
    expect([code, out]).toMatchObject([0, expect.stringMatching(/^PASS  2 files in /m)])
    expect(start('run', 'scenarios/nothing*.yaml').err).toBe('scenarios/nothing*.yaml: no such file or directory\n')
  })

  it('creates missing directories', () => {
    expect(start('run', 'a.yaml', '--json', '--history', 'out/deep/h.ndjson', '--junit', 'out/r.xml').code).toBe(0)
    const lines = readFileSync(join(folder, 'out/deep/h.ndjson'), 'utf8').trimEnd().split('\n')
    expect(lines.length).toBeGreaterThan(10)
    for (const line of lines) expect(JSON.parse(line)).toHaveProperty('kind')
    expect(readFileSync(join(folder, 'out/r.xml'), 'utf8')).toContain('</testsuites>')
  })

  it('reports a path that cannot be written before it runs anything', () => {
    const { code, out, err } = start('run', 'a.yaml', '--junit', 'a.yaml/r.xml')
    expect({ code, out }).toEqual({ code: 4, out: '' })
    expect(err).toContain('a.yaml/r.xml cannot be written')
    // Creating directories must not loop forever where none can be created.
    expect(start('run', 'a.yaml', '--history', '/proc/fourtwelve/deep/h.ndjson').code).toBe(4)
  })

  it('deletes an incomplete export, but not a device', () => {
    writeFileSync(join(folder, 'bad.ndjson'), 'nonsense')
    expect(start('export', 'bad.ndjson', '-o', 'deep/r.ndjson').code).toBe(4)
    expect(existsSync(join(folder, 'deep', 'r.ndjson'))).toBe(false)
    expect(start('export', 'bad.ndjson', '-o', '/dev/null').code).toBe(4)
    expect(existsSync('/dev/null')).toBe(true)
  })

  it('reads a token from standard input', () => {
    expect(startIn(folder, 'hvs.ABCDEFGHIJKLMNOPQRSTUVWX\n')('token', 'decode', '-', '--json')).toMatchObject({
      code: 0,
      err: '',
    })
  })

  it('finds a lag trace relative to the scenario, from any working directory', () => {
    const sub = mkdtempSync(join(folder, 'sub-'))
    writeFileSync(join(sub, 'lags.csv'), 'lag_ms\n300\n320\n')
    writeFileSync(
      join(sub, 'a.yaml'),
      PASSES.replace('lag: 300ms', 'lag: { dist: trace, file: lags.csv, column: lag_ms, changes_every: 1s }'),
    )
    const { code, err } = start('run', join(sub, 'a.yaml'))
    expect({ code, err }).toEqual({ code: 0, err: '' })
  })
})
