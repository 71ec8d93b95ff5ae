/** A temporary project whose files stand for the user's. */

import { openTokenLog } from '@fourtwelve/test-cluster'
import { execFile } from 'node:child_process'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { surveyCommands } from '../dist/plan-protection.js'
import { protectFiles } from '../dist/protect-files.js'
import { loadHclParser } from '../dist/terraform-files.js'

await loadHclParser()

export const TOKEN_FILE = '../home/.vault-token'

/** The commands run in `work`, and `home` is the home directory. */
export function createProject(files: Record<string, string | Buffer>, variables: Record<string, string> = {}) {
  const root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "fourtwelve-user's files-")))
  onTestFinished(() => fs.rmSync(root, { recursive: true }))
  const at = (path: string) => join(root, 'work', path)
  const write = (path: string, text: string | Buffer) => {
    fs.mkdirSync(dirname(at(path)), { recursive: true })
    fs.writeFileSync(at(path), text)
  }
  fs.mkdirSync(at(''))
  for (const [path, text] of Object.entries(files)) write(path, text)
  const env = { HOME: join(root, 'home'), ...variables }
  const said: string[] = []
  const say = (...lines) => said.push(lines.join('\n'))
  const plan = (setup, allows = false, main = setup) =>
    surveyCommands({ setup, main: [main] }, allows, env, at('.')).createPlan()
  const protect = (setup = 'tofu apply', { main = setup, allows = false } = {}) =>
    protectFiles(plan(setup, allows, main), { env, say })
  /** Starts and ends a run, in which only the text of the command is checked. */
  const check = (command, allows = false) => protect(command, { allows }).end()
  const logIn = ({ tokenLog }, token: string) => {
    openTokenLog(tokenLog)({ path: 'auth/token/lookup-self', token, status: 200, responseBody: {} })
    write(TOKEN_FILE, token)
  }
  const read = (path: string) => (fs.existsSync(at(path)) ? fs.readFileSync(at(path), 'utf8') : null)
  const store = join(env.HOME, '.local', 'state', 'fourtwelve', 'saved')
  const readCopies = () =>
    fs
      .readdirSync(store, { recursive: true, encoding: 'utf8' })
      .filter((name) => name !== '.gitignore' && fs.statSync(join(store, name)).isFile())
      .map((name) => {
        const [run, folder] = name.split(/[\\/]/)
        return { run, folder, text: fs.readFileSync(join(store, name), 'utf8') }
      })
  const listCopies = () =>
    readCopies()
      .map(({ folder, text }) => `${folder} ${text}`)
      .toSorted()
  /** Installs a script as the `tofu` on `PATH`, or under another name. */
  const installTofu = (script: string, name = 'tofu') => {
    write(`../bin/${name}`, `#!/bin/sh\n${script}\n`)
    fs.chmodSync(at(`../bin/${name}`), 0o700)
    env.PATH = `${at('../first')}:${at('../bin')}:/usr/bin:/bin`
  }
  /** Runs a command without blocking this thread, which must answer the wrapper. */
  const shell = (protection, command: string) =>
    new Promise((resolve) =>
      execFile('/bin/sh', ['-ec', command], { cwd: at('.'), env: protection.env }, (error, out, err) =>
        resolve({ code: error?.code ?? 0, out, err }),
      ),
    )
  return { installTofu, shell, at, env, write, read, check, protect, logIn, said, store, readCopies, listCopies }
}
