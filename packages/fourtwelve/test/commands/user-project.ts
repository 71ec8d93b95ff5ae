/** Runs the command as a process, in a folder that stands for a user's project and has a home directory in it. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import * as fs from 'node:fs'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { TestContext } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { BIN } from '../start-process.ts'

export function createUserProject({ onTestFinished }: TestContext, files: Record<string, string>) {
  const root = createFolder('fourtwelve-user-', onTestFinished)
  const at = (name: string) => join(root, name)
  for (const [name, content] of Object.entries(files)) {
    fs.mkdirSync(dirname(at(name)), { recursive: true })
    fs.writeFileSync(at(name), content, { mode: 0o700 })
  }
  /** `said` has both outputs, with their line breaks removed. */
  const run = async (words: readonly string[], variables = {}) => {
    const env = { PATH: process.env['PATH'], HOME: at('home'), ...variables }
    const child = spawn(process.execPath, [BIN, ...words], { cwd: root, env, stdio: ['ignore', 'pipe', 'pipe'] })
    const [out, err, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')])
    return { code, out, err, said: `${out} ${err}`.replaceAll(/\s+/g, ' ') }
  }
  const listFiles = () =>
    fs.readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((name) => fs.statSync(at(name)).isFile())
  return { at, run, listFiles, read: (name: string) => fs.readFileSync(at(name), 'utf8') }
}
