/** Tests the protection of Vault Agent's files. The stand-in for Vault contacts no server. */

import * as fs from 'node:fs'
import { describe, expect, test } from 'vitest'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'
import { createProject } from './project.ts'

const HCL = `
auto_auth {
  method "approle" { config = { role_id_file_path = "role-id", secret_id_file_path = "secret-id" } }
  sink "file" { config = { path = "sink" } }
}
cache { persist "kubernetes" { path = "cache" } }
template { destination = "app.env" }
template { destination = "new.env" }`
const JSON_TEXT = JSON.stringify({
  auto_auth: {
    method: [{ type: 'approle', config: { secret_id_file_path: 'secret-id' } }],
    sinks: [{ sink: { type: 'file', config: { path: 'sink' } } }],
  },
  cache: { persist: { type: 'kubernetes', path: 'cache' } },
  template: [{ destination: 'app.env' }, { destination: 'new.env' }],
})
const MINE = ['secret-id', 'sink', 'cache/vault-agent-cache.db', 'app.env']
const FILES = { ...Object.fromEntries(MINE.map((path) => [path, 'mine'])), 'a.hcl': HCL, 'conf/a.json': JSON_TEXT }
const AGENT =
  'rm -f secret-id; for file in sink cache/vault-agent-cache.db app.env new.env; do printf test > $file; done'

describe.skipIf(lacksOnWindows('shell syntax'))('after Agent', () => {
  test.each([
    ['../bin/vault agent -config a.hcl', '../bin/vault agent -config a.hcl'],
    ['make', 'vault agent -config=a.hcl; vault agent -config=a.hcl'],
    ['make', 'vault proxy -config conf'],
    ['make', "BAO_AGENT_CONFIG_PATH='none.hcl, a.hcl' vault agent"],
    ['make', 'VAULT_PROXY_CONFIG_PATH=conf vault proxy'],
    ['BAO_PROXY_CONFIG_PATH=a.hcl ../bin/vault proxy', 'BAO_PROXY_CONFIG_PATH=a.hcl ../bin/vault proxy'],
  ])('the earlier files are restored, if %s runs %s', async (command, script) => {
    const { installTofu, protect, shell, read, said } = createProject(FILES)
    installTofu(AGENT, 'vault')
    const protection = protect(command)
    const reset = protection.endSetup()
    expect(await shell(protection, script)).toMatchObject({ code: 0 })
    reset()
    expect(MINE.map(read)).toEqual(MINE.map(() => 'mine'))
    await shell(protection, script)
    protection.end()
    expect([...MINE, 'new.env'].map(read)).toEqual([...MINE.map(() => 'mine'), 'test'])
    expect(said[0]).toContain('restored your')
  })

  test.each([
    ['make', 'vault agent -config conf/a.json', 'conf/a.json', 'mine'],
    ['make', 'vault agent -config conf', 'conf/a.json', 'mine'],
    ['pytest', 'vault agent -config a.json', 'a.json', 'mine'],
    ['pytest', 'cp a.json.in a.json; vault agent -config a.json', 'a.json.in', 'mine'],
    ['pytest', 'true', 'a.json', 'new'],
  ])('a secret ID that the setup has replaced is restored only for Agent: %s, %s', async (...row) => {
    const [main, script, configuration, expected] = row
    const { installTofu, protect, shell, read, write } = createProject({
      'secret-id': 'mine',
      'cache/other': '',
      [configuration]: JSON_TEXT,
      Makefile: `a:\n\t${script}`,
    })
    installTofu(AGENT, 'vault')
    const protection = protect(main)
    write('secret-id', 'new')
    protection.endSetup()
    await shell(protection, script)
    protection.end()
    expect(read('secret-id')).toBe(expected)
  })

  test.each(['../bin/vault agent -config a.hcl', 'make'])(
    'each run of %s starts with the files that the setup has created',
    async (main) => {
      const { installTofu, protect, shell, read, said } = createProject({ 'new.hcl': HCL })
      installTofu(`cat secret-id; ${AGENT}`, 'vault')
      const protection = protect('true', { main })
      await shell(protection, 'sleep .02; cp new.hcl a.hcl; printf setup > secret-id')
      const reset = protection.endSetup()
      const outputs = []
      for (const _ of [1, 2]) {
        reset()
        outputs.push((await shell(protection, 'sleep .02; vault agent -config a.hcl')).out)
      }
      protection.end()
      expect([outputs, read('secret-id'), read('sink'), said]).toEqual([['setup', 'setup'], null, 'test', []])
    },
  )

  test('a file that was overwritten before any configuration named it gets a warning', async () => {
    const { installTofu, protect, shell, said } = createProject({ 'secret-id': 'mine', 'deep/a.txt': JSON_TEXT })
    installTofu('true', 'vault')
    const protection = protect('pytest')
    protection.endSetup()
    await shell(protection, 'sleep 0.1; echo new > secret-id; cp deep/a.txt a.json; vault agent -config a.json')
    protection.end()
    expect(said).toEqual([expect.stringMatching(/this run changed .*secret-id before fourtwelve saw/)])
  })

  test('every replaced version is kept, and the printed paths lead to them', async () => {
    const { protect, shell, write, said } = createProject(FILES, { PATH: '/usr/bin:/bin' })
    const protection = protect('/opt/vault agent -config a.hcl')
    const reset = protection.endSetup()
    write('app.env', 'first ')
    write('sink', 'other')
    reset()
    write('app.env', 'second ')
    protection.end()
    const [message, ...copies] = said[1].split('\n')
    expect([said.length, message]).toEqual([2, expect.stringMatching(/^kept .*sink and .*app\.env/)])
    expect((await shell(protection, `cat ${copies.join(' ')}`)).out).toBe('first second other')
  })

  test.each(['alone', 'beside a run that started later'])('the mode and the owner are restored %s', (company) => {
    const { protect, write, at } = createProject(FILES)
    const describeFiles = () =>
      MINE.map((path) => {
        const { mode, uid, gid } = fs.statSync(at(path))
        return [fs.readFileSync(at(path), 'utf8'), mode, uid, gid]
      })
    for (const path of MINE) {
      fs.chmodSync(at(path), 0o640)
      if (process.getuid() === 0) fs.chownSync(at(path), 1234, 2345)
    }
    const before = describeFiles()
    const start = () => protect('/opt/vault agent -config a.hcl')
    const first = start()
    for (const path of ['secret-id', 'sink']) fs.rmSync(at(path))
    write('sink', 'test')
    fs.chmodSync(at('sink'), 0o444)
    fs.chmodSync(at('app.env'), 0o666)
    const second = company === 'alone' ? null : start()
    first.end()
    second?.end()
    expect(describeFiles()).toEqual(before)
  })

  test('a warning says once that a command of a template really runs', async () => {
    const { installTofu, protect, shell, said } = createProject({ 'a.hcl': 'template { command = "reload pw" }' })
    installTofu('true', 'vault')
    const protection = protect('make')
    await shell(protection, 'vault agent -config a.hcl; vault agent -config a.hcl')
    protection.end()
    expect(said).toEqual([expect.stringMatching(/^warning: Agent really runs the commands in .*a\.hcl, /)])
  })
})

describe.skipIf(lacksOnWindows('shell syntax'))('a call of Agent', () => {
  const COMPUTED = { 'a.hcl': 'template { source = "a.tpl" }', 'a.tpl': '{{ .Key | writeToFile (env "KEY") }}' }

  test.each([
    ['echo | vault agent -config=/dev/stdin', {}, 'is not a regular file'],
    ['mkfifo pipe; vault proxy -config pipe', {}, 'is not a regular file'],
    ['vault agent -config a.hcl', COMPUTED, 'computes the path of a writeToFile'],
    ['vault agent -config a.hcl', { 'a.hcl': '\ntemplate {' }, 'syntax error in line 2'],
  ])('is refused by the wrapper: %s (%#)', async (script, files, reason) => {
    const { installTofu, protect, shell } = createProject(files)
    installTofu('echo ran', 'vault')
    const protection = protect('make')
    expect(await shell(protection, script)).toEqual({ code: 1, out: '', err: expect.stringContaining(reason) })
    expect(() => protection.throwIfRefused()).toThrow('is refused')
    protection.end()
  })

  const startMain = (main: string, variables = {}) => {
    const { installTofu, protect } = createProject({ ...COMPUTED, 'plain.hcl': HCL })
    installTofu('true', 'vault')
    const protection = protect('true', { main })
    try {
      protection.endSetup(variables)
    } finally {
      protection.end()
    }
  }

  test.each([
    ['/opt/vault agent -config=<(generate)', /computes\sthe\spath\sof\sits/],
    ['/opt/bao proxy -config /dev/stdin', /regular\sfile/],
    ['generate > b.hcl; /opt/vault agent -config b.hcl', /does\snot\sexist\syet/],
    ['PATH=/opt/bin vault agent -config b.hcl', /does\snot\sexist\syet/],
    ['sudo -u agent vault agent -config a.hcl', /writeToFile/],
  ])('that bypasses the wrapper is refused from its text: %s', (main, reason) => {
    expect(() => startMain(main)).toThrow(reason)
  })

  test.each([
    'generate > b.hcl; vault agent -config b.hcl',
    'if false; then vault agent -config a.hcl; fi',
    '/opt/vault agent -config "$FROM_SETUP"',
    '/opt/vault agent -h',
    '/opt/nomad agent -config b.hcl',
    'docker run hashicorp/vault agent -config /etc/b.hcl',
  ])('is not refused from its text: %s', (main) => {
    expect(() => startMain(main, { FROM_SETUP: 'plain.hcl' })).not.toThrow()
  })
})
