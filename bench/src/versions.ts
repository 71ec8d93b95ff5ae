/** fourtwelve as its users get it, packed and installed: this clone, and the release that it is compared with. */

import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { newFolder } from './processes.ts'
import { showProgress } from './result.ts'

export interface Version {
  /** The built repository. */
  readonly root: string
  /** The project in which its package is installed. */
  readonly project: string
  /** The packed file. */
  readonly file: string
  readonly bin: string
}

export interface Versions {
  readonly own: Version
  readonly earlier: Version
}

export const EARLIER = { name: 'fourtwelve 1.0.0', commit: 'd0990ee' } as const
const ROOT = fileURLToPath(new URL('../..', import.meta.url))

export const runIn = (cwd: string, file: string, ...words: readonly string[]): string =>
  execFileSync(file, words, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], maxBuffer: 2 ** 26 })

function install(root: string): Version {
  const project = newFolder()
  const file = join(project, runIn(project, 'npm', 'pack', '--silent', join(root, 'release')).trim())
  runIn(project, 'npm', 'init', '--yes')
  runIn(project, 'npm', 'install', '--no-audit', '--no-fund', '--prefer-offline', file)
  return { root, project, file, bin: join(project, 'node_modules/fourtwelve/bin/fourtwelve.js') }
}

export function installOwn(): Version {
  showProgress('installing this clone')
  return install(ROOT)
}

/** The build stays in `tmp/`, because it takes a minute. */
export function installEarlier(): Version {
  const { name, commit } = EARLIER
  const root = join(ROOT, 'tmp', `release-${commit}`)
  if (!existsSync(join(root, 'release/package.json'))) {
    showProgress(`building ${name}`)
    rmSync(root, { recursive: true, force: true })
    mkdirSync(root, { recursive: true })
    try {
      runIn(ROOT, 'git', 'archive', '--output', join(root, 'source.tar'), commit)
    } catch (cause) {
      throw new Error(`${name} is built from commit ${commit}, which is missing: run git fetch --unshallow`, { cause })
    }
    runIn(root, 'tar', '-xf', 'source.tar')
    runIn(root, 'npm', 'ci', '--no-audit', '--no-fund', '--ignore-scripts')
    runIn(root, 'npm', 'run', 'release')
  }
  showProgress(`installing ${name}`)
  return install(root)
}
