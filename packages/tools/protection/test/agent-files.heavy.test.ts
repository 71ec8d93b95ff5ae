/** Tests the protection of Vault Agent's files and of the token file. The stand-in for Vault contacts no server. */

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
  ])('the earlier files are restored, if %s runs %s', async (command, script) => {
    const { installTofu, protect, shell, read, said } = createProject(FILES)
    installTofu(AGENT, 'vault')
    const protection = protect(command)
    const reset = protection.endSetup()
    expect(await shell(protection, script)).toMatchObject({ code: 0 })
    reset()
    expect(read('app.env')).toBe('test')
    protection.end()
    expect([...MINE, 'new.env'].map(read)).toEqual([...MINE.map(() => 'mine'), 'test'])
    expect(said[0]).toContain('restored your')
  })

  test.each([
    ['vault agent -config a.hcl', 'mine'],
    ['true', 'new'],
  ])('a secret ID that the setup has replaced is restored only if Agent runs: %s', async (script, expected) => {
    const { installTofu, protect, shell, read, write } = createProject({
      ...FILES,
      Makefile: 'a:\n\tvault agent -config a.hcl',
    })
    installTofu(AGENT, 'vault')
    const protection = protect('make')
    write('secret-id', 'new')
    protection.endSetup()
    await shell(protection, script)
    protection.end()
    expect(read('secret-id')).toBe(expected)
  })
})
