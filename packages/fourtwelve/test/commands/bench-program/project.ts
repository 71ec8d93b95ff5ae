/** Runs `bench` as a process, in a folder with its own home and temporary directory. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { TestContext } from 'vitest'
import { BIN } from '../../start-process.ts'

const CONFIG = `standbys: 1
given:
  policies: { app: 'path "secret/*" { capabilities = ["read", "create", "update"] }' }
  users: { ci: { password: pw, token_policies: [app] } }
  secrets: { secret/data/app: { color: deep-sky-blue } }
`

export function createProject({ onTestFinished }: TestContext) {
  const root = fs.mkdtempSync(join(tmpdir(), 'fourtwelve-bench-'))
  onTestFinished(() => fs.rmSync(root, { recursive: true }))
  const [HOME, TMPDIR] = [join(root, 'home'), join(root, 'tmp')]
  for (const folder of [HOME, TMPDIR]) fs.mkdirSync(folder)
  const write = (name: string, content: string) => fs.writeFileSync(join(root, name), content)
  write('vault.yaml', CONFIG)
  fs.copyFileSync(new URL('client.mjs', import.meta.url), join(root, 'client.mjs'))
  /** `flags` are split at spaces, unless they are a list. `script` runs in a shell. */
  const start = (flags: string | string[], script: string, variables = {}) => {
    const given = Array.isArray(flags) ? flags : flags.split(' ').filter(Boolean)
    const child = spawn(
      process.execPath,
      [BIN, 'bench', '--config', 'vault.yaml', ...given, '--', 'sh', '-ec', script],
      {
        cwd: root,
        env: { PATH: process.env['PATH'], HOME, TMPDIR, COLUMNS: '80', ...variables },
      },
    )
    const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')])
    return {
      child,
      ended: ended.then(([out, err, [code]]) => ({ code, out, err, said: (out + err).replaceAll(/\s+/g, ' ') })),
    }
  }
  return {
    start,
    run: (...given: Parameters<typeof start>) => start(...given).ended,
    write,
    read: (name: string) => fs.readFileSync(join(root, name), 'utf8'),
    list: (name: string) => fs.readdirSync(join(root, name), { recursive: true }),
  }
}

export function isRunning(pid: string): boolean {
  try {
    return !/\) Z /.test(fs.readFileSync(`/proc/${pid.trim()}/stat`, 'utf8'))
  } catch {
    return false
  }
}
